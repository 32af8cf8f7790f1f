package org.larchmq.protocol.rocketmq.remoting;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.ReceiveReply;
import org.larchmq.protocol.rocketmq.client.ReceiveRequest;
import org.larchmq.protocol.rocketmq.client.Receivers;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.emulation.DeliveryEncoder;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.routing.ReceiptHandle;
import org.larchmq.protocol.routing.ReceiptRequest;
import org.larchmq.protocol.session.EdgeSession;
import org.larchmq.routing.GroupTopicNames;

/** The POP requests of one user on a connection. The first one opens a session for them, which can outlive the connection. */
@NullMarked
final class PopRequests {
    private static final int ALL_QUEUES = -1;
    /** The {@code initMode} that starts a new group at the oldest message. */
    private static final int FROM_MINIMUM = 0;

    private final EdgeConnection connection;
    private final Caller caller;
    private final RocketMqSettings settings;
    private final Executor beforeFlush;
    private @Nullable Receivers receivers;

    PopRequests(EdgeConnection connection, Caller caller, RocketMqSettings settings, Executor beforeFlush) {
        this.connection = connection;
        this.caller = caller;
        this.settings = settings;
        this.beforeFlush = beforeFlush;
    }

    /** Whether the broker assigns a topic to a group in POP mode. A rule with a wildcard can also match what cannot be popped. */
    static boolean isPopMode(EdgeSession session, String topic, String group) {
        return !GroupTopicNames.isRetry(topic) && !Topics.isQueue(topic) && session.isPopGroup(topic, group);
    }

    private Receivers receivers() {
        if (receivers == null)
            receivers = new Receivers(connection.openDetachableSession(caller, "RocketMQ POP"), settings, beforeFlush);
        return receivers;
    }

    /** Returns false if the request is not one of POP. */
    boolean dispatch(Command request, Response response) {
        Json fields = request.fields();
        switch (request.code()) {
            case RequestCode.POP_MESSAGE -> pop(decode(fields), response);
            case RequestCode.ACK_MESSAGE -> acknowledge(List.of(PopHandles.parse(fields.text("extraInfo"))), response);
            case RequestCode.BATCH_ACK_MESSAGE ->
                acknowledge(PopHandles.parseBatch(Json.parse(request.body())), response);
            case RequestCode.CHANGE_INVISIBLE_TIME -> changeInvisibleTime(fields, response);
            case RequestCode.PEEK_MESSAGE, RequestCode.POP_NOTIFICATION, RequestCode.POLLING_INFO ->
                throw unsupported("peeking and POP notifications are not supported; pop with a polling time, or pull");
            default -> {
                return false;
            }
        }
        return true;
    }

    private static ReceiveRequest decode(Json fields) {
        if (Boolean.parseBoolean(fields.text("order")))
            throw unsupported("orderly POP is not supported; use an orderly push consumer, or message groups");
        if (fields.number("queueId", ALL_QUEUES) >= 0)
            throw unsupported("POP reads all queues of a topic; use the queue id -1, or pull to read one queue");
        return new ReceiveRequest(
                fields.text("consumerGroup"),
                fields.text("topic"),
                new Filter(
                        fields.text("expType").equals("SQL92") ? Filter.Type.SQL92 : Filter.Type.TAG,
                        fields.text("exp")),
                fields.number("initMode", FROM_MINIMUM) == FROM_MINIMUM ? GroupStart.EARLIEST : GroupStart.AUTO,
                (int) fields.number("maxMsgNums", 0),
                false,
                fields.number("invisibleTime", 0),
                fields.number("pollTime", 0),
                "");
    }

    private static ProtocolException unsupported(String why) {
        return new ProtocolException(ErrorCode.UNSUPPORTED, why);
    }

    private void pop(ReceiveRequest request, Response response) {
        if (GroupTopicNames.isRetry(request.topic()))
            throw unsupported("a retry topic cannot be popped; retries arrive with the messages of their own topic");
        receivers().receive(request, new PopReply(request, response));
    }

    /** A batch settles its valid handles, and reports the first refusal. */
    private void acknowledge(List<ReceiptHandle> handles, Response response) {
        receivers().acknowledge(handles, answers -> {
            Answer first = answers.stream()
                    .filter(Answer.Refused.class::isInstance)
                    .findFirst()
                    .orElse(Answer.DONE);
            respond(first, Map.of(), response);
        });
    }

    private void changeInvisibleTime(Json fields, Response response) {
        ReceiptHandle handle = PopHandles.parse(fields.text("extraInfo"));
        long millis = fields.number("invisibleTime", -1);
        Map<String, ?> renewed =
                Map.of("popTime", receivers().timeMillis(), "invisibleTime", millis, "reviveQid", handle.holder());
        var change = new ReceiptRequest(handle, ReceiptRequest.Action.CHANGE_INVISIBLE_DURATION, millis);
        receivers().settle(change, answer -> respond(answer, renewed, response));
    }

    private static void respond(Answer answer, Map<String, ?> fields, Response response) {
        if (!(answer instanceof Answer.Refused refused)) response.succeed(fields);
        else if (!ReceiptRequest.isStale(answer)) response.refuse(refused);
        else response.send(ResponseCode.NO_MESSAGE, Failures.text(refused), fields, List.of());
    }

    /** Closes the consumers whose group and topic match. */
    void leave(BiPredicate<String, String> matches) {
        if (receivers != null) receivers.leave(matches);
    }

    private final class PopReply implements ReceiveReply {
        private final ReceiveRequest request;
        private final Response response;
        private final List<ByteBuffer> messages = new ArrayList<>();

        PopReply(ReceiveRequest request, Response response) {
            this.request = request;
            this.response = response;
        }

        @Override
        public void add(ReceiptHandle handle, PositionAnswer.At position, int attempt, RocketMessage message) {
            String text = PopHandles.format(
                    handle, receivers().timeMillis(), request.invisibleMillis(), settings.brokerName());
            message.properties().put(PopHandles.PROPERTY, text);
            InetSocketAddress storeHost = connection.route().dialled();
            messages.add(RemotingMessages.encode(request.topic(), message, position.queue(), 0, attempt - 1, storeHost)
                    .putLong(DeliveryEncoder.QUEUE_OFFSET_AT, position.offset()));
        }

        @Override
        public void finish() {
            Map<String, ?> fields = Map.ofEntries(
                    Map.entry("popTime", receivers().timeMillis()),
                    Map.entry("invisibleTime", request.invisibleMillis()),
                    Map.entry("reviveQid", 0),
                    Map.entry("restNum", 0),
                    // Any valid value makes the client keep each message's own POP_CK.
                    Map.entry("startOffsetInfo", "0 0 0"));
            int code = messages.isEmpty() ? ResponseCode.POLLING_TIMEOUT : ResponseCode.SUCCESS;
            response.send(code, "", fields, messages);
        }

        @Override
        public void refuse(Answer.Refused why) {
            response.refuse(why);
        }
    }
}
