package org.larchmq.broker.administration;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.door.Rooms;
import org.larchmq.broker.ownership.MoveOrder;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.placement.PlacementAdmin;
import org.larchmq.broker.placement.PlacementResult;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.sharding.ClusterMetadata;
import org.larchmq.broker.state.ShardMoves;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ProtocolException;

/** Lets a long-running command find out afterwards that messages have left this shard, or that a move was stopped. */
@NullMarked
public final class MoveAdministration {
    /** Layout: the time in milliseconds since 1970, 8 bytes. Only a move leads to it, so it implies feature level 3. */
    private static final String LAST_STOP = "placement/stopped-move";

    private final Foundation shard;
    private final Ownership ownership;
    private final ClusterMetadata metadata;
    private final PlacementAdmin placement;

    /**
     * @param moving whether this shard is a source of the current move, or has a batch that has not arrived
     * @param lastBatch changes whenever messages leave this shard, and survives a change of leader
     */
    public record MoveSource(boolean moving, long lastBatch) {}

    MoveAdministration(Rooms rooms, ClusterMetadata metadata, PlacementAdmin placement) {
        this.shard = rooms.shard();
        this.ownership = rooms.topology().ownership();
        this.metadata = metadata;
        this.placement = placement;
    }

    public MoveSource source() {
        MoveOrder order = ownership.move();
        ShardMoves moves = shard.state().moves();
        boolean isSource = order != null && order.takesFrom(ownership.self());
        return new MoveSource(
                ownership.isSharded() && (isSource || !moves.outbox().isEmpty()), moves.batchId());
    }

    /** See {@link Ownership#isMoving}. */
    public boolean isMoving(DestinationKind kind, String name) {
        return ownership.isMoving(kind, name);
    }

    public Optional<Instant> lastStop() {
        return Optional.ofNullable(metadata.get(LAST_STOP))
                .map(value -> Instant.ofEpochMilli(ByteBuffer.wrap(value).getLong()));
    }

    /** The time is recorded first, so that a stopped move never looks complete, even after a crash. */
    public CompletableFuture<PlacementResult> stop(boolean dryRun) {
        if (!dryRun && ownership.move() != null) {
            byte[] now = ByteBuffer.allocate(Long.BYTES)
                    .putLong(shard.clock().currentTimeMillis())
                    .array();
            Optional<Answer.Refused> refusal = Retries.attempt(() -> metadata.write(Map.of(LAST_STOP, now)));
            if (refusal.isPresent())
                throw new ProtocolException(refusal.get().code(), refusal.get().why());
        }
        return placement.stopMove(dryRun);
    }
}
