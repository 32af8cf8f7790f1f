package org.larchmq.protocol.rocketmq.grpc;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession.TopicUse;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.ConsumerRequest.Handling;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Countdown;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.Publisher;
import org.larchmq.protocol.rocketmq.client.Subscriber;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.client.TransactionalMessages;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.session.EdgeSession;

/** One SDK client, named by {@code x-mq-client-id}: its session, its telemetry stream and its receivers. */
@NullMarked
final class GrpcClient {
    /** Fields of {@code TelemetryCommand} and {@code RecoverOrphanedTransactionCommand}. */
    private static final int SETTINGS = 2, RECOVER_TRANSACTION = 5, ORPHAN = 1, TRANSACTION_ID = 2;

    private record ReceiverKey(String group, String topic) {}

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final RocketMqSettings settings;
    private final Executor beforeFlush;
    private final Publisher publisher;
    private final TransactionalMessages transactions;
    private final ProducerCalls producer;
    private final Receipts receipts;
    private final Map<ReceiverKey, Receiver> receivers = new HashMap<>(2);
    private @Nullable GrpcCall telemetry;
    private boolean hasCalled = true;
    private boolean hasEnded;

    GrpcClient(EdgeConnection connection, EdgeSession session, RocketMqSettings settings, Executor beforeFlush) {
        this.connection = connection;
        this.session = session;
        this.settings = settings;
        this.beforeFlush = beforeFlush;
        this.publisher = new Publisher(connection, session);
        this.transactions = new TransactionalMessages(connection, session, publisher, this::checkTransaction);
        this.producer = new ProducerCalls(session, publisher, transactions, settings.maxBodyBytes());
        this.receipts = new Receipts(connection, session);
    }

    ProducerCalls producer() {
        return producer;
    }

    Receipts receipts() {
        return receipts;
    }

    /** Call before each request. */
    void checkActive() {
        if (hasEnded) throw new ProtocolException(ErrorCode.ILLEGAL_STATE, "the client has terminated");
        hasCalled = true;
    }

    void queryRoute(ProtoMessage request, GrpcCall call) {
        String topic = Topics.checkName(GrpcMessages.name(request.message(Routes.TOPIC)));
        ProtoWriter route = Routes.route(request);
        if (Topics.isPlain(topic))
            session.request(
                    (broker, id) -> broker.prepareTopic(id, topic, TopicUse.LOOK_UP),
                    call.unlessRefused(() -> call.respond(route)));
        else call.respond(route);
    }

    /** Subscribes before it answers, so that a consumer gets everything that is sent after it has started. */
    void telemetry(ProtoMessage command, GrpcCall call) {
        telemetry = call;
        if (!command.has(SETTINGS)) return;
        ClientSettings reported = new ClientSettings(command.message(SETTINGS));
        reported.publishedTopics().forEach(topic -> transactions.listen(topic, true));
        ProtoWriter response = Status.OK.response().message(SETTINGS, reported.answer(settings.maxBodyBytes()));
        Countdown subscribed = new Countdown(() -> call.write(response));
        reported.subscriptions().forEach((topic, filter) -> {
            var key = new ReceiverKey(reported.group(), topic);
            // A refusal is reported by the first receive; here the SDKs would ignore it and time out.
            if (!receivers.containsKey(key)) subscribe(key, filter, subscribed.expect());
        });
        subscribed.start(connection);
    }

    void receive(ProtoMessage encoded, GrpcCall call) {
        ReceiveRequest request = ReceiveRequest.decode(encoded);
        var key = new ReceiverKey(request.group(), request.topic());
        Receiver receiver = receiver(key);
        subscribe(key, request.filter(), call.unlessRefused(() -> receiver.poll(request, call)));
    }

    private Receiver receiver(ReceiverKey key) {
        return receivers.computeIfAbsent(
                key,
                absent -> new Receiver(
                        connection,
                        beforeFlush,
                        receipts,
                        listener -> new Subscriber(session, key.group, key.topic, settings, listener)));
    }

    private void subscribe(ReceiverKey key, Filter filter, Consumer<Answer> done) {
        Receiver receiver = receiver(key);
        Subscriber subscriber = receiver.subscriber();
        subscriber.subscribe(new Subscriber.Terms(filter, Handling.LENT, GroupStart.AUTO), answer -> {
            if (subscriber.isUnused()) receivers.remove(key, receiver);
            done.accept(answer);
        });
    }

    private void checkTransaction(String topic, MessageId id, RocketMessage message) {
        if (telemetry == null) return;
        ProtoWriter orphan = GrpcMessages.encode(topic, message, GrpcMessages.systemProperties(message));
        telemetry.write(Status.OK
                .response()
                .message(
                        RECOVER_TRANSACTION,
                        new ProtoWriter().message(ORPHAN, orphan).string(TRANSACTION_ID, id.toString())));
    }

    /** Ends the session after its pending work is durable. */
    void terminate(Runnable done) {
        hasEnded = true;
        receivers.values().forEach(Receiver::requeued);
        session.sync(answer -> {
            connection.endSession(session, false);
            release();
            done.run();
        });
    }

    /** Ends the session unless there was a request since the last call. */
    boolean endIfSilent() {
        boolean isSilent = !hasCalled;
        hasCalled = false;
        if (isSilent)
            terminate(() -> {
                if (telemetry != null) telemetry.finish();
            });
        return isSilent;
    }

    /** Stops the timers of a session that has ended. */
    void release() {
        publisher.stopPreparing();
        receivers.values().forEach(Receiver::requeued);
        receipts.clear();
    }
}
