package org.larchmq.cluster.member;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.larchmq.broker.shard.MutatedClasses;

/**
 * Prints the first seed of {@link StormRun} that finds each {@link BrokerMutant}. A program, to be run in the directory of this
 * module: {@code MutantHunt SEEDS [MUTANT...]}.
 */
public final class MutantHunt {
    private MutantHunt() {}

    public static void main(String[] arguments) throws Throwable {
        long seeds = Long.parseLong(arguments[0]);
        List<BrokerMutant> mutants = arguments.length == 1
                ? List.of(BrokerMutant.values())
                : Stream.of(arguments).skip(1).map(BrokerMutant::valueOf).toList();
        for (BrokerMutant mutant : mutants) {
            Path directory = Files.createDirectories(Path.of("target", "mutants", mutant.name()));
            Class<?> simulation = new MutatedClasses(mutant.mutation, directory).copyOf(BrokerSimulation.class);
            try {
                MutatedClasses.call(simulation, "check", 1L, seeds);
                System.out.println(mutant + ": not found in " + seeds + " seeds");
            } catch (AssertionError e) {
                System.out.println(mutant + ": " + e.getMessage());
            }
        }
    }
}
