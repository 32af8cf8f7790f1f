package org.larchmq.protocol.rocketmq.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession.TopicUse;
import org.larchmq.broker.session.PositionAnswer;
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

/** Sends a session's messages to each topic in order. Before the first one, it enables the topic's retention for later groups. */
@NullMarked
public final class Publisher {
    private static final int MAX_REMEMBERED_TOPICS = 1024;
    private static final long MAX_PAUSE_MILLIS = 500;

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final Map<String, Address> prepared = new HashMap<>(2);
    private final Map<String, Preparation> preparing = new HashMap<>(2);

    /**
     * The result of a send.
     *
     * @param first the position of the first message; null if any of them has none yet, is in a queue, or was a duplicate
     */
    public record Stored(List<MessageId> ids, PositionAnswer.@Nullable At first) {}

    /** The requests that wait for one topic. Reading pauses for them, but briefly: the topic's shard may be down. */
    private final class Preparation {
        final List<Consumer<Answer>> waiting = new ArrayList<>(1);
        private final Future<?> pauseLimit = connection.schedule(this::resumeReads, MAX_PAUSE_MILLIS);
        private long reservedBytes;
        private boolean isPaused = true;

        Preparation() {
            connection.pauseReads();
        }

        private void resumeReads() {
            if (isPaused) connection.resumeReads();
            isPaused = false;
        }

        void end() {
            pauseLimit.cancel(false);
            resumeReads();
            connection.memory().release(reservedBytes);
        }
    }

    public Publisher(EdgeConnection connection, EdgeSession session) {
        this.connection = connection;
        this.session = session;
        session.wantPositions();
        session.onDestinationDeleted(deleted -> prepared.values().remove(deleted));
    }

    /**
     * Creates the topic if it is missing, and continues with its address.
     *
     * @param held what the request keeps in memory while it waits
     */
    public void prepare(String topic, List<RocketMessage> held, Reply reply, Consumer<Address> next) {
        Address known = prepared.get(topic);
        if (known != null) {
            next.accept(known);
            return;
        }
        Address address = Topics.target(topic);
        long sizeBytes = held.stream().mapToLong(RocketMessage::heapBytes).sum();
        connection.memory().reserve(sizeBytes);
        Preparation preparation = preparing.computeIfAbsent(topic, absent -> startPreparing(topic, address));
        preparation.reservedBytes += sizeBytes;
        preparation.waiting.add(reply.unlessRefused(() -> next.accept(address)));
    }

    private Preparation startPreparing(String topic, Address address) {
        Preparation preparation = new Preparation();
        Consumer<Answer> done = answer -> {
            if (!preparing.remove(topic, preparation)) return; // see stopPreparing
            preparation.end();
            if (prepared.size() == MAX_REMEMBERED_TOPICS) prepared.clear();
            if (!(answer instanceof Answer.Refused)) prepared.put(topic, address);
            preparation.waiting.forEach(request -> request.accept(answer));
        };
        if (address.kind().isTopic())
            session.request((broker, id) -> broker.prepareTopic(id, topic, TopicUse.PUBLISH), done);
        else session.open(address, done);
        return preparation;
    }

    /** Call it when the session ends before its connection, since no answer comes then. */
    public void stopPreparing() {
        preparing.values().forEach(Preparation::end);
        preparing.clear();
    }

    /** Handles a send request, and counts its refusal if it fails before it reaches the session, which counts the others. */
    public void countingRefusal(Runnable send) {
        try {
            send.run();
        } catch (ProtocolException e) {
            connection.endpoint().tallies().refused(e.code());
            throw e;
        }
    }

    /** Stores all messages or none, and reports their ids when they are durable. */
    public void send(String topic, List<RocketMessage> messages, Reply reply, Consumer<Stored> stored) {
        List<MessageBuilder> builders = new ArrayList<>(messages.size());
        for (RocketMessage message : messages) builders.add(StoredForm.toBuilder(message, session.supportsPositions()));
        List<MessageId> ids = new ArrayList<>(messages.size());
        Consumer<Answer> done = answer -> {
            if (answer instanceof Answer.Refused refused) {
                if (refused.code() == ErrorCode.INVALID_DESTINATION) prepared.remove(topic);
                reply.refuse(refused);
            } else {
                stored.accept(new Stored(ids, answer instanceof PositionAnswer.At first ? first : null));
            }
        };
        prepare(topic, messages, reply, address -> {
            EdgeTransaction batch = messages.size() > 1 ? session.begin() : null;
            for (int i = 0; i < messages.size(); i++) {
                ids.add(session.send(
                        address, builders.get(i), messages.get(i).body(), batch, batch == null ? done : staged -> {}));
            }
            if (batch != null) batch.commit(done);
        });
    }

    /** For gRPC clients, which do not look into a handle. */
    public static String recallHandle(String topic, MessageId id, String uniqueKey) {
        return recallHandle(RocketMqSettings.BROKER_NAME, topic, id, uniqueKey);
    }

    /** The remoting client parses a handle, so it has RocketMQ's layout, with our id in place of the timestamp. */
    public static String recallHandle(String brokerName, String topic, MessageId id, String uniqueKey) {
        String fields = String.join(" ", "v1", topic, brokerName, id.toString(), uniqueKey);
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
