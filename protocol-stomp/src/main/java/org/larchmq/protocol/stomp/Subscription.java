package org.larchmq.protocol.stomp;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession.GivenBack;
import org.larchmq.broker.session.ConsumerRequest.Handling;
import org.larchmq.broker.session.ConsumerRequest.Source;
import org.larchmq.broker.session.ConsumerRequest.Terms;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.message.Wildcards;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.session.DeliveryBody;
import org.larchmq.protocol.session.EdgeConsumer;
import org.larchmq.protocol.session.EdgeDelivery;
import org.larchmq.protocol.stomp.Requests.Request;
import org.larchmq.protocol.stomp.frame.Frame;
import org.larchmq.protocol.stomp.message.OutboundMessage;

/** Writes the messages of one consumer, within its prefetch. */
@NullMarked
final class Subscription implements EdgeConsumer.Listener {
    /** The consumer gets a larger prefetch in steps. */
    private static final int MAX_CREDIT = 1024;
    /** No JMSXGroupID has this hash. */
    private static final int EXCLUSIVE_GROUP = -1;

    private final SessionContext context;
    private final String id;
    private final String destination;
    private final @Nullable String durableName;
    private final SubscribeHeaders.AckMode mode;
    private final int prefetch;
    private final long windowBytes;
    private final boolean isPattern;
    private final Set<SentMessage> undecided = new LinkedHashSet<>(0);
    private final GroupId groupIds = new GroupId();
    private final @Nullable GroupContinuation continuation;
    /** The earliest failed message of each group, while deliveries are interrupted. */
    private final Map<Integer, SentMessage> interruptedGroups = new HashMap<>(0);

    private final Runnable grant = this::grant;
    private @Nullable EdgeConsumer consumer;
    private @Nullable DeliveryBody retained;
    private int heldMessages;
    private long heldBytes;
    private int interruptions;
    private boolean hasTakenBack;
    private boolean isStopped;

    Subscription(SessionContext context, SubscribeHeaders headers, Source source) {
        this.context = context;
        this.destination = headers.frame().required("destination");
        this.id = requireNonNullElse(headers.frame().header("id"), destination);
        this.durableName = headers.durableName();
        this.mode = headers.ackMode();
        this.continuation = headers.continuesGroups() ? new GroupContinuation(context.connection()) : null;
        this.prefetch = headers.prefetch();
        this.windowBytes = isAutomatic() ? Long.MAX_VALUE : headers.windowBytes();
        this.isPattern = source.kind().isTopic() && Wildcards.isPattern(source.name());
    }

    String id() {
        return id;
    }

    String destination() {
        return destination;
    }

    @Nullable
    String durableName() {
        return durableName;
    }

    boolean isAutomatic() {
        return mode == SubscribeHeaders.AckMode.AUTO;
    }

    void open(Source source, Terms terms, Handling handling, Request request) {
        consumer = context.session().consume(source, terms, handling, this, request.then(opened -> {
            request.complete(opened);
            grant();
        }));
    }

    private void grant() {
        int credit = Math.min(MAX_CREDIT, prefetch - heldMessages);
        if (windowBytes != Long.MAX_VALUE) credit = heldBytes < windowBytes ? Math.min(1, credit) : 0;
        // a subscription that holds nothing is always served, so that another cannot starve it
        if (heldMessages > 0 && context.sent().isFull()) credit = 0;
        requireNonNull(consumer).setCredit(interruptions > 0 ? 0 : credit);
    }

    @Override
    public boolean isReady() {
        return !isStopped && !context.requests().isStopped() && context.out().isFree(grant);
    }

    @Override
    public boolean canStream(MessageReader message) {
        return OutboundMessage.canStream(message);
    }

    @Override
    public void deliver(EdgeDelivery delivery, MessageReader stored, DeliveryBody body) {
        // an id that the producer has chosen need not be unique, so an ACK could not name it
        String messageId = MessageLayout.messageId(
                stored.stored().producerId(), stored.stored().sequence());
        String ackId = isAutomatic() ? null : context.sent().nextAckId();
        // an ACK of the copy that was taken back must not name this one, which the client has not processed
        if (hasTakenBack && delivery.deliveryCount() > 1) messageId = requireNonNull(ackId);
        var envelope =
                new OutboundMessage.Envelope(destinationOf(stored), id, messageId, ackId, delivery.deliveryCount());
        var message = new OutboundMessage(
                stored,
                body.isStreamed() ? body : null,
                envelope,
                context.destinations(),
                context.out().version());
        long sizeBytes = message.bytesLeft();
        ByteBuffer first = message.nextChunk();
        if (ackId != null) {
            var sent = new SentMessage(
                    context.sent(), this, delivery, ackId, messageId, sizeBytes, groupOf(delivery, stored));
            context.sent().add(sent);
            undecided.add(sent);
            heldMessages++;
            heldBytes += sizeBytes;
        }
        context.out().writePart(first, message.bytesLeft() == 0);
        body.retain();
        retained = body;
        writeRest(message, body, delivery);
    }

