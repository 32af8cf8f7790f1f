package org.larchmq.protocol.rocketmq.emulation;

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
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.GroupRequest;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Countdown;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.Heartbeat;
import org.larchmq.protocol.rocketmq.client.Pull;
import org.larchmq.protocol.rocketmq.client.PullReply;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.session.EdgeSession;

/** One session's consumers with emulated queues. The broker, not the clients, divides the messages within their groups. */
@NullMarked
public final class EmulatedConsumers {
    private static final int MAX_TOPICS = 4096;

    private record Key(String group, String topic) {}

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final RocketMqSettings settings;
    private final DeliveryEncoder encoder;
    private final Executor beforeFlush;
    private final OrderlyClients orderly;
    private final Supplier<Heartbeat> heartbeat;
    private final Retries retries;
    private final Map<Key, TopicConsumer> consumers = new HashMap<>(4);
    /** Groups that have left since the last heartbeat. A pull that was still in flight must not take messages. */
    private final Set<String> departed = new HashSet<>(0);
    /** The locks that protect uncommitted deliveries during a {@link Handover}. */
    private final List<GroupRequest.Lock> handoverLocks = new ArrayList<>(0);

    private boolean servesAllTopics = true;
    private boolean hasListedMembers;

    /** @param heartbeat what the client has last said about itself */
    public EmulatedConsumers(
            EdgeConnection connection,
            EdgeSession session,
            RocketMqSettings settings,
            DeliveryEncoder encoder,
            Executor beforeFlush,
            EmulationState shared,
            Supplier<Heartbeat> heartbeat) {
        this.connection = connection;
        this.session = session;
        this.settings = settings;
        this.encoder = encoder;
        this.beforeFlush = beforeFlush;
        this.orderly = shared.orderly;
        this.heartbeat = heartbeat;
        this.retries = new Retries(session, shared.uncommitted);
    }

    public Retries retries() {
        return retries;
    }

    /** Whether a group's requests about a topic belong here. */
    public boolean serves(String group, String topic) {
        return servesAllTopics
                || Topics.isQueue(topic)
                || (!consumers.isEmpty() && consumers.containsKey(new Key(group, topic)));
    }

    /** Serves a broadcasting consumer from now on. It gets the high offsets, so that its offset file never names a position. */
    public void takeOver(String group, String topic, int queueCount) {
        TopicConsumer consumer = consumer(new Key(group, topic));
        consumer.markOrderly();
        consumer.setQueueCount(queueCount);
    }

    private Heartbeat.@Nullable Group described(String group) {
        return heartbeat.get().consumerGroups().get(group);
    }

    private static GroupStart start(Heartbeat.Group group) {
        if (group.isBroadcasting()) return GroupStart.NONE;
        return group.startsAtEnd() ? GroupStart.AUTO : GroupStart.EARLIEST;
    }

