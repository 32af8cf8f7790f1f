package org.larchmq.protocol.mqtt.flow;

import static java.util.Objects.requireNonNull;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;
import org.larchmq.protocol.mqtt.message.InboundMessage;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.Topics;
import org.larchmq.protocol.mqtt.packet.MqttException;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.packet.PacketType;
import org.larchmq.protocol.mqtt.packet.ReasonCode;
import org.larchmq.protocol.mqtt.session.ForbiddenPublications;
import org.larchmq.protocol.mqtt.session.Receipts;
import org.larchmq.protocol.mqtt.session.RetainedWrites;
import org.larchmq.protocol.mqtt.session.Steps;

/**
 * Passes a client's publications to the broker, and answers them in order. It uses no producer credit: a full destination refuses a
 * message, because waiting would block the acknowledgements and pings behind it.
 */
@NullMarked
final class Publications {
    /** Above this the client is not read. */
    private static final int MAX_PENDING_BYTES = 4 << 20;

    private static final int OVERHEAD_BYTES = 256;

    private final FlowContext context;
    private final boolean isV5;
    private final Receipts receipts;
    private final OpenTopics topics;
    private final OrderedTasks sends;
    private final OrderedTasks replies;
    private final Set<Receipts.Receipt> sending = new HashSet<>(0);
    private final Set<RetainedWrites.Write> retaining = new HashSet<>(0);
    /** The QoS 2 packet ids of this connection that count against the broker's Receive Maximum. */
    private final Set<Integer> unreleased = new HashSet<>(0);

    private long pendingBytes;
    /** The refusal that will end the connection. Nothing is sent after it, because that would overtake the retransmission. */
    private Answer.@Nullable Refused stoppedBy;

    Publications(FlowContext context, boolean isV5) {
        this.context = context;
        this.isV5 = isV5;
        this.receipts = context.session().receipts();
        this.topics = new OpenTopics(context);
        this.sends = new OrderedTasks(context);
        this.replies = new OrderedTasks(context);
    }

    void publish(Packet.Publish packet) {
        Publication message = packet.publication()
                .publishedBy(context.session().clientId(), context.edge().timeMillis());
        Receipts.Receipt known = null;
        if (message.qos() == 2) {
            checkReceiveMaximum(packet.packetId());
            known = receipts.find(packet.packetId(), message);
        }
        if (known != null && (known.isStored() || sending.contains(known))) answerAgain(packet.packetId(), known);
        else new Send(packet.packetId(), message, known).start(message);
    }

    /** An excess of QoS 1 is only slowed down, because it ends without the client's help. */
    private void checkReceiveMaximum(int packetId) {
        if (!isV5 || !unreleased.add(packetId) || unreleased.size() <= ConnectedClient.RECEIVE_MAXIMUM) return;
        throw new MqttException(
                ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                "more than " + ConnectedClient.RECEIVE_MAXIMUM
                        + " QoS 2 publications are incomplete; wait for PUBCOMP before sending more");
    }

    private void answerAgain(int packetId, Receipts.Receipt receipt) {
        countPending(OVERHEAD_BYTES);
        replies.add(true, () -> {
            countPending(-OVERHEAD_BYTES);
            if (receipt.isStored()) context.out().ack(PacketType.PUBREC, packetId);
            else
                context.out()
                        .ack(PacketType.PUBREC, packetId, ReasonCode.UNSPECIFIED_ERROR, "the first copy was refused");
        });
    }

    /** After PUBCOMP the client reuses the packet id, so its record must be gone for good. */
    void release(int packetId) {
        unreleased.remove(packetId);
        ReasonCode reason =
                receipts.release(packetId) || !isV5 ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND;
        countPending(OVERHEAD_BYTES);
        replies.add(context.session().isPersistent(), () -> {
            countPending(-OVERHEAD_BYTES);
            context.out().ack(PacketType.PUBCOMP, packetId, reason, null);
        });
    }

    boolean isIdle() {
        return replies.isEmpty();
    }

    /** Runs a task, possibly at once, when all publications so far are answered. */
    void whenAnswered(Runnable task) {
        replies.add(false, task);
    }

    private void countPending(int bytes) {
        boolean wasFull = pendingBytes > MAX_PENDING_BYTES;
        pendingBytes += bytes;
        boolean isFull = pendingBytes > MAX_PENDING_BYTES;
        if (isFull && !wasFull) context.connection().pauseReads();
        else if (wasFull && !isFull) context.connection().resumeReads();
    }

    void close() {
        topics.close();
        retaining.forEach(RetainedWrites.Write::close);
    }

    /** After these, the message may be stored or is worth repeating, and a reason code would make the client give it up. */
    private static boolean needsRetransmission(ErrorCode code) {
        return switch (code) {
            case SHARD_UNAVAILABLE, STALE_ROUTE, NOT_LEADER, STOPPING, INTERNAL -> true;
            default -> false;
        };
    }

    /** One publication. It does not keep the payload. */
    private final class Send {
        private final OrderedTasks.Place reply = replies.reserve();
        private final int packetId;
        private final int qos;
        private final String topic;
        private final int costBytes;
        private final boolean isRepeated;
        private Receipts.@Nullable Receipt receipt;
        private RetainedWrites.@Nullable Write retained;

