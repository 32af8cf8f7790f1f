package org.larchmq.broker.sharding;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.ErrorCode;

/**
 * Keeps a new shard from taking the name of a removed one while transactions wait for that. A part names only its coordinator's
 * shard, so the new one would report it as aborted although it may be committed. Confined to the shard's event loop.
 */
@NullMarked
final class NameReuseGuard {
    private final ShardState state;
    private final ShardDirectory directory;
    private final ShardCalls calls;

    NameReuseGuard(ShardState state, ShardDirectory directory, ShardCalls calls) {
        this.state = state;
        this.directory = directory;
        this.calls = calls;
    }

    /** Whether a shard of this name was removed, and may have left commits that have not reached their participants. */
    boolean concerns(String name) {
        return directory.shard(name).isEmpty() && ShardRecords.hasUnsettledStore(state.metadata(), name);
    }

    /** Answers {@link MetadataRequest.HasParts}. */
    boolean hasPartsOf(String coordinator) {
        return state.branches().all().stream()
                .anyMatch(branch -> CrossShardId.isPart(branch.id())
                        && CrossShardId.of(branch.id()).coordinator().equals(coordinator));
    }

    /** Asks each shard in turn, and then either admits or replies with a refusal. */
    void check(String name, Runnable admit, Consumer<CallResult> reply) {
        ask(directory.shards(), name, admit, reply);
    }

    private void ask(List<ShardInfo> remaining, String name, Runnable admit, Consumer<CallResult> reply) {
        if (remaining.isEmpty()) {
            admit.run();
            return;
        }
        String shard = remaining.get(0).name();
        calls.call(shard, ShardService.METADATA, new MetadataRequest.HasParts(name).encode(), result -> {
            Optional<String> obstacle = obstacle(name, shard, result);
            if (obstacle.isPresent()) reply.accept(new CallResult.Refused(ErrorCode.ILLEGAL_STATE, obstacle.get()));
            else ask(remaining.subList(1, remaining.size()), name, admit, reply);
        });
    }

    /** A shard of release 0.3 refuses the question, which is no obstacle. */
    private static Optional<String> obstacle(String name, String shard, CallResult result) {
        String problem = " transactions that wait for the removed shard '" + name
                + "', and a new shard of that name would roll them back. Remedy: choose another --shard, or first ";
        if (result instanceof CallResult.Unavailable)
            return Optional.of("the unreachable shard '" + shard + "' may have" + problem
                    + ShardDirectory.remedyForUnreachable(shard));
        if (!MetadataRequest.isYes(result)) return Optional.empty();
        return Optional.of("shard '" + shard + "' has" + problem
                + "find them with 'larchmq transactions list', and for each run 'larchmq transactions commit' or"
                + " 'larchmq transactions rollback', and then 'larchmq transactions forget'");
    }
}
