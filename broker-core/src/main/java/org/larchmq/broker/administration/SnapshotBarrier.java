package org.larchmq.broker.administration;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Fixes this shard's offset in a backup of all shards. A paused shard reveals nothing that it logs after that offset. If all shards
 * are paused at the same time, no log can therefore have an effect before its offset whose cause another log lacks, and restoring them
 * is like recovering from a simultaneous power loss. Confined to the shard's event loop.
 */
@NullMarked
public final class SnapshotBarrier {
    /** Limits the pause if the backup dies. */
    public static final long MAX_PAUSE_MILLIS = 5_000;

    private final Foundation shard;
    private final Ownership ownership;
    private @Nullable Pause pause;

    private record Pause(long id, long offset) {}

    SnapshotBarrier(Foundation shard, Ownership ownership) {
        this.shard = shard;
        this.ownership = ownership;
    }

    /** Returns the shards that must be paused too, including this one. */
    public List<String> pause(long id) {
        if (pause != null) throw refusal("another backup is starting; repeat the command");
        // a restored shard has a new store id, so the receiver would not recognize a batch that it already has
        if (ownership.move() != null || !shard.state().moves().outbox().isEmpty())
            throw refusal("messages are moving between shards; back up when 'larchmq move show' reports no move");
        Pause begun = new Pause(id, shard.log().endOffset());
        setPause(begun);
        shard.cycle().runLater(MAX_PAUSE_MILLIS, () -> {
            if (begun.equals(pause)) setPause(null);
        });
        return ownership.routes().shardNames();
    }

    /** Returns the offset once it is committed. Refuses unless the shard has been paused without interruption. */
    public CompletableFuture<Long> resume(long id) {
        if (pause == null || pause.id() != id)
            throw refusal("the leader changed, or pausing all shards took more than " + MAX_PAUSE_MILLIS
                    + " ms; check 'larchmq shard list', and repeat the command");
        long offset = pause.offset();
        setPause(null);
        CompletableFuture<Long> committed = new CompletableFuture<>();
        shard.cycle().whenCommitted(null, () -> committed.complete(offset));
        return committed;
    }

    private void setPause(@Nullable Pause next) {
        pause = next;
        shard.cycle().setPaused(next != null);
    }

    private static ProtocolException refusal(String reason) {
        return new ProtocolException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
