package org.larchmq.broker.send;

import java.nio.ByteBuffer;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.ownership.SessionRoutes;
import org.larchmq.broker.position.PositionReceipts;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Remembered;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.topology.SessionDestinations;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.log.CommitLog;

/**
 * What one session sends outside of transactions, and the large message whose body is coming in. Start reading at {@link
 * #send}. Shard thread only.
 */
public final class SessionSends {
    private final Sends sends;
    private final Client client;
    private final SessionOutput output;
    private final SessionDestinations destinations;
    private final Admission admission;
    private final MessageWriter writer;
    private final ShardState state;
    private final CommitLog log;
    private final CommitCycle cycle;
    private final HeldBodies heldBodies;
    private LargeUpload upload;
    private Answer.Refused uploadRefusal; // null when the guard has nothing against the upload

    SessionSends(Sends sends, Client client, SessionDestinations destinations) {
        this.sends = sends;
        this.client = client;
        this.output = client.output();
        this.destinations = destinations;
        this.admission = sends.admission;
        this.writer = sends.writer;
        this.state = sends.shard.state();
        this.log = sends.shard.log();
        this.cycle = sends.shard.cycle();
        this.heldBodies = new HeldBodies(sends.maxHeldBytes);
    }

    /** Stores one message, in memory or in the log, and confirms it when it is as safe as it asks to be. */
    public void send(long sendSequence, int number, MessageRef message) {
        if (client.isStoppedByRefusal()) {
            client.refuseSend(sendSequence, ErrorCode.ILLEGAL_STATE, "an earlier message was refused; connect again");
            return;
        }
        Destination destination = admission.admit(
                destinations, client, sendSequence, destinations.routes().resolve(number, message), message);
        if (destination == null) return;
        client.countSent();
        RoutedMessages copies = admission.takeRouted();
        if (copies != null) {
            sendForwarded(sendSequence, destination, message, copies);
            return;
        }
        Fingerprint id = writer.idOf(destination, message);
        boolean delayed = writer.isDelayed(message);
        boolean mustBeLogged = id != null
                || delayed
                || admission.retaining().hasAdmitted()
                || message.isLarge()
                || !message.isPersistent() && destination.logsAllMessages();
        // A duplicate also waits for the commit: its original may not be durable yet.
        boolean survives = id != null || message.isPersistent() && (mustBeLogged || state.isLogged(destination));
        if (!mustBeLogged && !survives && !isLoggedForOrder(destination) && isKeptInMemory(destination, message)) {
            output.confirmed(sendSequence);
            cycle.schedule();
            return;
        }
        if (!admission.hasRoom(client)) {
            ErrorCode code = id != null || message.isPersistent() ? ErrorCode.DISK_FULL : ErrorCode.MEMORY_FULL;
            client.refuseSend(sendSequence, code, admission.whyNoRoom());
            return;
        }
        FirstOffset next = survives && client.wantsPositions() ? nextRow(destination, message) : null;
        if (!mustBeLogged && survives && isUnwanted(destination, message)) writer.discard(client, destination, message);
        else writer.store(client, destination, message, id, delayed);
        if (next != null)
            PositionReceipts.sendWhenCommitted(sends.shard, destinations.queueIds(), client, sendSequence, next);
        if (!survives) markConfirmedEarly(destination);
        if (survives) sends.timings.sent(cycle, output);
        if (survives) cycle.confirmWhenCommitted(output, sendSequence);
        else output.confirmed(sendSequence); // a crash loses it: it is in the log only for order or for want of memory
        cycle.schedule();
    }

    /** All copies go through the log, so that they keep their order whichever of them the selectors ask for. */
    private void sendForwarded(long sendSequence, Destination source, MessageRef sent, RoutedMessages copies) {
        if (!admission.hasRoom(client)) {
            client.refuseSend(sendSequence, ErrorCode.DISK_FULL, admission.whyNoRoom());
            return;
        }
        RoutedMessages.Item first = copies.items().get(0);
        FirstOffset next =
                client.wantsPositions() && first.destination() == source ? nextRow(source, first.message()) : null;
        sends.forwarding.storeSend(client, sent, copies);
        if (next != null)
            PositionReceipts.sendWhenCommitted(sends.shard, destinations.queueIds(), client, sendSequence, next);
        sends.timings.sent(cycle, output);
        cycle.confirmWhenCommitted(output, sendSequence);
        cycle.schedule();
    }

