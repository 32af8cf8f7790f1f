package org.larchmq.protocol.rocketmq.remoting;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.GroupMember;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Countdown;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.Heartbeat;
import org.larchmq.protocol.rocketmq.client.Pull;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.emulation.DeliveryEncoder;
import org.larchmq.protocol.rocketmq.emulation.EmulatedConsumers;
import org.larchmq.protocol.rocketmq.emulation.EmulationState;
import org.larchmq.protocol.rocketmq.emulation.Handover;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeSession;
import org.larchmq.routing.GroupTopicNames;

/** Decodes the requests of one user's consumers on a connection, and passes each to its group or to the emulation. */
@NullMarked
final class ConsumerRequests {
    private static final int MAX_GROUPS = 4096;

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final CommandWriter out;
    private final EmulatedConsumers emulated;
    private final Handover handover;
    private final OffsetQueries offsets;
    private final PopRequests pops;
    private final RocketMqSettings settings;
    private final Map<String, GroupConsumer> groups = new HashMap<>(2);
    private Heartbeat heartbeat = Heartbeat.NONE;
    private String language = "";
    private int version;

    ConsumerRequests(
            EdgeConnection connection,
            EdgeSession session,
            RocketMqSettings settings,
            CommandWriter out,
            Executor beforeFlush,
            EmulationState emulation) {
        this.connection = connection;
        this.session = session;
        this.out = out;
        DeliveryEncoder encoder = (topic, message, queueId, token, reconsumeTimes) -> RemotingMessages.encode(
                topic,
                message,
                queueId,
                token,
                reconsumeTimes,
                connection.route().dialled());
        this.emulated =
                new EmulatedConsumers(connection, session, settings, encoder, beforeFlush, emulation, () -> heartbeat);
        this.handover = new Handover(connection, emulated, () -> register(new Countdown(() -> {})));
        this.offsets = new OffsetQueries(session);
        this.pops = new PopRequests(connection, session.caller(), settings, beforeFlush);
        this.settings = settings;
        handover.start();
    }

    /** Handles a consumer's own copy of a failed message that has no position. */
    void sentCopy(SendRequest copy, Response response) {
        String group = GroupTopicNames.ownerOf(copy.topic());
        // confirming it would let the consumer commit past a message that is neither retried nor dead-lettered
        if (!emulated.serves(group, copy.properties().getOrDefault(SystemProperties.ORIGINAL_TOPIC, "")))
            throw ProtocolException.malformed("a failed message must keep its property " + SystemProperties.POSITION);
        String uniqueKey = copy.properties().getOrDefault(SystemProperties.UNIQUE_KEY, "");
        Runnable confirm = () -> response.succeed(Map.of("msgId", "0".repeat(32), "queueId", 0, "queueOffset", 0));
        emulated.retries()
                .sentCopy(
                        group,
                        uniqueKey,
                        copy.properties().get(SystemProperties.TOKEN),
                        copy.isExhausted(),
                        response.unlessRefused(confirm));
    }

    void dispatch(Command request, Response response) {
        if (pops.dispatch(request, response)) return;
        Json fields = request.fields();
        String group = fields.text("consumerGroup");
        String topic = fields.text("topic");
        int queueId = (int) fields.number("queueId", 0);
        switch (request.code()) {
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE ->
                pull(group, topic, Pull.decode(fields), response);
            case RequestCode.QUERY_CONSUMER_OFFSET -> {
                boolean mayDefault = !fields.text("setZeroIfNotFound").equals("false");
                if (emulated.serves(group, topic)) response.succeedWithOffset(emulated.offset(group, topic, queueId));
                else group(group).queryOffset(topic, queueId, mayDefault, response);
            }
            case RequestCode.UPDATE_CONSUMER_OFFSET ->
                commit(group, topic, queueId, fields.number("commitOffset", -1), response);
            case RequestCode.GET_MIN_OFFSET,
                    RequestCode.GET_MAX_OFFSET,
                    RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                    RequestCode.GET_EARLIEST_STORE_TIME -> queryQueue(request, topic, queueId, response);
            case RequestCode.GET_CONSUMER_LIST ->
                listMembers(group, response, ids -> response.succeedWithJson(Map.of("consumerIdList", ids)));
            case RequestCode.QUERY_ASSIGNMENT -> assign(AssignmentRequest.decode(Json.parse(request.body())), response);
            case RequestCode.LOCK_QUEUES -> lock(new LockRequest(Json.parse(request.body())), response);
            case RequestCode.UNLOCK_QUEUES -> {
                LockRequest locks = new LockRequest(Json.parse(request.body()));
                locks.unlock(session, each -> isPrivate(locks.group(), each), response);
            }
            case RequestCode.CHECK_CLIENT_CONFIG -> {
                Heartbeat.filter(Json.parse(request.body()).object("subscriptionData"), "subString")
                        .selector();
                response.succeed();
            }
            case RequestCode.CONSUMER_SEND_MESSAGE_BACK ->
                emulated.retries().sentBack(fields, response.unlessRefused(response::succeed));
            default ->
                throw new ProtocolException(
                        ErrorCode.UNSUPPORTED,
                        "request code " + request.code()
                                + " is not supported; administer and query the broker with the `larchmq` command or its HTTP API");
        }
    }

