package org.larchmq.broker.upkeep;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.commit.RepairLosses;
import org.larchmq.broker.half.Halves;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled.Cancelled;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.HalfMessages;
import org.larchmq.broker.state.HalfMessages.Half;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.PreparedBranch;
import org.larchmq.broker.state.Schedule.DelayedPlace;
import org.larchmq.broker.state.Subscription;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.queue.Row;

/**
 * Settles waiting messages whose entries {@code larchmq repair} has given up. A checkpoint still has their rows; since they can
 * neither be delivered nor moved, they would keep the log from there on for ever. Works in steps. Shard thread only.
 */
public final class GivenUpMessages {
    private static final int ROWS_PER_STEP = 2048;
    private static final long AGAIN_WHEN_FULL_MILLIS = 10_000;
    private static final long WATCH_BRANCHES_MILLIS = 1_000;

    private final Foundation shard;
    private final Halves halves;
    private final NavigableMap<Long, Long> holes;
    private final Runnable afterPass;
    private final Deque<Lane> lanes = new ArrayDeque<>();
    private final Row row = new Row();
    /** The transaction ids of the prepared branches that may still bring lost messages into queues. */
    private final Set<Long> watched = new HashSet<>();

    private long nextQueueOffset;
    private long settledInLane;
    /** Those of them that were only retained. */
    private long consumedInLane;

    /** Settles without a follow-up. */
    public GivenUpMessages(Foundation shard, Halves halves, NavigableMap<Long, Long> holes) {
        this(shard, halves, holes, () -> {});
    }

    /**
     * @param holes where each begins and ends in the log
     * @param afterPass runs when all lost messages are settled, except those of prepared branches
     */
    public GivenUpMessages(Foundation shard, Halves halves, NavigableMap<Long, Long> holes, Runnable afterPass) {
        this.afterPass = afterPass;
        this.shard = shard;
        this.halves = halves;
        this.holes = holes;
    }

    /**
     * Looks through everything that waits: halves and delayed messages first, since they go to lanes meanwhile. Only its
     * transaction manager may decide a prepared branch, so its messages are looked for after the decision.
     */
    public void settle() {
        watched.addAll(branchesWithMessages());
        attempt(() -> giveUp(damagedHalves()));
    }

    private Set<Long> branchesWithMessages() {
        Set<Long> found = new HashSet<>();
        for (PreparedBranch branch : shard.state().branches().all()) {
            if (branch.messages() > 0) found.add(branch.transactionId());
        }
        return found;
    }

    /** Looks through the schedule and the lanes again when a watched branch is decided. */
    private void watchBranches() {
        if (watched.isEmpty()) return;
        boolean isAnyDecided = watched.retainAll(branchesWithMessages());
        if (isAnyDecided) cancelDelayed(DelayedPlace.atTime(Long.MIN_VALUE));
        else shard.loop().executeLater(() -> attempt(this::watchBranches), WATCH_BRANCHES_MILLIS);
    }

    /** In one step, since the order of halves changes between steps. */
    private Deque<Half> damagedHalves() {
        HalfMessages waiting = shard.state().halves();
        Deque<Half> damaged = new ArrayDeque<>();
        for (int from = 0; from < waiting.size(); from += ROWS_PER_STEP) {
            for (Half half : waiting.some(from, ROWS_PER_STEP)) {
                if (waiting.messagesOf(half).stream()
                        .anyMatch(each -> isLost(each.physicalOffset(), each.entryBytes()))) {
                    damaged.add(half);
                }
            }
        }
        return damaged;
    }

    /** Their whole messages stay as dead letters; the lost ones are settled and reported with that queue. */
    private void giveUp(Deque<Half> damaged) {
        attempt(() -> {
            if (damaged.isEmpty()) {
                cancelDelayed(DelayedPlace.atTime(Long.MIN_VALUE));
                return;
            }
            halves.giveUp(damaged.peek());
            damaged.remove();
            giveUp(damaged);
        });
    }

