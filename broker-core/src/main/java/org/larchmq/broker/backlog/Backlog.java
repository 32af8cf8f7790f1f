package org.larchmq.broker.backlog;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Units;

/**
 * What waits in a destination that has limits; for a topic, in its fullest subscription. Between two measurements it only
 * adds what is sent, and it measures again before it slows or refuses anybody. Shard thread only.
 */
public final class Backlog {
    /** What {@link #admit} returns for a message that is refused. */
    public static final int FULL = -1;

    /** Senders are slowed from this part of a limit on. */
    private static final double NEAR = 0.9;

    private static final int MAX_PAUSE_MILLIS = 20;
    private static final int MESSAGES_PER_MEASUREMENT = 256;
    private static final long MEASUREMENT_NANOS = 100_000_000;

    private final Backlogs room;
    private final Foundation shard;
    private final Destination destination;
    private final BacklogLimits limits;
    private final List<LaneMeter> meters = new ArrayList<>(2);
    private int meteredPriorities;
    private int untilMeasurement;
    private long measuredNanos;
    private long measurements;
    private long messages;
    private long bytes;
    private long ageMillis;

    Backlog(Backlogs room, Foundation shard, Destination destination, BacklogLimits limits) {
        this.room = room;
        this.shard = shard;
        this.destination = destination;
        this.limits = limits;
    }

    Destination destination() {
        return destination;
    }

    BacklogLimits limits() {
        return limits;
    }

    /** Decides about a message. Returns for how many milliseconds its sender is to pause afterwards, or {@link #FULL}. */
    public int admit(MessageRef message) {
        if (limits.dropsOldest()) {
            room.tendSoon(this);
            return 0;
        }
        if (--untilMeasurement < 0 || fill() >= NEAR || shard.clock().nanoTime() - measuredNanos >= MEASUREMENT_NANOS)
            measure();
        double fill = fill();
        if (fill >= 1) return FULL;
        messages++;
        bytes += message.size() + (message.isLarge() ? LargeBody.bodyBytes(message.buffer(), message.at()) : 0);
        return fill < NEAR ? 0 : 1 + (int) ((fill - NEAR) / (1 - NEAR) * MAX_PAUSE_MILLIS);
    }

    /** Says why {@link #admit} has refused a message. */
    public String whyFull() {
        String reached;
        if (messages >= limits.messages()) reached = limits.messages() + " messages (limit.messages)";
        else if (bytes >= limits.bytes()) reached = Units.size(limits.bytes()) + " (limit.bytes)";
        else reached = Units.duration(limits.ageMillis()) + " for its oldest message (limit.age)";
        return (destination.isTopic() ? "a subscription of " : "") + destination + " is at its limit of " + reached
                + "; send again when consumers have caught up, or raise the limit with `larchmq destination set`";
    }

    private double fill() {
        return Math.max(
                (double) messages / limits.messages(),
                Math.max((double) bytes / limits.bytes(), (double) ageMillis / limits.ageMillis()));
    }

    private void measure() {
        if (!catchUp()) room.tendSoon(this);
        measurements++;
        untilMeasurement = MESSAGES_PER_MEASUREMENT;
        measuredNanos = shard.clock().nanoTime();
        messages = bytes = ageMillis = 0;
        long nowMillis = shard.clock().currentTimeMillis();
        for (Subscription subscription : destination.subscriptions()) {
            long itsMessages = 0;
            long itsBytes = 0;
            for (LaneMeter meter : meters) {
                Cursor cursor = meter.cursor(subscription);
                if (cursor.lowWater() >= meter.end()) continue;
                itsMessages += cursor.unsettled(meter.end());
                itsBytes += meter.bytes(cursor, cursor.lowWater(), meter.end());
                if (!limits.hasAge()) continue;
                LaneMeter.Facts oldest = meter.head(subscription, cursor.lowWater());
                ageMillis = Math.max(ageMillis, oldest.ageMillis(nowMillis));
            }
            messages = Math.max(messages, itsMessages);
            bytes = Math.max(bytes, itsBytes);
        }
        messages += destination.delayedMessages();
    }

    /** Takes note of new lanes and of some new messages. Returns whether all are known now. */
    boolean catchUp() {
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = destination.lane(priority);
            if (lane == null || (meteredPriorities & 1 << priority) != 0) continue;
            meteredPriorities |= 1 << priority;
            meters.add(new LaneMeter(lane, false, shard.log(), limits.bytes()));
            meters.add(new LaneMeter(lane, true, shard.log(), limits.bytes()));
        }
        if (limits.hasAge()) {
            for (LaneMeter meter : meters) meter.noteEnd(shard.clock().currentTimeMillis(), limits.ageMillis() / 64);
        }
        boolean isComplete = true;
        if (limits.hasBytes()) for (LaneMeter meter : meters) isComplete &= meter.catchUp();
        return isComplete;
    }

    /** For tests: how often all subscriptions were walked. */
    long measurements() {
        return measurements;
    }

    List<LaneMeter> meters() {
        return meters;
    }
}
