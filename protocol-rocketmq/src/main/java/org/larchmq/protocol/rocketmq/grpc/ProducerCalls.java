package org.larchmq.protocol.rocketmq.grpc;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.client.Publisher;
import org.larchmq.protocol.rocketmq.client.TransactionalMessages;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.session.EdgeSession;

/** The calls of producers. The protocol has no producer groups, so a transactional message's group is its topic. */
@NullMarked
final class ProducerCalls {
    /** Fields of SendMessage and {@code SendResultEntry}. */
    private static final int MESSAGES = 1,
            ENTRIES = 2,
            MESSAGE_ID = 2,
            TRANSACTION_ID = 3,
            OFFSET = 4,
            RECALL_HANDLE = 5;
    /** Fields of EndTransaction and RecallMessage. */
    private static final int TOPIC = 1, RESOLUTION = 4, SOURCE = 5, RECALLED_HANDLE = 2;

    private static final int COMMIT = 1, ROLLBACK = 2, SOURCE_SERVER_CHECK = 2;

    /** What a response needs of a message, whose body is not kept until then. */
    private record Receipt(String uniqueKey, boolean isDelayed) {
        ProtoWriter encode(String topic, MessageId id, long offset) {
            return Status.OK
                    .response()
                    .string(MESSAGE_ID, uniqueKey)
                    .number(OFFSET, offset)
                    .string(RECALL_HANDLE, isDelayed ? Publisher.recallHandle(topic, id, uniqueKey) : null);
        }
    }

    private final EdgeSession session;
    private final Publisher publisher;
    private final TransactionalMessages transactions;
    private final int maxBodyBytes;
    private final Sdk sdk;

    ProducerCalls(
            EdgeSession session, Publisher publisher, TransactionalMessages transactions, int maxBodyBytes, Sdk sdk) {
        this.sdk = sdk;
        this.session = session;
        this.publisher = publisher;
        this.transactions = transactions;
        this.maxBodyBytes = maxBodyBytes;
    }

    void send(ProtoMessage request, GrpcCall call) {
        publisher.countingRefusal(() -> publish(request, call));
    }

    private void publish(ProtoMessage request, GrpcCall call) {
        if (!request.has(MESSAGES)) throw ProtocolException.malformed("the request has no message");
        String topic = GrpcMessages.topic(request.message(MESSAGES));
        List<RocketMessage> messages = decode(request.repeated(MESSAGES), topic);
        if (messages.get(0).isTransactional()) {
            prepare(topic, messages.get(0), call);
            return;
        }
        List<Receipt> receipts = new ArrayList<>(messages.size());
        for (RocketMessage message : messages)
            receipts.add(new Receipt(message.uniqueKey(), message.deliveryMillis() > 0));
        publisher.send(topic, messages, call, stored -> {
            ProtoWriter response = Status.OK.response();
            for (int i = 0; i < receipts.size(); i++) {
                // the later messages of a batch may be in other queues
                long offset = i == 0 && stored.first() != null ? stored.first().offset() : PositionRequest.NONE;
                response.message(
                        ENTRIES, receipts.get(i).encode(topic, stored.ids().get(i), offset));
            }
            call.respond(response);
        });
    }

    private List<RocketMessage> decode(List<ByteBuffer> batch, String topic) {
        List<RocketMessage> messages = new ArrayList<>(batch.size());
        int bytesLeft = maxBodyBytes;
        for (ByteBuffer bytes : batch) {
            ProtoMessage encoded = new ProtoMessage(bytes);
            RocketMessage message = GrpcMessages.decode(encoded, bytesLeft, session.timeMillis());
            if (batch.size() > 1
                    && (message.isTransactional()
                            || !GrpcMessages.topic(encoded).equals(topic)))
                throw ProtocolException.malformed("a batch must have one topic, and no transactional message");
            bytesLeft -= message.body().remaining();
            // The other SDKs keep the id in the message object, so a repeated one may be a deliberate second send.
            if (sdk == Sdk.NEW_ID_PER_SEND) message.properties().put(SystemProperties.KEY_PER_SEND, "");
            messages.add(message);
        }
        return messages;
    }

    private void prepare(String topic, RocketMessage message, GrpcCall call) {
        Receipt receipt = new Receipt(message.uniqueKey(), false);
        transactions.prepare(topic, topic, message, call, id -> {
            // The SDKs do not report an abandoned transaction, so check-backs must not wait for the sender.
            transactions.decide(topic, id, Knowledge.UNKNOWN, false, answer -> {});
            call.respond(Status.OK
                    .response()
                    .message(
                            ENTRIES,
                            receipt.encode(topic, id, PositionRequest.NONE).string(TRANSACTION_ID, id.toString())));
        });
    }

    void endTransaction(ProtoMessage request, GrpcCall call) {
        MessageId id;
        try {
            id = MessageId.parse(request.string(TRANSACTION_ID));
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(
                    ErrorCode.TRANSACTION_UNKNOWN,
                    "the transaction id is malformed; use the one from the send receipt");
        }
        Knowledge knowledge = switch ((int) request.number(RESOLUTION)) {
            case COMMIT -> Knowledge.COMMITTED;
            case ROLLBACK -> Knowledge.ROLLED_BACK;
            default -> Knowledge.UNKNOWN;
        };
        transactions.decide(
                GrpcMessages.name(request.message(TOPIC)),
                id,
                knowledge,
                request.number(SOURCE) == SOURCE_SERVER_CHECK,
                call.unlessRefused(call::succeed));
    }

    void recall(ProtoMessage request, GrpcCall call) {
        publisher.recall(
                request.string(RECALLED_HANDLE),
                call,
                uniqueKey -> call.respond(Status.OK.response().string(MESSAGE_ID, uniqueKey)));
    }
}