    private void pull(String group, String topic, Pull pull, Response response) {
        if (!emulated.serves(group, topic)) {
            group(group).pull(topic, pull, response);
            return;
        }
        GroupConsumer known = groups.get(group);
        if (known != null) known.checkMayBroadcast(Topics.checkName(topic), pull);
        emulated.pull(group, topic, pull, response);
    }

    void reset(String group, String topic, BroadcastReset reset) {
        GroupConsumer known = groups.get(group);
        if (known != null) known.reset(topic, reset);
    }

    private GroupConsumer group(String name) {
        GroupConsumer known = groups.get(name);
        if (known != null) return known;
        if (groups.size() == MAX_GROUPS)
            throw new ProtocolException(ErrorCode.LIMIT_REACHED, "a connection uses at most " + MAX_GROUPS + " groups");
        GroupConsumer created = new GroupConsumer(
                connection,
                session,
                out,
                emulated,
                Topics.checkName(name),
                described -> remember(heartbeat.with(name, described)));
        groups.put(name, created);
        return created;
    }

    /** The topics of a group in this connection's last heartbeat. */
    Set<String> topicsOf(String name) {
        Heartbeat.Group group = heartbeat.consumerGroups().get(name);
        return group == null ? Set.of() : group.subscriptions().keySet();
    }

    private void remember(Heartbeat next) {
        connection.memory().reserve(next.sizeBytes());
        connection.memory().release(heartbeat.sizeBytes());
        heartbeat = next;
    }

    /**
     * Subscribes before it answers, so that a consumer gets everything that is sent after it has started. A refusal is reported by
     * the first pull, because failing the heartbeat would affect the client's other groups.
     */
    void heartbeat(Heartbeat next, Command request, Response response) {
        language = request.language();
        version = request.version();
        Heartbeat previous = heartbeat;
        remember(next);
        Countdown subscribed = new Countdown(response::succeed);
        emulated.heartbeat(previous, subscribed);
        for (String name : next.consumerGroups().keySet()) {
            if (!handover.usesPositions() && !previous.consumerGroups().containsKey(name))
                Membership.requestRebalance(out, name);
        }
        if (handover.usesPositions()) register(subscribed);
        subscribed.start(connection);
    }

    private void register(Countdown registered) {
        for (String name : List.copyOf(groups.keySet())) {
            if (!heartbeat.consumerGroups().containsKey(name)) leave(name);
        }
        heartbeat.consumerGroups().forEach((name, group) -> group(name).heartbeat(group, member(group), registered));
    }

    private GroupMember member(Heartbeat.Group group) {
        List<GroupMember.Subscription> subscriptions = new ArrayList<>();
        group.subscriptions().forEach((topic, each) -> {
            Address source = Topics.isQueue(topic) ? Topics.address(topic) : Address.topic(topic);
            Filter filter = each.filter();
            subscriptions.add(new GroupMember.Subscription(
                    source.kind(), source.name(), filter.type().name(), filter.expression(), each.version()));
        });
        return new GroupMember(
                heartbeat.clientId(),
                NetUtil.toSocketAddressString(connection.route().client()),
                language,
                version,
                group.isPush(),
                group.isBroadcasting(),
                group.startRule().name(),
                subscriptions);
    }

