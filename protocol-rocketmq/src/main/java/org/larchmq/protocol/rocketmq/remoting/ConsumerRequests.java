package org.larchmq.protocol.rocketmq.remoting;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Countdown;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeSession;

/**
 * The requests of consumers. Each client is told that it is alone in its group, so it pulls every queue and never rebalances; the
 * broker divides the messages instead.
 */
@NullMarked
final class ConsumerRequests {
    private static final int MAX_TOPICS = 4096;

    private record Key(String group, String topic) {}

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final RocketMqSettings settings;
    private final CommandWriter out;
    private final Executor beforeFlush;
    private final OrderlyClients orderly;
    private final Retries retries;
    private final Map<Key, TopicConsumer> consumers = new HashMap<>(4);
    /** Groups that have left since the last heartbeat. A pull that was still in flight must not take messages. */
    private final Set<String> departed = new HashSet<>(0);

    private Heartbeat heartbeat = Heartbeat.NONE;
    private boolean hasListedMembers;

    ConsumerRequests(
            EdgeConnection connection,
            EdgeSession session,
            RocketMqSettings settings,
            CommandWriter out,
            Executor beforeFlush,
            OrderlyClients orderly) {
        this.orderly = orderly;
        this.connection = connection;
        this.session = session;
        this.settings = settings;
        this.out = out;
        this.beforeFlush = beforeFlush;
        this.retries = new Retries(session);
    }

    Retries retries() {
        return retries;
    }

    void dispatch(Command request, Response response) {
        Json fields = request.fields();
        var key = new Key(fields.text("consumerGroup"), fields.text("topic"));
        switch (request.code()) {
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE -> pull(key, Pull.decode(fields), response);
            case RequestCode.QUERY_CONSUMER_OFFSET -> queryOffset(key, (int) fields.number("queueId", 0), response);
            case RequestCode.UPDATE_CONSUMER_OFFSET -> commit(key, fields, response);
            case RequestCode.CONSUMER_SEND_MESSAGE_BACK -> retries.sentBack(fields, response);
            case RequestCode.GET_CONSUMER_LIST -> listMembers(response);
            case RequestCode.LOCK_QUEUES -> lock(Json.parse(request.body()), response);
            case RequestCode.CHECK_CLIENT_CONFIG -> {
                Heartbeat.filter(Json.parse(request.body()).object("subscriptionData"), "subString")
                        .selector();
                response.succeed();
            }
            case RequestCode.GET_MIN_OFFSET -> response.succeed(Map.of("offset", 0));
            case RequestCode.GET_MAX_OFFSET, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP ->
                broadcastStart(key.topic, response);
            // The broker's leases keep the order, and a group is created by its first consumer.
            case RequestCode.UNLOCK_QUEUES, RequestCode.CREATE_SUBSCRIPTION_GROUP -> response.succeed();
            default ->
                throw new ProtocolException(
                        ErrorCode.UNSUPPORTED,
                        "request code " + request.code()
                                + " is not supported; administer and query the broker with the `larchmq` command or its HTTP API");
        }
    }

