package org.larchmq.server.roundtrip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;
import static org.larchmq.server.roundtrip.Observation.Aspect.DEDUPLICATION_WINDOWS;
import static org.larchmq.server.roundtrip.Observation.Aspect.DELIVERY_COUNTS;
import static org.larchmq.server.roundtrip.Observation.Aspect.NON_PERSISTENT_MESSAGES;
import static org.larchmq.server.roundtrip.Observation.Aspect.SETTINGS;
import static org.larchmq.server.roundtrip.Observation.Aspect.STORE_TIMES;
import static org.larchmq.server.roundtrip.Observation.Aspect.UNDECIDED_TRANSACTIONS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.server.roundtrip.Observation.Aspect;

/**
 * Operations that must change nothing. After each, the broker looks as it did before, and in further use behaves like a broker with
 * the same seed that was left alone. {@code -Dlarchmq.seed} selects the seed of the default tier.
 */
class RoundTripTest {
    private static final String CONFIGURATION_FILE = "larchmq.yaml";

    @TempDir
    Path directory;

    /** What an operation starts from: the directory of a stopped broker, and its backup and export. */
    private record Original(Path data, Path backup, Path export, Observation state, Observation use) {}

    private enum Operation {
        /** Non-persistent messages survive it, but may follow later persistent ones, as the specification allows. */
        GRACEFUL_RESTART(NON_PERSISTENT_MESSAGES),
        UNRELATED_SETTING(NON_PERSISTENT_MESSAGES),
        LOST_CATALOG(NON_PERSISTENT_MESSAGES, DELIVERY_COUNTS),
        RESTORE(NON_PERSISTENT_MESSAGES, DELIVERY_COUNTS),
        RESTORE_WITHOUT_CONFIGURATION(NON_PERSISTENT_MESSAGES, DELIVERY_COUNTS, SETTINGS),
        EXPORT_AND_IMPORT(STORE_TIMES, DELIVERY_COUNTS, UNDECIDED_TRANSACTIONS, DEDUPLICATION_WINDOWS);

        /** What the manual says that it does not keep. */
        private final Set<Aspect> lost;

        Operation(Aspect... lost) {
            this.lost = Set.of(lost);
        }
    }

    @TestFactory
    Stream<DynamicTest> oneSeed() {
        return operations(Long.getLong("larchmq.seed", 1));
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> moreSeeds() {
        return LongStream.rangeClosed(2, Boolean.getBoolean("soak") ? 100 : 4)
                .boxed()
                .flatMap(this::operations);
    }

    private Stream<DynamicTest> operations(long seed) {
        Original original = assertDoesNotThrow(() -> build(seed), "seed " + seed);
        return Stream.of(Operation.values())
                .map(operation -> dynamicTest(operation + ", seed " + seed, () -> {
                    try (AdministeredBroker broker =
                            apply(operation, original, directory.resolve(operation + "-" + seed))) {
                        assertThat(Observation.ofState(broker).without(operation.lost))
                                .as("the state after %s with seed %d", operation, seed)
                                .containsExactlyElementsOf(original.state().without(operation.lost));
                        assertThat(Observation.ofUse(broker).without(operation.lost))
                                .as("further use after %s with seed %d", operation, seed)
                                .containsExactlyElementsOf(original.use().without(operation.lost));
                    }
                }));
    }

    private Original build(long seed) throws Exception {
        Observation use;
        try (AdministeredBroker untouched = startConfigured(directory.resolve("untouched-" + seed))) {
            SeededContents.fill(untouched, seed);
            use = Observation.ofUse(untouched);
        }
        assertThat(use.without(Set.of()))
                .contains("resends stored: 0")
                .anyMatch(fact -> fact.contains("replayed"))
                .doesNotHaveDuplicates();
        Path backup = directory.resolve("backup-" + seed);
        Path export = directory.resolve("export-" + seed);
        try (AdministeredBroker broker = startConfigured(directory.resolve("original-" + seed))) {
            SeededContents.fill(broker, seed);
            Observation state = Observation.ofState(broker);
            ok(broker.larchmq("backup", backup.toString()));
            ok(broker.larchmq("export", "--file", export.toString()));
            return new Original(broker.data, backup, export, state, use);
        }
    }

    private static AdministeredBroker apply(Operation operation, Original original, Path data) throws Exception {
        switch (operation) {
            case GRACEFUL_RESTART, UNRELATED_SETTING -> copy(original.data(), data, file -> true);
            case LOST_CATALOG -> copy(original.data(), data, file -> !file.startsWith("catalog"));
            case RESTORE, RESTORE_WITHOUT_CONFIGURATION -> copy(original.backup(), data, file -> true);
            case EXPORT_AND_IMPORT -> {}
        }
        AdministeredBroker broker = operation == Operation.RESTORE ? startConfigured(data) : start(data);
        if (operation == Operation.EXPORT_AND_IMPORT)
            ok(broker.larchmq("import", original.export().toString()));
        if (operation == Operation.UNRELATED_SETTING) {
            ok(broker.larchmq("destination", "set", "unrelated", "retention.time", "1h"));
            ok(broker.larchmq("destination", "unset", "unrelated"));
        }
        return broker;
    }

    private static AdministeredBroker startConfigured(Path data) throws Exception {
        Files.writeString(Files.createDirectories(data).resolve(CONFIGURATION_FILE), SeededContents.CONFIGURATION);
        return start(data);
    }

    private static AdministeredBroker start(Path data) throws Exception {
        return new AdministeredBroker(data, "store.segmentSize=1MiB").start();
    }

    private static void copy(Path from, Path to, Predicate<Path> isWanted) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.map(from::relativize).filter(isWanted).toList())
                Files.copy(from.resolve(file), to.resolve(file));
        }
    }

    private static void ok(Ran ran) {
        assertThat(ran.exitCode()).as(ran.err()).isZero();
    }
}
