package org.larchmq.broker.placement;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.larchmq.broker.sharding.Sharding;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.Routes;
import org.larchmq.routing.SlotTable;

/** Runs command lines on simulated shards, and the remedies that their refusals print. It knows no remedy of its own. */
final class SimulatedOperator {
    /** Only commands that change something, and that are printed with their arguments. */
    private static final Pattern COMMAND =
            Pattern.compile("larchmq (move stop|(?:shard|placement) (?!show|list)\\w+(?: (?:'[^' ]+'|[\\w,-]+))+)");

    private static final int MAX_DEPTH = 8;

    private final SimulatedShards shards;
    private final List<String> transcript;
    private long versionAtCommand;
    private long versionAtPreviousCommand;

    SimulatedOperator(SimulatedShards shards, List<String> transcript) {
        this.shards = shards;
        this.transcript = transcript;
    }

    /** Runs a command, and if that is refused, its remedy and then the command again. */
    void pursue(String command) {
        run(command).ifPresent(refusal -> {
            follow(refusal);
            shards.advance(shards.pick(List.of(0, 5_000))); // an impatient operator stops the move that has just begun
            run(refusal.contains("add --force") ? command + " --force" : command)
                    .ifPresent(this::follow);
        });
    }

    /** A remedy may be refused only in favour of another one, or because the cluster has changed meanwhile. */
    void follow(String text) {
        Optional<String> remedy = remedyIn(text);
        for (int depth = 0; remedy.isPresent(); depth++) {
            String command = remedy.get();
            if (depth == MAX_DEPTH) throw new AssertionError("the remedies go round in a circle at: " + command);
            Optional<String> refusal = run(command);
            remedy = refusal.flatMap(SimulatedOperator::remedyIn);
            // a change that cannot be cancelled has to be waited for; the run fails if it never ends
            if (remedy.isEmpty() && refusal.orElse("").contains("is still changing")) return;
            if (refusal.isPresent() && remedy.isEmpty() && !hasChangedSincePreviousCommand())
                throw new AssertionError("the remedy '" + command + "' fails: " + refusal.get());
        }
    }

    private boolean hasChangedSincePreviousCommand() {
        return main().metadata().version() != versionAtPreviousCommand;
    }

    private static Optional<String> remedyIn(String text) {
        return COMMAND.matcher(text)
                .results()
                .map(found -> found.group(1).replace("'", ""))
                .findFirst();
    }

    /** Returns the refusal, if there is one. */
    Optional<String> run(String command) {
        try {
            shards.await(begin(command));
            return Optional.empty();
        } catch (CompletionException | ProtocolException e) {
            if (!((e instanceof CompletionException ? e.getCause() : e) instanceof ProtocolException refusal)) throw e;
            transcript.add("  " + refusal.getMessage());
            return Optional.of(refusal.getMessage());
        }
    }

    /** Does not wait for the answer. */
    CompletableFuture<?> begin(String command) {
        transcript.add("$ " + command);
        versionAtPreviousCommand = versionAtCommand;
        versionAtCommand = main().metadata().version();
        List<String> words = List.of(command.split(" "));
        boolean force = words.contains("--force");
        if (command.startsWith("shard replace")) return main().registry().replace(words.get(2), force);
        OptionalInt rate = words.contains("--move")
                ? OptionalInt.of(Integer.parseInt(option(words, "--rate").orElse("0")))
                : OptionalInt.empty();
        SlotTable.By by = option(words, "--by")
                .map(value -> SlotTable.By.valueOf(value.toUpperCase(Locale.ROOT)))
                .orElse(null);
        List<String> owners = List.of(option(words, "--shards").orElse("").split(","));
        return shards.submit(admin -> switch (words.get(1)) {
            case "drain" -> admin.drain(words.get(2), force, rate, false);
            case "remove" -> admin.removeShard(words.get(2), force, false);
            case "set" -> admin.set(words.get(2), owners, by, force, rate, false);
            case "unset" -> admin.unset(words.get(2), force, rate, false);
            case "cancel" -> admin.cancel(words.get(2), false);
            case "release" -> admin.release(words.get(2), false);
            case "prune" -> admin.prune(words.get(2), false);
            case "stop" -> admin.stopMove(false);
            default -> throw new AssertionError("unknown command: " + command);
        });
    }

    private static Optional<String> option(List<String> words, String name) {
        return words.contains(name) ? Optional.of(words.get(words.indexOf(name) + 1)) : Optional.empty();
    }

    private Sharding main() {
        return shards.broker(Routes.MAIN).shard.sharding();
    }
}
