package org.larchmq.broker.upkeep;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled.Cancelled;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.Schedule.DelayedPlace;
import org.larchmq.broker.state.Subscription;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.queue.Row;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settles waiting messages whose entries {@code larchmq repair} has given up. A checkpoint still has their rows; since they can
 * neither be delivered nor moved, they would keep the log from there on for ever. Works in steps. Shard thread only.
 */
public final class GivenUpMessages {
    private static final Logger LOG = LoggerFactory.getLogger(GivenUpMessages.class);
    private static final int ROWS_PER_STEP = 2048;
    private static final long AGAIN_WHEN_FULL_MILLIS = 10_000;

    private final Foundation shard;
    private final NavigableMap<Long, Long> holes;
    private final Deque<Lane> lanes = new ArrayDeque<>();
    private final Row row = new Row();
    private long nextQueueOffset;
    private long settledInLane;

    /** @param holes where each begins and ends in the log */
    public GivenUpMessages(Foundation shard, NavigableMap<Long, Long> holes) {
        this.shard = shard;
        this.holes = holes;
    }

    /** Looks through everything that waits, once: delayed messages first, since they go to lanes meanwhile. */
    public void settle() {
        cancelDelayed(DelayedPlace.atTime(Long.MIN_VALUE));
    }

    private void cancelDelayed(DelayedPlace after) {
        attempt(() -> {
            List<DelayedPlace> page = shard.state().schedule().after(after, ROWS_PER_STEP);
            List<Cancelled> lost = page.stream()
                    .filter(each -> isInHole(each.physicalOffset()))
                    .map(each -> new Cancelled(each.producerId(), each.sequence(), each.physicalOffset()))
                    .toList();
            if (!lost.isEmpty()) {
                shard.cycle().schedule();
                shard.journal().append(new DelayCancelled(lost));
                report(lost.size(), "the schedule");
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

    private void settleLanes() {
        for (Destination destination : shard.state().destinations()) {
            for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                if (destination.lane(priority) != null) lanes.add(destination.lane(priority));
            }
        }
        attempt(this::step);
    }

    private void step() {
        Lane lane = lanes.peek();
        if (lane == null) return;
        boolean isThere = shard.state().destination(lane.destination().id()) == lane.destination();
        if (!isThere || settleSome(lane)) ended(lanes.remove());
        attempt(this::step);
    }

    /** Returns whether the end of the lane is reached. */
    private boolean settleSome(Lane lane) {
        OffsetRanges lost = new OffsetRanges();
        long end = lane.logged().endOffset();
        long offset = lane.nextWaiting(nextQueueOffset);
        for (int left = ROWS_PER_STEP; left > 0 && offset < end; left--) {
            lane.logged().read(offset, row);
            if (isInHole(row.physicalOffset())) lost.add(offset);
            offset = lane.nextWaiting(offset + 1);
        }
        if (!lost.isEmpty()) shard.cycle().schedule();
        for (Subscription each : lane.destination().subscriptions()) {
            if (each.isDurable()) Settled.appendTo(shard.journal(), each.id(), lane.priority(), lost);
        }
        settledInLane += lost.offsets();
        nextQueueOffset = offset;
        return offset >= end;
    }

    private void ended(Lane lane) {
        if (settledInLane > 0) report(settledInLane, lane.destination().toString());
        settledInLane = 0;
        nextQueueOffset = 0;
    }

    private static void report(long messages, String where) {
        LOG.error(
                "LMQ128 {} messages of {} are lost, since repair has given up their entries. Remedy: send them again from"
                        + " their source",
                messages,
                where);
    }
}
