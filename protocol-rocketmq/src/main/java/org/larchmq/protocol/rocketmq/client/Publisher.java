package org.larchmq.protocol.rocketmq.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession.TopicUse;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.StoredForm;
import org.larchmq.protocol.session.EdgeSession;
import org.larchmq.protocol.session.EdgeTransaction;

/** Sends a session's messages in order. Before the first one to a topic, it enables that topic's retention for later groups. */
@NullMarked
public final class Publisher {
    private static final int MAX_REMEMBERED_TOPICS = 1024;

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final Map<String, Address> prepared = new HashMap<>(2);
    /** Requests that were already decoded when reading was paused. */
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);

    private boolean isPreparing;

    public Publisher(EdgeConnection connection, EdgeSession session) {
        this.connection = connection;
        this.session = session;
    }

    /** Creates the topic if it is missing, and continues with its address. */
    public void prepare(String topic, Reply reply, Consumer<Address> next) {
        if (isPreparing) {
            waiting.add(() -> reply.attempt(() -> prepare(topic, reply, next)));
            return;
        }
        Address known = prepared.get(topic);
        if (known != null) {
            next.accept(known);
            return;
        }
        Address address = Topics.address(topic);
        isPreparing = true;
        connection.pauseReads();
        Consumer<Answer> done = answer -> {
            stopPreparing();
            reply.unlessRefused(() -> {
                        if (prepared.size() == MAX_REMEMBERED_TOPICS) prepared.clear();
                        prepared.put(topic, address);
                        next.accept(address);
                    })
                    .accept(answer);
            while (!isPreparing && !waiting.isEmpty()) waiting.remove().run();
        };
        if (address.kind().isTopic())
            session.request((broker, id) -> broker.prepareTopic(id, topic, TopicUse.PUBLISH), done);
        else session.open(address, done);
    }

    /** Resumes reading. Call it when the session ends before its connection, since no answer comes then. */
    public void stopPreparing() {
        if (isPreparing) connection.resumeReads();
        isPreparing = false;
    }

    /** Stores all messages or none, and reports their ids when they are durable. */
    public void send(String topic, List<RocketMessage> messages, Reply reply, Consumer<List<MessageId>> stored) {
        List<MessageBuilder> builders = new ArrayList<>(messages.size());
        for (RocketMessage message : messages) builders.add(StoredForm.toBuilder(message));
        List<MessageId> ids = new ArrayList<>(messages.size());
        Consumer<Answer> done = answer -> {
            if (answer instanceof Answer.Refused refused) {
                if (refused.code() == ErrorCode.INVALID_DESTINATION) prepared.remove(topic);
                reply.refuse(refused);
            } else {
                stored.accept(ids);
            }
        };
        prepare(topic, reply, address -> {
            EdgeTransaction batch = messages.size() > 1 ? session.begin() : null;
            for (int i = 0; i < messages.size(); i++) {
                ids.add(session.send(
                        address, builders.get(i), messages.get(i).body(), batch, batch == null ? done : staged -> {}));
            }
            if (batch != null) batch.commit(done);
        });
    }

    /** The remoting client parses a handle, so it has RocketMQ's layout, with our id in place of the timestamp. */
    public static String recallHandle(String topic, MessageId id, String uniqueKey) {
        String fields = String.join(" ", "v1", topic, RocketMqSettings.BROKER_NAME, id.toString(), uniqueKey);
        return Base64.getUrlEncoder().encodeToString(fields.getBytes(UTF_8));
    }

    /** Cancels a delayed message, and reports its unique key. */
    public void recall(String handle, Reply reply, Consumer<String> recalled) {
        String[] fields;
        MessageId message;
        try {
            fields = new String(Base64.getUrlDecoder().decode(handle), UTF_8).split(" ", 5);
            message = MessageId.parse(fields.length == 5 ? fields[3] : "");
        } catch (IllegalArgumentException e) {
            throw ProtocolException.malformed("the recall handle is malformed; use the one from the send receipt");
        }
        session.request((broker, id) -> broker.reschedule(id, new ScheduleRequest.Cancel(List.of(message))), answer -> {
            if (answer instanceof Answer.Refused refused) reply.refuse(refused);
            else if (Failures.outcome(answer).equals("cancelled")) recalled.accept(fields[4]);
            else
                reply.refuse(new Answer.Refused(
                        ErrorCode.ILLEGAL_STATE, "the message cannot be recalled: it is " + Failures.outcome(answer)));
        });
    }
}
