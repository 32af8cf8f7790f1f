package org.larchmq.protocol.rocketmq.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.ConsumerRequest.Handling;
import org.larchmq.protocol.connection.DetachableSession;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.routing.ReceiptHandle;
import org.larchmq.protocol.routing.ReceiptRequest;

/** The consumers of one gRPC or POP client, which settles each message by its receipt handle. */
@NullMarked
public final class Receivers implements DetachableSession.Listener {
    /** How long a disconnected push consumer keeps its messages after it was last heard from. */
    private static final long PUSH_GRACE_MILLIS = 30_000;

    private record Key(String group, String topic) {}

    private final DetachableSession host;
    private final RocketMqSettings settings;
    private final Executor beforeFlush;
    private final Receipts receipts;
    private final Map<Key, Receiver> receivers = new HashMap<>(2);
    /** Null until the session is detached. */
    private @Nullable Future<?> pushGrace;

    public Receivers(DetachableSession host, RocketMqSettings settings, Executor beforeFlush) {
        this.host = host;
        this.settings = settings;
        this.beforeFlush = beforeFlush;
        this.receipts = new Receipts(host);
        host.listen(this);
        host.session().wantPositions();
    }

    /** The broker's clock. */
    public long timeMillis() {
        return host.session().timeMillis();
    }

    /** Joins a group ahead of the first poll. A consumer that has already joined keeps its filter. */
    public void join(String group, String topic, Filter filter, Consumer<Answer> done) {
        Key key = new Key(group, topic);
        if (receivers.containsKey(key)) done.accept(Answer.DONE);
        else subscribe(key, filter, GroupStart.AUTO, done);
    }

    public void receive(ReceiveRequest request, ReceiveReply reply) {
        Key key = new Key(request.group(), request.topic());
        Receiver receiver = receiver(key);
        subscribe(key, request.filter(), request.start(), reply.unlessRefused(() -> receiver.poll(request, reply)));
    }

    private Receiver receiver(Key key) {
        return receivers.computeIfAbsent(
                key,
                absent -> new Receiver(
                        host,
                        beforeFlush,
                        receipts,
                        listener -> new Subscriber(host.session(), key.group, key.topic, settings, listener)));
    }

    private void subscribe(Key key, Filter filter, GroupStart start, Consumer<Answer> done) {
        Receiver receiver = receiver(key);
        Subscriber subscriber = receiver.subscriber();
        subscriber.subscribe(new Subscriber.Terms(filter, Handling.LENT, start), answer -> {
            if (subscriber.isUnused()) receivers.remove(key, receiver);
            done.accept(answer);
        });
    }

    /** Settles a delivery of any client of this user. Answers when that is durable, or with {@link ReceiptRequest#STALE}. */
    public void settle(ReceiptRequest request, Consumer<Answer> done) {
        ReceiveRequest.checkInvisible(request.invisibleMillis(), 0);
        host.submit(request, done);
    }

    /** Like {@link #settle}, with one answer for each handle. */
    public void acknowledge(List<ReceiptHandle> handles, Consumer<List<Answer>> done) {
        if (handles.isEmpty()) done.accept(List.of());
        Map<Integer, Answer> answers = new TreeMap<>();
        for (int i = 0; i < handles.size(); i++) {
            int index = i;
            settle(ReceiptRequest.acknowledge(handles.get(i)), answer -> {
                answers.put(index, answer);
                if (answers.size() == handles.size()) done.accept(List.copyOf(answers.values()));
            });
        }
    }

    /** Closes the consumers whose group and topic match. Their receipt handles stay valid. */
    public void leave(BiPredicate<String, String> matches) {
        Map.copyOf(receivers).forEach((key, receiver) -> {
            if (!matches.test(key.group, key.topic)) return;
            receivers.remove(key);
            receiver.subscriber().closeKeepingDeliveries();
        });
    }

    /** The client shuts down. Only the messages with an invisible duration of their own stay invisible. */
    public void terminate() {
        leave((group, topic) -> true);
        receipts.requeuePushed(false);
    }

    @Override
    public boolean apply(ReceiptRequest request) {
        boolean isApplied = receipts.apply(request);
        if (isApplied && pushGrace != null) restartPushGrace();
        return isApplied;
    }

    @Override
    public boolean holdsDeliveries() {
        return !receipts.isEmpty();
    }

    @Override
    public void detached() {
        leave((group, topic) -> true);
        restartPushGrace();
    }

    private void restartPushGrace() {
        if (pushGrace != null) pushGrace.cancel(false);
        pushGrace = host.schedule(
                () -> {
                    receipts.requeuePushed(true);
                    host.endIfIdle();
                },
                PUSH_GRACE_MILLIS);
    }

    @Override
    public void ended() {
        if (pushGrace != null) pushGrace.cancel(false);
        receivers.values().forEach(Receiver::cancelTimers);
        receipts.clear();
    }
}
