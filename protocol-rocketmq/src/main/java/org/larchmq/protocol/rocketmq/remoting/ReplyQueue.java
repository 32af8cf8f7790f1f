package org.larchmq.protocol.rocketmq.remoting;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession.GivenBack;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.ConsumerRequest.Handling;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.StoredForm;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.DeliveryBody;
import org.larchmq.protocol.session.EdgeConsumer;
import org.larchmq.protocol.session.EdgeDelivery;
import org.larchmq.protocol.session.EdgeSession;

/** Request-reply. A temporary queue's name replaces the client id in a request, and the responder's SDK copies it into the reply. */
@NullMarked
final class ReplyQueue implements EdgeConsumer.Listener {
    private static final String PREFIX = "temp-queue://";
    private static final int CREDIT = 64;

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final CommandWriter out;
    private @Nullable EdgeConsumer consumer;
    private String name = "";

    ReplyQueue(EdgeConnection connection, EdgeSession session, CommandWriter out) {
        this.connection = connection;
        this.session = session;
        this.out = out;
    }

    /** A request that is only forwarded keeps its reply queue. */
    static boolean isRequest(RocketMessage message) {
        return !message.properties()
                .getOrDefault(SystemProperties.REPLY_TO, PREFIX)
                .startsWith(PREFIX);
    }

    void expectReply(RocketMessage request, Response response, Runnable send) {
        Runnable addressed = () -> {
            request.properties().put(SystemProperties.REPLY_TO, PREFIX + name);
            request.properties().put(SystemProperties.CLUSTER, RocketMqSettings.CLUSTER_NAME);
            send.run();
        };
        if (consumer != null && !consumer.isClosed()) {
            addressed.run();
            return;
        }
        connection.pauseReads();
        open(answer -> {
            connection.resumeReads();
            response.unlessRefused(addressed).accept(answer);
        });
    }

    private void open(Consumer<Answer> done) {
        session.open(new Address(DestinationKind.TEMPORARY_QUEUE, name), answer -> {
            if (answer instanceof Answer.Opened opened) {
                name = opened.name();
                consumer = session.consume(
                        new ConsumerRequest.Source(DestinationKind.TEMPORARY_QUEUE, name, ""),
                        ConsumerRequest.Terms.PLAIN,
                        Handling.ACKNOWLEDGED,
                        this,
                        done);
                consumer.setCredit(CREDIT);
            } else {
                name = "";
                done.accept(answer);
            }
        });
    }

    void reply(RocketMessage reply, Response response, Consumer<List<MessageId>> sent) {
        String target = reply.properties().getOrDefault(SystemProperties.REPLY_TO, "");
        if (!target.startsWith(PREFIX))
            throw ProtocolException.malformed(
                    "a reply needs the " + SystemProperties.REPLY_TO + " property of its request");
        List<MessageId> ids = new ArrayList<>(1);
        ids.add(session.send(
                new Address(DestinationKind.TEMPORARY_QUEUE, target.substring(PREFIX.length())),
                StoredForm.toBuilder(reply).persistent(false),
                reply.body(),
                null,
                response.unlessRefused(() -> sent.accept(ids))));
    }

    @Override
    public void deliver(EdgeDelivery delivery, MessageReader stored, DeliveryBody body) {
        RocketMessage reply = StoredForm.read(stored);
        Map<String, Object> fields = new HashMap<>(Map.of(
                "topic",
                RocketMqSettings.CLUSTER_NAME + "_REPLY_TOPIC",
                "flag",
                reply.flag(),
                "properties",
                RemotingMessages.formatProperties(reply.properties()),
                "bornTimestamp",
                reply.bornMillis(),
                "storeTimestamp",
                reply.storedMillis()));
        // required by the client's decoder, and meaningless here
        for (String unused : List.of("producerGroup", "defaultTopic", "defaultTopicQueueNums", "queueId", "sysFlag"))
            fields.put(unused, 0);
        for (String unused : List.of("bornHost", "storeHost")) fields.put(unused, "0.0.0.0:0");
        out.request(RequestCode.PUSH_REPLY_MESSAGE, fields, List.of(reply.body()));
        delivery.acknowledge();
        requireNonNull(consumer).setCredit(CREDIT);
    }

    @Override
    public void ended(Answer.Refused why) {
        requireNonNull(consumer).close(GivenBack.UNSEEN, answer -> {});
    }
}