    void unregister(String group, Response response) {
        pops.leave((name, topic) -> name.equals(group));
        emulated.unregister(group);
        leave(group);
        remember(heartbeat.with(group, null));
        session.sync(response.unlessRefused(response::succeed));
    }

    private void leave(String name) {
        GroupConsumer group = groups.remove(name);
        if (group != null) group.close();
    }

    void close() {
        emulated.close();
        List.copyOf(groups.keySet()).forEach(this::leave);
    }

    private void commit(String group, String topic, int queueId, long offset, Response response) {
        if (emulated.serves(group, topic)) {
            emulated.commit(group, topic, queueId, offset);
            session.sync(response.unlessRefused(response::succeed));
        } else {
            group(group).commit(topic, queueId, offset, response);
        }
    }

    private void queryQueue(Command request, String topic, int queueId, Response response) {
        if (!handover.usesPositions() || Topics.isQueue(topic)) {
            if (request.code() != RequestCode.GET_MIN_OFFSET) emulated.checkIsBroadcastStart(topic);
            response.succeedWithOffset(0);
            return;
        }
        long start = request.code() == RequestCode.GET_MAX_OFFSET ? broadcastStart(topic, queueId) : -1;
        if (start >= 0) response.succeedWithOffset(start);
        else offsets.answer(request, Topics.checkName(topic), queueId, response);
    }

    /** The request names no group. If several are starting, the earliest start loses nothing for any of them. */
    private long broadcastStart(String topic, int queueId) {
        return groups.values().stream()
                .mapToLong(group -> group.broadcastStart(topic, queueId))
                .filter(offset -> offset >= 0)
                .min()
                .orElse(-1);
    }

    /** A client with only emulated queues is told that it is alone, so that it pulls all of them. */
    private boolean isAlone(String name) {
        if (!handover.usesPositions()) return true;
        Heartbeat.Group group = heartbeat.consumerGroups().get(name);
        return group != null && group.readsOnlyQueues();
    }

    private boolean isPrivate(String group, String topic) {
        return isAlone(group) || emulated.serves(group, topic);
    }

    /** An empty list would make the client drop its queues; after an error it keeps them. */
    private void listMembers(String group, Response response, Consumer<List<String>> then) {
        Consumer<List<String>> answer = clientIds -> {
            emulated.membersListed(group, clientIds.size() > 1 || !clientIds.contains(heartbeat.clientId()));
            then.accept(clientIds);
        };
        if (!isAlone(group)) group(group).membership().listClients(response, answer);
        else if (heartbeat.clientId().isEmpty()) throw Failures.notRegistered();
        else answer.accept(List.of(heartbeat.clientId()));
    }

    private void assign(AssignmentRequest request, Response response) {
        String brokerName = settings.brokerName();
        if (request.isForPopRetries()) {
            response.succeedWithJson(request.pullResponse(brokerName, List.of()));
        } else if (!request.isBroadcasting() && PopRequests.isPopMode(session, request.topic(), request.group())) {
            response.succeedWithJson(request.popResponse(brokerName));
        } else {
            pops.leave((group, topic) -> group.equals(request.group()) && topic.equals(request.topic()));
            NameServer names = NameServer.of(settings, connection.route().dialled());
            Consumer<List<String>> divide = clientIds -> names.findQueues(
                    request.topic(),
                    connection,
                    response,
                    queues -> response.succeedWithJson(
                            request.pullResponse(brokerName, request.share(queues.read(), clientIds))));
            if (request.isBroadcasting()) divide.accept(List.of(request.clientId()));
            else listMembers(request.group(), response, divide);
        }
    }

    private void lock(LockRequest request, Response response) {
        emulated.locked(request.clientId(), request.group(), request.topics());
        if (handover.usesPositions()) group(request.group()).membership().markOrderly();
        request.lock(session, topic -> isPrivate(request.group(), topic), response);
    }
}
