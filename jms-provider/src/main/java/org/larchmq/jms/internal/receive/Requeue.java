package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.ReclaimFrame;

/**
 * Decides what becomes of a session's prefetched messages when the ones that the application has seen are requeued. None may overtake
 * a message that is redelivered at once.
 *
 * <pre>
 * | a failed message          | its consumer's prefetched messages, except those of its group          |
 * | is reclaimed              | stay; it is put in front of them                                       |
 * | is delayed or gone        | stay                                                                   |
 * | cannot be reclaimed       | are all requeued, as are those of the session's other consumers        |
 * </pre>
 *
 * The prefetched messages of a failed group are always requeued. If all failed messages of a local unit of work have a group, none is
 * reclaimed: they follow the other groups, as after {@link FailedKeys}.
 *
 * <p>Lives for one rollback or recovery, during which the session is suspended and its consumers have no credit.
 */
@NullMarked
final class Requeue {
    private final List<Part> parts = new ArrayList<>(1);
    private boolean keepsPrefetch;

    private record MessageId(long producerId, long sequence) {}

    private static final class Part {
        final ConsumerInbox consumer;
        final SeenKeys failedGroups = new SeenKeys();
        final Set<MessageId> ofBranch = new HashSet<>(0);
        final List<Delivered> toReclaim = new ArrayList<>(1);
        final List<Transport.PendingRequest> requests = new ArrayList<>(1);
        final List<Delivered> reclaimed = new ArrayList<>(1);

        Part(ConsumerInbox consumer) {
            this.consumer = consumer;
        }
    }

    /**
     * Notes what has failed. Call it with the inbox's lock held, before the consumers forget what they have delivered.
     *
     * @param ofBranch what an XA rollback has requeued besides; null if nothing may be reclaimed
     * @param isOwnUnit whether the consumers know all that is requeued
     */
    void plan(
            Iterable<ConsumerInbox> consumers, @Nullable Map<ConsumerInbox, SeenMessages> ofBranch, boolean isOwnUnit) {
        for (ConsumerInbox consumer : consumers) {
            if (!consumer.isTracked()) continue;
            Part part = new Part(consumer);
            part.failedGroups.addAll(consumer.keys());
            parts.add(part);
        }
        keepsPrefetch = isOwnUnit && haveAllFailedAGroup();
        if (keepsPrefetch || ofBranch == null || !canReclaim(ofBranch)) return;
        keepsPrefetch = true;
        for (Part part : parts) {
            SeenMessages earlier = ofBranch.get(part.consumer);
            if (earlier != null) {
                addFailed(part, earlier);
                for (Delivered message : earlier.messages()) part.ofBranch.add(idOf(message));
            }
            addFailed(part, part.consumer.seen());
            part.toReclaim.sort(Comparator.comparingLong(Delivered::sequence));
        }
    }

    private static MessageId idOf(Delivered message) {
        return new MessageId(
                MessageLayout.producerId(message.frame(), message.at()),
                MessageLayout.sequence(message.frame(), message.at()));
    }

    private boolean canReclaim(Map<ConsumerInbox, SeenMessages> ofBranch) {
        return ofBranch.entrySet().stream().allMatch(each -> canReclaim(each.getKey(), each.getValue()))
                && parts.stream().allMatch(part -> canReclaim(part.consumer, part.consumer.seen()));
    }

    private static boolean canReclaim(ConsumerInbox consumer, SeenMessages failed) {
        return failed.isEmpty() || (failed.isComplete() && consumer.isPrefetching());
    }

    private boolean haveAllFailedAGroup() {
        return parts.stream().allMatch(part -> part.consumer.keys().areKnown())
                && parts.stream().anyMatch(part -> !part.consumer.keys().isEmpty());
    }

    private static void addFailed(Part part, SeenMessages failed) {
        part.toReclaim.addAll(failed.messages());
        failed.messages().forEach(part.failedGroups::add);
    }

    /** Whether {@link #makeWay} must precede the reclaims. */
    boolean mustMakeWay() {
        return parts.stream().anyMatch(part -> !part.toReclaim.isEmpty())
                && parts.stream().anyMatch(part -> !part.failedGroups.isEmpty() || !part.ofBranch.isEmpty());
    }

    /**
     * Encodes the return of the prefetched messages that would prevent a reclaim: those of the failed groups, and redeliveries from a
     * branch that the broker has rolled back while the consumer had credit. Call it with the inbox's lock held, when no delivery is
     * in flight.
     */
    void makeWay(ByteWriter out) {
        AckGroups unseen = AckGroups.begin(out, FrameType.RETURN, 0, 0);
        for (Part part : parts) {
            AckRanges back = part.consumer.dropIf(message -> part.failedGroups.include(message)
                    || (message.redelivered() && part.ofBranch.contains(idOf(message))));
            unseen.add(part.consumer.id(), part.consumer.lastSeen(), back);
        }
        unseen.end();
    }

    /** Appends the RECLAIM requests, which must follow the frames that requeue the messages. */
    void askToReclaim(Transport on) throws JMSException {
        for (Part part : parts) {
            for (Delivered message : part.toReclaim) {
                part.requests.add(
                        on.ask((id, out) -> new ReclaimFrame(id, part.consumer.id(), message.sequence()).encode(out)));
            }
        }
    }

    boolean hasRequests() {
        return parts.stream().anyMatch(part -> !part.requests.isEmpty());
    }

    /** A missing answer or a refusal ends the connection, which requeues whatever the broker has reclaimed. */
    void awaitAnswers(Transport on, int timeoutMillis) throws JMSException {
        for (Part part : parts) {
            for (int i = 0; i < part.requests.size(); i++) {
                Frames.Reply reply = part.requests.get(i).await(timeoutMillis);
                if (reply.code() != ErrorCode.OK) {
                    JMSException refusal = JmsErrors.refused(reply.code(), reply.text());
                    on.fail(refusal);
                    throw refusal;
                }
                if (reply.value() == ReclaimFrame.RETURN_PREFETCH) keepsPrefetch = false;
                else if (reply.value() != ReclaimFrame.NOT_RECLAIMED)
                    part.reclaimed.add(part.toReclaim.get(i).again((int) reply.value()));
            }
        }
    }

    /**
     * Buffers what was reclaimed, and encodes the return of the prefetched messages that cannot stay. Call it with the inbox's lock
     * held, when no delivery is in flight.
     */
    void finish(ReadyConsumers ready, ByteWriter out) {
        AckGroups unseen = AckGroups.begin(out, FrameType.RETURN, 0, 0);
        for (Part part : parts) {
            ConsumerInbox consumer = part.consumer;
            // asked again: another thread may have closed the consumer, which does not requeue what was reclaimed
            boolean keeps = keepsPrefetch && consumer.isPrefetching();
            AckRanges back = keeps ? consumer.dropFollowers(part.failedGroups) : null;
            consumer.putInFront(part.reclaimed);
            if (back == null) back = consumer.dropBuffered();
            unseen.add(consumer.id(), consumer.lastSeen(), back);
            if (consumer.hasMessages()) ready.offer(consumer);
        }
        unseen.end();
    }
}
