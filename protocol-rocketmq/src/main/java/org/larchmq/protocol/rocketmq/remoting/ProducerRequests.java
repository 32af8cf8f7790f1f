package org.larchmq.protocol.rocketmq.remoting;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Publisher;
import org.larchmq.protocol.rocketmq.client.TransactionalMessages;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeSession;

/**
 * The requests of producers. A client ends a transaction by quoting the two offsets of its send result, so they carry our id: the
 * queue offset is its sequence, and the commit log offset is the sum of its producer id and sequence.
 */
@NullMarked
final class ProducerRequests {
    private static final int COMMIT = 8, ROLLBACK = 12;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final EdgeSession session;
    private final int maxBodyBytes;
    private final String brokerName;
    private final CommandWriter out;
    private final InetSocketAddress storeHost;
    private final String storeHostHex;
    private final ByteBuffer bornAddress;
    private final Publisher publisher;
    private final TransactionalMessages transactions;
    private final ReplyQueue replies;

    ProducerRequests(EdgeConnection connection, EdgeSession session, RocketMqSettings settings, CommandWriter out) {
        this.session = session;
        this.maxBodyBytes = settings.maxBodyBytes();
        this.brokerName = settings.brokerName();
        this.out = out;
        this.storeHost = connection.route().dialled();
        this.storeHostHex = HEX.formatHex(storeHost.getAddress().getAddress()) + HEX.toHexDigits(storeHost.getPort());
        this.bornAddress =
                ByteBuffer.wrap(connection.route().client().getAddress().getAddress());
        this.publisher = new Publisher(connection, session);
        this.transactions = new TransactionalMessages(connection, session, publisher, this::checkTransaction);
        this.replies = new ReplyQueue(connection, session, out);
    }

    void register(String group, boolean isRegistered) {
        transactions.listen(group, isRegistered);
    }

    /** A queue has no options of a topic, so only the name counts. */
    void createQueue(Json fields, Response response) {
        publisher.prepare(fields.text("topic"), List.of(), response, address -> response.succeed());
    }

    void send(SendRequest request, Response response) {
        publisher.countingRefusal(() -> publish(request, response));
    }

    private void publish(SendRequest request, Response response) {
        List<RocketMessage> messages = request.messages(maxBodyBytes, bornAddress, session.timeMillis());
        RocketMessage first = messages.get(0);
        String topic = request.topic();
        Consumer<Publisher.Stored> stored = confirmation(topic, first, response);
        if (messages.size() > 1 && messages.stream().anyMatch(RocketMessage::isTransactional))
            throw ProtocolException.malformed("a batch cannot have a transactional message");
        if (messages.size() > 1) publisher.send(topic, messages, response, stored);
        else if (request.isReply())
            replies.reply(first, response, ids -> stored.accept(new Publisher.Stored(ids, null)));
        else if (first.isTransactional())
            transactions.prepare(
                    request.producerGroup(),
                    topic,
                    first,
                    response,
                    id -> stored.accept(new Publisher.Stored(List.of(id), null)));
        else if (ReplyQueue.isRequest(first))
            replies.expectReply(first, response, () -> publisher.send(topic, messages, response, stored));
        else publisher.send(topic, messages, response, stored);
    }

    /** The callback does not keep the message in memory. */
    private Consumer<Publisher.Stored> confirmation(String topic, RocketMessage first, Response response) {
        int queueId = first.queueId();
        String uniqueKey = first.uniqueKey();
        boolean isDelayed = first.deliveryMillis() > 0;
        boolean isTransactional = first.isTransactional();
        return stored -> {
            MessageId id = stored.ids().get(0);
            PositionAnswer.At position = stored.first();
            Map<String, Object> fields = new HashMap<>(8);
            fields.put("msgId", offsetIds(topic, stored));
            fields.put("queueId", position != null ? position.queue() : queueId);
            if (isTransactional) fields.put("queueOffset", id.sequence());
            else fields.put("queueOffset", position != null ? position.offset() : PositionRequest.NONE);
            fields.put(SystemProperties.REGION, SystemProperties.DEFAULT_REGION);
            fields.put(SystemProperties.TRACE_ON, "true");
            if (isTransactional) fields.put("transactionId", uniqueKey);
            if (isDelayed) fields.put("recallHandle", Publisher.recallHandle(brokerName, topic, id, uniqueKey));
            response.succeed(fields);
        };
    }

    /** A message with a position gets the offset id that its consumers will derive. A batch takes consecutive offsets. */
    private String offsetIds(String topic, Publisher.Stored stored) {
        PositionAnswer.At first = stored.first();
        StringJoiner ids = new StringJoiner(",");
        for (int i = 0; i < stored.ids().size(); i++) {
            if (first == null) ids.add(offsetId(stored.ids().get(i)));
            else ids.add(storeHostHex + HEX.toHexDigits(PackedPosition.pack(topic, first.queue(), first.offset() + i)));
        }
        return ids.toString();
    }

    private static long commitLogOffset(MessageId id) {
        return id.producerId() + id.sequence();
    }

    private String offsetId(MessageId id) {
        return storeHostHex + HEX.toHexDigits(commitLogOffset(id));
    }

    void endTransaction(Json fields, Response response) {
        long sequence = fields.number("tranStateTableOffset", 0);
        Knowledge knowledge = switch ((int) fields.number("commitOrRollback", 0)) {
            case COMMIT -> Knowledge.COMMITTED;
            case ROLLBACK -> Knowledge.ROLLED_BACK;
            default -> Knowledge.UNKNOWN;
        };
        transactions.decide(
                fields.text("producerGroup"),
                new MessageId(fields.number("commitLogOffset", 0) - sequence, sequence),
                knowledge,
                Boolean.parseBoolean(fields.text("fromTransactionCheck")),
                response.unlessRefused(response::succeed));
    }

    private void checkTransaction(String topic, MessageId id, RocketMessage message) {
        out.request(
                RequestCode.CHECK_TRANSACTION_STATE,
                Map.of(
                        "topic",
                        topic,
                        "bname",
                        brokerName,
                        "tranStateTableOffset",
                        id.sequence(),
                        "commitLogOffset",
                        commitLogOffset(id),
                        "msgId",
                        message.uniqueKey(),
                        "transactionId",
                        message.uniqueKey(),
                        "offsetMsgId",
                        offsetId(id)),
                List.of(RemotingMessages.encode(
                        topic, message, Math.max(0, message.queueId()), commitLogOffset(id), 0, storeHost)));
    }

    void recall(Json fields, Response response) {
        publisher.recall(
                fields.text("recallHandle"),
                response,
                uniqueKey -> response.succeed(
                        Map.of("msgId", uniqueKey, SystemProperties.REGION, SystemProperties.DEFAULT_REGION)));
    }
}