    private int groupOf(EdgeDelivery delivery, MessageReader stored) {
        return switch (delivery.grouping()) {
            case BY_ID ->
                groupIds.hash(stored.stored().buffer(), stored.stored().at());
            case EXCLUSIVE -> EXCLUSIVE_GROUP;
            case NONE -> 0;
        };
    }

    private String destinationOf(MessageReader message) {
        Trail trail = message.trail();
        if (trail == null || !isPattern) return destination;
        return context.destinations().format(new Address(trail.originKind(), trail.originName()));
    }

    private void writeRest(OutboundMessage message, DeliveryBody body, EdgeDelivery delivery) {
        while (message.bytesLeft() > 0) {
            Runnable resume = () -> writeRest(message, body, delivery);
            if (!context.out().hasRoom(resume) || !body.isReady(resume)) return;
            try {
                ByteBuffer chunk = message.nextChunk();
                context.out().writePart(chunk, message.bytesLeft() == 0);
            } catch (ProtocolException e) { // STOMP cannot abort a frame
                delivery.fail(OnReturn.causedBy(String.valueOf(e.getMessage())));
                context.connection().fatal(e.code(), String.valueOf(e.getMessage()));
                return;
            }
        }
        releaseBuffers();
        if (isAutomatic()) delivery.acknowledge();
        context.out().resumeWaiting();
        grant();
    }

    /** In the mode client, an ACK or NACK also covers all earlier messages. */
    List<SentMessage> takeCoveredBy(SentMessage named) {
        if (mode != SubscribeHeaders.AckMode.CLIENT) {
            undecided.remove(named);
            return List.of(named);
        }
        List<SentMessage> covered = new ArrayList<>();
        for (SentMessage message : undecided) {
            covered.add(message);
            if (message.equals(named)) break;
        }
        covered.forEach(undecided::remove);
        return covered;
    }

    @Nullable
    GroupContinuation continuation() {
        return continuation;
    }

    /**
     * Requeues the later messages of a failed one's group, which would overtake it and hold up its retry. Deliveries stop until
     * {@link #resumeAfterInterruption}, because more of them may be on their way.
     */
    void interruptGroup(SentMessage failed) {
        interruptions++;
        grant();
        SentMessage earlier = interruptedGroups.get(failed.group);
        if (earlier != null && failed.follows(earlier)) return;
        interruptedGroups.put(failed.group, failed);
        for (SentMessage follower :
                undecided.stream().filter(each -> each.follows(failed)).toList()) {
            hasTakenBack = true;
            undecided.remove(follower);
            follower.takeBack();
        }
    }

    void resumeAfterInterruption() {
        requireNonNull(consumer).recall(() -> {
            if (--interruptions == 0) interruptedGroups.clear();
            grant();
        });
    }

    void makeRoom(SentMessage message) {
        heldMessages--;
        heldBytes -= message.sizeBytes;
        grant();
    }

    @Override
    public void ended(Answer.Refused why) {
        context.requests()
                .fail(
                        null,
                        new Answer.Refused(
                                why.code(), "the subscription " + Frame.quote(id) + " has ended: " + why.why()));
    }

    /** Starts no further message. */
    void stop() {
        isStopped = true;
    }

    /** Requeues the unacknowledged messages without counting an attempt, since most were only prefetched. */
    void close(Consumer<Answer> done) {
        undecided.forEach(SentMessage::requeued);
        undecided.clear();
        releaseBuffers();
        // an ERROR would end the connection, so acknowledgements that a shard has lost are reported at DISCONNECT
        requireNonNull(consumer).close(GivenBack.MAYBE_SEEN, closed -> {
            boolean isInDoubt = closed instanceof Answer.Refused why && why.code() == ErrorCode.SHARD_UNAVAILABLE;
            done.accept(isInDoubt ? Answer.DONE : closed);
        });
    }

    void releaseBuffers() {
        if (retained != null) retained.close();
        retained = null;
    }
}