        Send(int packetId, Publication message, Receipts.@Nullable Receipt known) {
            this.packetId = packetId;
            this.qos = message.qos();
            this.topic = message.topic();
            this.costBytes = OVERHEAD_BYTES + message.payloadBytes();
            this.isRepeated = known != null;
            this.receipt = known;
        }

        void start(Publication message) {
            countPending(costBytes);
            if (!message.hasValidFormat()) {
                refuse(
                        new Answer.Refused(
                                ErrorCode.PROTOCOL, "the payload is not UTF-8; leave out the Payload Format Indicator"),
                        ReasonCode.PAYLOAD_FORMAT_INVALID);
                return;
            }
            try {
                if (dropsUnsent()) {
                    acknowledge(false);
                    return;
                }
                if (qos == 2) {
                    if (receipt == null) receipt = receipts.add(packetId, message);
                    sending.add(receipt);
                }
                if (message.retain()) {
                    retained = context.services().retainedWrites().begin(message, context.edge());
                    retaining.add(retained);
                }
                boolean awaitsRecord = hasRecord() && context.mustAwaitRecords();
                if (awaitsRecord || !sends.isEmpty() || (retained != null && !retained.hasTurn()))
                    defer(message, awaitsRecord);
                else submit(message);
            } catch (ProtocolException e) {
                refuse(e);
            }
        }

        private boolean dropsUnsent() {
            String clientId = context.session().clientId();
            if (Topics.isBridgeState(topic)) {
                context.services().incidents().bridgeReported(clientId);
                return true;
            }
            return !hasReasonCode()
                    && ForbiddenPublications.dropIfForbidden(
                            context.services(), context.edge().caller(), clientId, topic);
        }

        private boolean hasReasonCode() {
            return isV5 && qos > 0;
        }

        /** Only the broker knows whether a topic must be created. A read-only one has the same code, but can be opened. */
        private boolean dropsAfter(Answer.Refused why) {
            return why.code() == ErrorCode.AUTHORIZATION
                    && context.services().policy().dropsForbidden()
                    && !hasReasonCode()
                    && !context.edge().isOpen(Topics.target(topic))
                    && !context.services()
                            .leadership()
                            .allows(context.edge().caller(), Permission.CREATE, Topics.target(topic));
        }

        private void defer(Publication message, boolean awaitsRecord) {
            int sizeBytes = OVERHEAD_BYTES + message.encode().length; // the properties can exceed the payload
            context.connection().memory().reserve(sizeBytes);
            if (retained != null && !retained.hasTurn()) {
                OrderedTasks.Place turn = sends.reserve();
                retained.awaitTurn(() -> context.later(() -> turn.fill(false, () -> {})));
            }
            sends.add(awaitsRecord, () -> {
                context.connection().memory().release(sizeBytes);
                if (stoppedBy != null) reply.fill(false, () -> context.fail(requireNonNull(stoppedBy)));
                else submit(message);
            });
        }

        private boolean hasRecord() {
            return receipt != null && context.session().isPersistent();
        }

        private void submit(Publication message) {
            try {
                Address to = Topics.target(message.topic());
                MessageBuilder builder = InboundMessage.builder(message);
                if (receipt != null) builder.uniqueKey(receipt.key());
                topics.used(to);
                context.edge().send(to, builder, message.payload(), null, this::answered);
            } catch (ProtocolException e) {
                refuse(e);
            }
        }

        /** If a record cannot be written now, the connection ends, and the client sends the message again. */
        private void answered(Answer answer) {
            if (answer instanceof Answer.Refused why) {
                if (dropsAfter(why)) {
                    ForbiddenPublications.recordDrop(
                            context.services(),
                            context.edge().caller(),
                            context.session().clientId(),
                            topic);
                    acknowledge(false);
                } else {
                    refuse(why, ReasonCode.of(why.code(), replyType()));
                }
                return;
            }
            if (retained != null) retained.commit();
            if (receipt != null) receipts.markStored(receipt);
            acknowledge(retained != null && qos > 0);
        }

        private void acknowledge(boolean awaitsRecords) {
            end();
            reply.fill(awaitsRecords, () -> {
                countPending(-costBytes);
                if (qos > 0) context.out().ack(replyType(), packetId);
            });
        }

        private void refuse(ProtocolException e) {
            context.connection().endpoint().tallies().refused(e.code());
            answered(Steps.refusal(e));
        }

        private void refuse(Answer.Refused why, ReasonCode reason) {
            end();
            context.services().incidents().publicationRefused();
            boolean isFinal = !needsRetransmission(why.code());
            // a 3.1.1 client repeats the message, and needs the key of an earlier attempt that may be stored
            if (receipt != null && isFinal && (isV5 || !isRepeated)) receipts.remove(receipt);
            if (hasReasonCode() && isFinal) {
                unreleased.remove(packetId);
                context.report(why);
                reply.fill(hasRecord(), () -> {
                    countPending(-costBytes);
                    context.out().ack(replyType(), packetId, reason, why.why());
                });
                return;
            }
            stoppedBy = why;
            context.connection().pauseReads();
            reply.fill(false, () -> {
                if (qos == 0) context.out().refuse(reason, why.why());
                context.fail(why);
            });
        }

        private void end() {
            if (receipt != null) sending.remove(receipt);
            if (retained != null && retaining.remove(retained)) retained.close();
        }

        private PacketType replyType() {
            return qos == 0 ? PacketType.DISCONNECT : qos == 1 ? PacketType.PUBACK : PacketType.PUBREC;
        }
    }
}
