package org.larchmq.broker.send;

import org.larchmq.broker.ownership.SessionRoutes;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.HalfMessages;
import org.larchmq.broker.state.Schedule;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.topology.SessionDestinations;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.store.log.CommitLog;

/**
 * Knows the limits of what is sent: the destination must be open, and the message no larger than settings allow. {@link
 * #hasRoom} tells whether the disk takes more. Shard thread only.
 */
public final class Admission {
    public static final String DISK_FULL =
            "the disk of the data directory is at its high-water mark, or in a cluster the disks of a"
                    + " majority are; consume messages or free space, sending resumes automatically";

    /** What a log entry needs beside the message in it. */
    private static final int ENTRY_OVERHEAD_BYTES = 2048;

    private final CommitLog log;
    private final Schedule schedule;
    private final HalfMessages halves;
    private final LimitWithReserve delayed;
    private final int maxMessageBytes;
    private final int maxWholeMessageBytes;

    /**
     * @param maxDelayed      messages that may wait for their delivery time
     * @param maxMessageBytes largest encoded message, whole or in parts
     * @param maxEntryBytes   largest entry of a log with segments of this size
     */
    public Admission(CommitLog log, ShardState state, int maxDelayed, int maxMessageBytes, int maxEntryBytes) {
        this.log = log;
        this.schedule = state.schedule();
        this.halves = state.halves();
        this.delayed = new LimitWithReserve(maxDelayed);
        this.maxMessageBytes = maxMessageBytes;
        int storableBytes = Math.min(maxMessageBytes, maxEntryBytes - ENTRY_OVERHEAD_BYTES);
        this.maxWholeMessageBytes = Math.min(storableBytes, BrokerSession.LARGEST_WHOLE_MESSAGE_BYTES);
    }

    /** The destination that a message goes to; null when the message was refused. */
    public Destination admit(
            SessionDestinations destinations,
            SessionOutput output,
            long sendSequence,
            int destination,
            MessageRef message) {
        if (destination == SessionRoutes.STALE) {
            destinations.routes().refuseStale(sendSequence);
            return null;
        }
        Destination found = destinations.find(destination);
        if (found == null) {
            output.refused(sendSequence, ErrorCode.INVALID_DESTINATION, destinations.whyNotFound(destination));
            return null;
        }
        if (message.size() > maxWholeMessageBytes) {
            output.refused(sendSequence, ErrorCode.MESSAGE_TOO_LARGE, tooLarge(message.size()));
            return null;
        }
        if (isScheduleFull(found, message)) {
            output.refused(sendSequence, ErrorCode.LIMIT_REACHED, scheduleFull());
            return null;
        }
        Answer.Refused refused = destinations.admit(found, message);
        if (refused == null) return found;
        output.refused(sendSequence, refused.code(), refused.why());
        return null;
    }

    /** Whether the message has a delivery time, and so many wait for theirs that it cannot be taken. */
    public boolean isScheduleFull(Destination destination, MessageRef message) {
        if (message.deliveryTimeMillis() <= 0) return false;
        int waiting = schedule.size() + halves.delayedMessages(); // the commit of a half cannot be refused
        // any client can make thousands of temporary destinations
        if (destination.kind().isTemporary()) return waiting >= delayed.max();
        return !delayed.admits(waiting, destination.delayedMessages() + halves.delayedMessagesFor(destination.id()));
    }

    /** Says what to do when {@link #isScheduleFull}. */
    public String scheduleFull() {
        return delayed.max() + " messages are scheduled, the maximum (schedule.max); cancel some with 'larchmq schedule"
                + " cancel', raise it, or send without a delay";
    }

    /** Whether the log takes another message: false while the disk is at its high-water mark. */
    public boolean hasRoom() {
        return log.acceptsMessages();
    }

    /** Largest encoded message that is taken, whole or in parts. */
    public int maxMessageBytes() {
        return maxMessageBytes;
    }

    /** Largest encoded message that is taken whole. */
    public int maxWholeMessageBytes() {
        return maxWholeMessageBytes;
    }

    /** Says that a message is too large, and how large it may be. */
    public String tooLarge(long size) {
        return "the message has " + size + " encoded bytes, at most " + maxMessageBytes
                + " are allowed (limits.maxMessage), " + maxWholeMessageBytes
                + " of them outside of a body that is sent in parts; split it, send its body in parts, or"
                + " raise the limit";
    }
}