    private void markConfirmedEarly(Destination destination) {
        destination.confirmedEarlyUpTo(log.endOffset());
        for (Destination pattern : state.patterns().matching(destination)) pattern.confirmedEarlyUpTo(log.endOffset());
    }

    private FirstOffset nextRow(Destination destination, MessageRef message) {
        return new FirstOffset(
                destination.id(), message.priority(), state.nextQueueOffset(destination.id(), message.priority()));
    }

    private boolean isUnwanted(Destination destination, MessageRef message) {
        return destination.isTopic()
                && !destination.mayWant(message, client.publisher())
                && !state.patterns().anyMatching(destination, pattern -> pattern.mayWant(message, client.publisher()));
    }

    /** On a full disk, non-persistent messages still flow through memory. */
    private boolean isLoggedForOrder(Destination destination) {
        return destination.isTopic()
                && (destination.ordersAcrossDeliveryModes()
                        || state.patterns().anyMatching(destination, Destination::ordersAcrossDeliveryModes))
                && admission.hasRoom();
    }

    private boolean isKeptInMemory(Destination destination, MessageRef message) {
        boolean isKept = state.keepInMemory(
                destination,
                message.buffer(),
                message.at(),
                message.size(),
                log.endOffset(),
                sends.shard.clock().currentTimeMillis(),
                client.publisher());
        if (isKept && message.isTracked()) state.duplicates().keptInMemoryBy(message.producerId(), client.user());
        if (isKept) writer.acceptedInMemory(destination, message);
        return isKept;
    }

    // ---- after a reconnect

    /** Stores a message that may have been sent before, unless it was stored then. */
    public void sendAgain(long sendSequence, long sentSince, int number, MessageRef message) {
        if (!isAnsweredFromMemory(sendSequence, sentSince, number, message)) send(sendSequence, number, message);
    }

    /** Answers for a message that may have been sent before, unless it surely was not stored. */
    private boolean isAnsweredFromMemory(long sendSequence, long sentSince, int handle, MessageRef message) {
        int number = destinations.routes().destinationId(handle);
        Destination destination = state.destination(number);
        if (destination != null) admission.applyPersistence(destination, message); // as it was the first time
        switch (memoryOf(sentSince, number, message)) {
            case STORED -> {
                cycle.confirmWhenCommitted(output, sendSequence);
                cycle.schedule();
            }
            case FORGOTTEN ->
                client.refuseSend(
                        sendSequence,
                        ErrorCode.OUTCOME_FORGOTTEN,
                        "the message was sent before the connection was lost, and the broker can no longer"
                                + " deduplicate it: it may or may not be stored");
            case NOT_STORED -> {
                if (mayHaveBeenDelivered(sentSince, number, message)) {
                    output.confirmed(sendSequence);
                    return true;
                }
                boolean isStale = destinations.routes().resolve(handle, message) == SessionRoutes.STALE;
                if (isStale || !isBehindLater(number, message)) return false;
                client.refuseSend(
                        sendSequence,
                        ErrorCode.REFUSED_BEFORE,
                        "the message was refused before the connection was lost, and the reason was lost with it;"
                                + " later messages are already stored, so resending it would break their order");
            }
        }
        return true;
    }

    private Remembered memoryOf(long sentSince, int number, MessageRef message) {
        Destination destination = state.destination(number);
        boolean isLogged = message.isPersistent() && destination != null && destination.kind() == DestinationKind.QUEUE;
        return isLogged
                ? state.duplicates().remembersLogged(message.producerId(), message.sequence(), sentSince)
                : state.duplicates().remembers(message.producerId(), message.sequence(), sentSince);
    }

    /**
     * Whether the message was refused before, and messages that its producer has sent after it are stored. Not said of a
     * temporary destination: what is sent to one is refused until its owner has made it again after a reconnect, and is sent
     * again then, behind messages to others.
     */
    private boolean isBehindLater(int number, MessageRef message) {
        Destination destination = state.destination(number);
        boolean isTemporary = destination != null && destination.kind().isTemporary();
        return !isTemporary && state.duplicates().remembersLater(message.producerId(), message.sequence());
    }