    private void cancelDelayed(DelayedPlace after) {
        attempt(() -> {
            List<DelayedPlace> page = shard.state().schedule().after(after, ROWS_PER_STEP);
            List<Cancelled> lost = page.stream()
                    .filter(each -> isLost(each.physicalOffset(), each.entryBytes()))
                    .map(each -> new Cancelled(each.producerId(), each.sequence(), each.physicalOffset()))
                    .toList();
            if (!lost.isEmpty()) {
                shard.cycle().schedule();
                RepairLosses.forgetDeduplicationIds(shard.state(), shard.journal());
                shard.journal().append(new DelayCancelled(lost));
                RepairLosses.report(lost.size(), "the schedule");
            }
            if (page.isEmpty()) settleLanes();
            else cancelDelayed(page.get(page.size() - 1));
        });
    }

    /** Does a step in a task of its own; again later when the disk is full. */
    private void attempt(Runnable step) {
        shard.loop().execute(() -> {
            if (shard.cycle().isEnding()) return;
            try {
                step.run();
            } catch (StoreException e) {
                if (e.error().isPassing()) shard.loop().executeLater(() -> attempt(step), AGAIN_WHEN_FULL_MILLIS);
                else shard.cycle().fail(e);
            }
        });
    }

    private boolean isInHole(long physicalOffset) {
        Map.Entry<Long, Long> hole = holes.floorEntry(physicalOffset);
        return hole != null && physicalOffset < hole.getValue();
    }

    /** Whether a message is in a hole, or a part of its body is. */
    private boolean isLost(long physicalOffset, int entryBytes) {
        if (isInHole(physicalOffset)) return true;
        long begin = shard.state().large().beginOf(physicalOffset);
        Map.Entry<Long, Long> before = holes.lowerEntry(physicalOffset);
        boolean isHoleBetween = begin < physicalOffset && before != null && before.getValue() > begin;
        return isHoleBetween && hasPartInHole(physicalOffset, entryBytes);
    }

    private boolean hasPartInHole(long physicalOffset, int entryBytes) {
        ByteBuffer stored;
        try {
            stored = shard.log().read(physicalOffset, entryBytes);
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
            return false; // nobody has given this entry up yet
        }
        int at = StoredPayload.messageAt(stored, stored.position());
        for (int part = 0; part < LargeBody.parts(stored, at); part++) {
            if (isInHole(LargeBody.physicalOffset(stored, at, part))) return true;
        }
        return false;
    }

    private void settleLanes() {
        for (Destination destination : shard.state().storedDestinations()) {
            for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                if (destination.lane(priority) != null) lanes.add(destination.lane(priority));
            }
        }
        attempt(this::step);
    }

    private void step() {
        Lane lane = lanes.peek();
        if (lane == null) {
            afterPass.run();
            watchBranches();
            return;
        }
        boolean isThere = shard.state().destination(lane.destination().id()) == lane.destination();
        if (!isThere || settleSome(lane)) ended(lanes.remove());
        attempt(this::step);
    }

    /** Returns whether the end of the lane is reached. */
    private boolean settleSome(Lane lane) {
        OffsetRanges lost = new OffsetRanges();
        long end = lane.logged().endOffset();
        long offset = lane.nextWaiting(nextQueueOffset);
        int consumed = 0;
        for (int left = ROWS_PER_STEP; left > 0 && offset < end; left--) {
            lane.logged().read(offset, row);
            if (isLost(row.physicalOffset(), row.sizeBytes())) {
                lost.add(offset);
                if (lane.isRetained(offset) && !lane.isPending(offset)) consumed++;
            }
            offset = lane.nextWaiting(offset + 1);
        }
        if (!lost.isEmpty()) {
            shard.cycle().schedule();
            RepairLosses.forgetDeduplicationIds(shard.state(), shard.journal());
        }
        for (Subscription each : lane.destination().holders()) {
            if (each.isDurable()) Settled.appendTo(shard.journal(), each.id(), lane.priority(), lost);
        }
        settledInLane += lost.offsets();
        consumedInLane += consumed;
        nextQueueOffset = offset;
        return offset >= end;
    }

    private void ended(Lane lane) {
        String where = lane.destination().toString();
        if (settledInLane > consumedInLane) RepairLosses.report(settledInLane - consumedInLane, where);
        if (consumedInLane > 0) RepairLosses.reportRetained(consumedInLane, where);
        settledInLane = 0;
        consumedInLane = 0;
        nextQueueOffset = 0;
    }
}