    private TopicConsumer consumer(Key key) {
        TopicConsumer known = consumers.get(key);
        if (known != null) return known;
        if (consumers.size() == MAX_TOPICS)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "a connection consumes at most " + MAX_TOPICS + " topics, counted once for each group");
        TopicConsumer created =
                new TopicConsumer(connection, session, settings, beforeFlush, retries, key.group, key.topic);
        consumers.put(key, created);
        return created;
    }

    /** Subscribes before it answers, so that a consumer gets everything that is sent after it has started. */
    void heartbeat(Heartbeat next, Response response) {
        connection.memory().reserve(next.sizeBytes());
        connection.memory().release(heartbeat.sizeBytes());
        Heartbeat previous = heartbeat;
        heartbeat = next;
        departed.clear();
        closeIf(key -> isDropped(key, previous));
        Countdown subscribed = new Countdown(response::succeed);
        next.consumerGroups().forEach((name, group) -> {
            // A refusal is reported by the first pull; failing the heartbeat would affect the client's other groups.
            if (group.isPush())
                group.filters()
                        .forEach((topic, filter) -> consumer(new Key(name, topic))
                                .subscribe(filter, group.start(), false, subscribed.expect()));
            if (!previous.consumerGroups().containsKey(name))
                out.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, Map.of("consumerGroup", name), List.of());
        });
        subscribed.start(connection);
    }

    /** Pull consumers do not list the topics whose queues they have assigned themselves. */
    private boolean isDropped(Key key, Heartbeat previous) {
        Heartbeat.Group group = heartbeat.consumerGroups().get(key.group);
        if (group == null) return true;
        if (group.filters().containsKey(key.topic)) return false;
        return group.isPush()
                || previous.consumerGroups()
                        .getOrDefault(key.group, group)
                        .filters()
                        .containsKey(key.topic);
    }

    void unregister(String group, Response response) {
        if (heartbeat.consumerGroups().containsKey(group)) departed.add(group);
        orderly.remove(heartbeat.clientId(), group);
        closeIf(key -> key.group.equals(group));
        session.sync(response.unlessRefused(response::succeed));
    }

    private void closeIf(Predicate<Key> condition) {
        for (Key key : consumers.keySet().stream().filter(condition).toList())
            requireNonNull(consumers.remove(key)).close();
    }

    void close() {
        closeIf(key -> true);
    }

    /** A push consumer lists its group's members, locks the queue if it is orderly, and then asks this. */
    private void queryOffset(Key key, int queueId, Response response) {
        departed.remove(key.group);
        TopicConsumer consumer = consumer(key);
        if (orderly.contains(heartbeat.clientId(), key.group)) consumer.markOrderly();
        else if (!hasListedMembers) consumer.assumeOrderly();
        response.succeed(Map.of("offset", consumer.startOffset(queueId)));
    }

    private void pull(Key key, Pull pull, Response response) {
        if (departed.contains(key.group) && !pull.isManual()) throw notRegistered();
        TopicConsumer consumer = consumer(key);
        if (pull.offset() >= TopicConsumer.ORDERLY_OFFSETS) consumer.markOrderly();
        Consumer<Answer> subscribed = response.unlessRefused(() -> consumer.pull(pull, response));
        Heartbeat.Group group = heartbeat.consumerGroups().get(key.group);
        if (group == null) {
            resume(key, consumer, pull, subscribed);
            return;
        }
        Filter filter =
                group.isPush() || pull.filter() == null ? group.filters().get(key.topic) : pull.filter();
        if (filter == null) throw notRegistered();
        consumer.subscribe(filter, group.start(), !group.isPush(), subscribed);
    }

    /** After a reconnect, pulls come up to 30 s before the heartbeat. An existing group has its filter in the broker. */
    private void resume(Key key, TopicConsumer consumer, Pull pull, Consumer<Answer> done) {
        Filter stated = pull.filter();
        if (stated != null && (pull.isManual() || consumer.isClustering())) {
            consumer.subscribe(stated, GroupStart.AUTO, true, done);
        } else if (consumer.isSubscribed()) {
            done.accept(Answer.DONE);
        } else {
            String name = Topics.subscription(key.group, key.topic);
            session.request((broker, id) -> broker.findSubscription(id, name, true), answer -> {
                if (consumer.isSubscribed()) done.accept(Answer.DONE);
                else if (answer instanceof Answer.SubscriptionFound found
                        && !heartbeat.consumerGroups().containsKey(key.group))
                    consumer.subscribe(
                            stated != null
                                    ? stated
                                    : new Filter(
                                            Filter.Type.SELECTOR, found.source().selector()),
                            GroupStart.AUTO,
                            pull.isLite(),
                            done);
                else done.accept(Failures.refusal(notRegistered()));
            });
        }
    }

    private static ProtocolException notRegistered() {
        return new ProtocolException(
                ErrorCode.CONSUMER_UNKNOWN,
                "the consumer is not registered on this connection until its next heartbeat");
    }

    private void commit(Key key, Json fields, Response response) {
        TopicConsumer consumer = consumers.get(key);
        if (consumer != null) consumer.commit((int) fields.number("queueId", 0), fields.number("commitOffset", -1));
        session.sync(response.unlessRefused(response::succeed));
    }

    /** An empty list would make the client drop its queues; after an error it keeps them. */
    private void listMembers(Response response) {
        if (heartbeat.clientId().isEmpty()) throw notRegistered();
        hasListedMembers = true;
        response.succeedWithJson(Map.of("consumerIdList", List.of(heartbeat.clientId())));
    }

    /** Only orderly consumers lock. Their queues are private, so every lock is granted. */
    private void lock(Json request, Response response) {
        orderly.add(Names.checkClientId(request.text("clientId")), Topics.checkName(request.text("consumerGroup")));
        List<Map<String, ?>> granted = new ArrayList<>();
        for (Json queue : request.objects("mqSet")) {
            consumer(new Key(request.text("consumerGroup"), queue.text("topic")))
                    .markOrderly();
            granted.add(Map.of(
                    "topic",
                    queue.text("topic"),
                    "brokerName",
                    queue.text("brokerName"),
                    "queueId",
                    queue.number("queueId", 0)));
        }
        response.succeedWithJson(Map.of("lockOKMQSet", granted));
    }

    /** A broadcasting consumer asks where to start, and any number will do. For other callers it would be a wrong answer. */
    private void broadcastStart(String topic, Response response) {
        if (heartbeat.consumerGroups().values().stream()
                .noneMatch(group ->
                        group.start() == GroupStart.NONE && group.filters().containsKey(topic))) {
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED,
                    "offsets number one consumer's deliveries, and are not positions in the topic; replay with `larchmq seek`");
        }
        response.succeed(Map.of("offset", 0));
    }
}