    private TopicConsumer consumer(Key key) {
        TopicConsumer known = consumers.get(key);
        if (known != null) return known;
        if (consumers.size() == MAX_TOPICS)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "a connection consumes at most " + MAX_TOPICS + " topics, counted once for each group");
        TopicConsumer created =
                new TopicConsumer(connection, session, settings, beforeFlush, encoder, retries, key.group, key.topic);
        consumers.put(key, created);
        return created;
    }

    /** Follows the subscriptions in a new heartbeat. */
    public void heartbeat(Heartbeat previous, Countdown subscribed) {
        departed.clear();
        closeIf(key -> isDropped(key, previous));
        heartbeat.get().consumerGroups().forEach((name, group) -> {
            for (String topic : group.subscriptions().keySet()) subscribe(name, topic, subscribed.expect());
        });
    }

    /** Subscribes a push consumer, if it is served here. */
    public void subscribe(String name, String topic, Consumer<Answer> done) {
        Heartbeat.Group group = described(name);
        Filter filter = group == null ? null : group.filterOf(topic);
        if (group == null || filter == null || !group.isPush() || !serves(name, topic)) done.accept(Answer.DONE);
        else consumer(new Key(name, topic)).subscribe(filter, start(group), false, done);
    }

    /** Pull consumers do not list the topics whose queues they have assigned themselves. */
    private boolean isDropped(Key key, Heartbeat previous) {
        Heartbeat.Group group = described(key.group);
        if (group == null) return true;
        if (group.filterOf(key.topic) != null) return false;
        return group.isPush()
                || previous.consumerGroups().getOrDefault(key.group, group).filterOf(key.topic) != null;
    }

    public void unregister(String group) {
        if (described(group) != null) departed.add(group);
        orderly.remove(heartbeat.get().clientId(), group);
        closeIf(key -> key.group.equals(group));
    }

    private void closeIf(Predicate<Key> condition) {
        for (Key key : consumers.keySet().stream().filter(condition).toList())
            requireNonNull(consumers.remove(key)).close();
    }

    public void close() {
        closeIf(key -> true);
    }

    /** A push consumer lists its group's members, locks the queue if it is orderly, and then asks this. */
    public long offset(String group, String topic, int queueId) {
        var key = new Key(group, topic);
        departed.remove(key.group);
        TopicConsumer consumer = consumer(key);
        if (orderly.contains(heartbeat.get().clientId(), key.group)) consumer.markOrderly();
        else if (!hasListedMembers) consumer.assumeOrderly();
        return consumer.startOffset(queueId);
    }

    public void pull(String name, String topic, Pull pull, PullReply response) {
        var key = new Key(name, topic);
        if (departed.contains(key.group) && !pull.isManual()) throw Failures.notRegistered();
        TopicConsumer consumer = consumer(key);
        if (pull.offset() >= TopicConsumer.ORDERLY_OFFSETS) consumer.markOrderly();
        Consumer<Answer> subscribed = response.unlessRefused(() -> consumer.pull(pull, response));
        Heartbeat.Group group = described(name);
        if (group == null) {
            resume(key, consumer, pull, subscribed);
            return;
        }
        Filter filter = group.isPush() || pull.filter() == null ? group.filterOf(key.topic) : pull.filter();
        if (filter == null) throw Failures.notRegistered();
        consumer.subscribe(filter, start(group), !group.isPush(), subscribed);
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
                else if (answer instanceof Answer.SubscriptionFound found && described(key.group) == null)
                    consumer.subscribe(
                            stated != null
                                    ? stated
                                    : new Filter(
                                            Filter.Type.SELECTOR, found.source().selector()),
                            GroupStart.AUTO,
                            pull.isLite(),
                            done);
                else done.accept(Failures.refusal(Failures.notRegistered()));
            });
        }
    }

    public void commit(String group, String topic, int queueId, long offset) {
        TopicConsumer consumer = consumers.get(new Key(group, topic));
        if (consumer != null) consumer.commit(queueId, offset);
    }

    /** @param isDivided whether the client was told of other members, and so pulls only some queues */
    public void membersListed(String name, boolean isDivided) {
        hasListedMembers = true;
        Heartbeat.Group group = described(name);
        if (!isDivided || group == null) return;
        for (String topic : group.subscriptions().keySet()) {
            if (Topics.isQueue(topic)) consumer(new Key(name, topic)).markDivided();
        }
    }

    /** Only orderly consumers lock. The broker's leases keep their order, so they need no real lock. */
    public void locked(String clientId, String group, Set<String> topics) {
        orderly.add(clientId, group);
        for (String topic : topics) {
            if (serves(group, topic)) consumer(new Key(group, topic)).markOrderly();
        }
    }

    /** A broadcasting consumer asks where to start, and any number will do. For other callers it would be a wrong answer. */
    public void checkIsBroadcastStart(String topic) {
        if (heartbeat.get().consumerGroups().values().stream()
                .anyMatch(group -> group.isBroadcasting() && group.filterOf(topic) != null)) return;
        throw new ProtocolException(
                ErrorCode.UNSUPPORTED,
                Topics.isQueue(topic)
                        ? "the messages of a queue have no positions; replay them with `larchmq seek`"
                        : "positions need feature level 3; upgrade all brokers, then run `larchmq cluster upgrade`");
    }

    /** A broadcasting consumer has no group that would keep its place, so it stays until its connection ends. */
    private boolean isHandedOver(Key key) {
        return !Topics.isQueue(key.topic) && !consumer(key).isBroadcasting();
    }

    void startHandover() {
        String clientId = heartbeat.get().clientId();
        consumers.forEach((key, consumer) -> {
            if (!isHandedOver(key)) return;
            consumer.stopDelivering();
            if (!consumer.isOrderly()) return;
            // before the first heartbeat, the lock needs a name that no other connection has
            String holder = clientId.isEmpty() ? connection.toString() : clientId;
            handoverLocks.add(new GroupRequest.Lock(key.group, holder, key.topic, consumer.uncommittedQueues()));
        });
        handoverLocks.forEach(this::tellRegistry);
    }

    boolean isDrained() {
        return consumers.keySet().stream()
                .filter(this::isHandedOver)
                .allMatch(key -> consumer(key).uncommittedQueues().isEmpty());
    }

    /** A queue that the client still works on stays locked, until the client unlocks it or the lock expires. */
    void finishHandover() {
        for (GroupRequest.Lock lock : handoverLocks) {
            List<Integer> drained = new ArrayList<>(lock.queues());
            TopicConsumer consumer = consumers.get(new Key(lock.group(), lock.topic()));
            if (consumer != null) drained.removeAll(consumer.uncommittedQueues());
            tellRegistry(new GroupRequest.Unlock(lock.group(), lock.clientId(), lock.topic(), drained));
        }
        handoverLocks.clear();
        closeIf(this::isHandedOver);
        servesAllTopics = false;
    }

    /** Without its lock, a queue's next consumer only repeats messages. */
    private void tellRegistry(GroupRequest request) {
        session.request((broker, id) -> broker.groups(id, request), answer -> {});
    }
}