    /** What an earlier run of the broker kept in memory only may have been delivered then: it is not stored again. */
    private boolean mayHaveBeenDelivered(long sentSince, int number, MessageRef message) {
        if (sentSince >= sends.runBegan
                || writer.isDelayed(message)
                || admission.timing().hasKey(message)) return false;
        Destination destination = state.destination(number);
        return destination != null
                && !admission.forwards(destination)
                && !(message.isPersistent() && state.isLogged(destination))
                && !(message.isPersistent() && admission.retaining().isRequested(destination, message))
                && writer.idOf(destination, message) == null;
    }

    // ---- large messages

    /** Takes part of the body of a large message. */
    public void part(int bodyAt, ByteBuffer buffer, int at, int size) {
        long now = sends.shard.clock().nanoTime();
        if (bodyAt == 0) {
            replaceUpload(new LargeUpload(
                    log,
                    () -> admission.hasRoom(client),
                    sends.shard.journal(),
                    state.logPins(),
                    client.describe(),
                    now));
            uploadRefusal = destinations.guard().whyNoUpload(destinations.temporaries() > 0);
            if (uploadRefusal != null) upload.giveUp();
        }
        if (upload == null) throw ProtocolException.malformed("a part of a message whose beginning was not sent");
        upload.add(bodyAt, buffer, at, size, admission.maxMessageBytes());
        upload.touched(now);
        if (!upload.isRefused()) destinations.guard().charge(0, size);
        sends.keepsLog();
        cycle.schedule();
    }

    /**
     * The large message whose body came before its head, as it is stored; null when it is answered already. To be followed
     * by {@link #endUpload}.
     *
     * @param sentSince {@link BrokerSession#NOT_SENT_BEFORE}, or what {@link #sendAgain} takes
     */
    public MessageRef join(long sendSequence, long sentSince, int number, MessageRef head) {
        int bodyBytes = head.buffer().getInt(head.at() + MessageLayout.BODY_SIZE);
        if (upload == null || upload.bytes() != bodyBytes) {
            throw ProtocolException.malformed("the body of a large message has " + bodyBytes + " bytes, "
                    + (upload == null ? 0 : upload.bytes()) + " were sent");
        }
        boolean isAgain = sentSince != BrokerSession.NOT_SENT_BEFORE;
        // first of all: a disk that has no room for the body now says nothing about the first time
        if (isAgain && isAnsweredFromMemory(sendSequence, sentSince, number, head)) return null;
        if (uploadRefusal != null) {
            client.refuseSend(sendSequence, uploadRefusal.code(), uploadRefusal.why());
            return null;
        }
        if (upload.isRefused()) {
            client.refuseSend(sendSequence, ErrorCode.DISK_FULL, admission.whyNoRoom());
            return null;
        }
        if (head.size() > admission.maxMessageBytes() - bodyBytes) {
            client.refuseSend(
                    sendSequence, ErrorCode.MESSAGE_TOO_LARGE, admission.tooLarge((long) head.size() + bodyBytes));
            return null;
        }
        ByteBuffer message = upload.message(head);
        return new MessageRef(message, 0, message.limit());
    }

    /** Keeps the body that came in until a half that has its message is prepared. Call it after {@link #join}. */
    public void holdForHalf(long sendSequence, MessageRef message) {
        try {
            sends.shard.journal().require(FeatureLevel.V5, "a large transactional message");
            heldBodies.add(message, upload);
        } catch (ProtocolException e) {
            client.refuseSend(sendSequence, e.code(), e.getMessage());
            return;
        }
        upload = null;
        output.confirmed(sendSequence);
        cycle.schedule();
    }

    public HeldBodies heldBodies() {
        return heldBodies;
    }

    /** Forgets the body that came in: its message is stored, or never will be. */
    public void endUpload() {
        replaceUpload(null);
    }

    private void replaceUpload(LargeUpload next) {
        if (upload != null) upload.close();
        upload = next;
    }

    /** The large message that is coming in; null for none. */
    public LargeUpload upload() {
        return upload;
    }
}
