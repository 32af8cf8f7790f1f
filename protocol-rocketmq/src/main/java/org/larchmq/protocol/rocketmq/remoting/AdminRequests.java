package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.admin.AdminSession;
import org.larchmq.protocol.rocketmq.admin.BrokerStatistics;
import org.larchmq.protocol.rocketmq.admin.GroupAdmin;
import org.larchmq.protocol.rocketmq.admin.MessageQueries;
import org.larchmq.protocol.rocketmq.admin.OffsetAdmin;
import org.larchmq.protocol.rocketmq.admin.TopicAdmin;
import org.larchmq.protocol.rocketmq.admin.TopicCatalog;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Heartbeat;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeSession;
import org.larchmq.routing.GroupTopicNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one user's administrative requests on worker threads, audits them, and responds on the event loop. */
@NullMarked
final class AdminRequests {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRequests.class);
    private static final int MAX_PENDING = 64;
    private static final int MAX_REQUEST_BYTES = 16 << 10;

    /** Clients drop a frame above 16 MiB. */
    private static final int MAX_JSON_BYTES = 15 << 20;

    private final EdgeConnection connection;
    private final CommandWriter out;
    private final AdminServices services;
    private final AdminSession session;
    private final TopicCatalog catalog;
    private final TopicAdmin topics;
    private final GroupAdmin groups;
    private final OffsetAdmin offsets;
    private final MessageQueries messages;
    private final BrokerStatistics statistics;
    private int pending;

    /** @param remark also the detail of the audit record */
    private record Result(int code, String remark, Map<String, ?> fields, List<ByteBuffer> body) {
        static Result of(int code, String remark) {
            return new Result(code, remark, Map.of(), List.of());
        }

        static Result done(String remark) {
            return of(ResponseCode.SUCCESS, remark);
        }

        static Result bytes(String remark, byte[] body) {
            return new Result(ResponseCode.SUCCESS, remark, Map.of(), List.of(ByteBuffer.wrap(body)));
        }
    }

    AdminRequests(
            EdgeConnection connection,
            EdgeSession edgeSession,
            Caller caller,
            RocketMqSettings settings,
            CommandWriter out,
            AdminServices services) {
        String brokerName = settings.brokerName();
        this.connection = connection;
        this.out = out;
        this.services = services;
        this.session = new AdminSession(connection, edgeSession, caller, services::administration);
        this.catalog = new TopicCatalog(session);
        this.topics = new TopicAdmin(session, catalog, brokerName);
        this.groups = new GroupAdmin(session, catalog);
        this.offsets = new OffsetAdmin(
                session,
                catalog,
                brokerName,
                (members, targets) -> BroadcastReset.run(services.clients(), members, targets));
        this.statistics = new BrokerStatistics(session, brokerName);
        this.messages = new MessageQueries(
                session,
                (topic, queue, message) -> RemotingMessages.encode(
                        topic, queue, message, connection.route().dialled()));
    }

    void heartbeat(Command request, Heartbeat heartbeat, ConsumerRequests consumers) {
        services.clients().heartbeat(this, connection, out, consumers, request, heartbeat);
    }

    void checkQueueOptions(Json fields) {
        topics.checkQueueOptions(fields);
    }

    void unregister(Json fields) {
        services.clients().unregister(this, fields);
    }

    void close() {
        services.clients().remove(this);
        session.close();
    }

    /** Returns false if the request is not an administrative one. */
    boolean dispatch(Command request, Response response) {
        AdminCode code = AdminCode.of(request.code());
        if (code == null) return false;
        if (request.body().array().length > MAX_REQUEST_BYTES) // the array is the whole frame
        throw ProtocolException.malformed("an administrative request has at most " + MAX_REQUEST_BYTES + " bytes");
        boolean hasBody = code == AdminCode.GROUP_UPDATE || code == AdminCode.GROUP_MODE;
        Json fields = hasBody ? Json.parse(request.body()) : request.fields();
        Runnable work = () -> {
            Result result = runAudited(code, fields);
            connection.execute(() -> connection.run(() -> {
                pending--;
                response.send(result.code, result.remark, result.fields, result.body);
            }));
        };
        if (pending == MAX_PENDING || !services.tryExecute(work))
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED, "too many administrative requests are waiting; try again");
        pending++;
        return true;
    }

    private Result runAudited(AdminCode code, Json fields) {
        String target = Stream.of("groupName", "group", "consumerGroup", "topic")
                .map(fields::text)
                .filter(Topics::isValidName)
                .collect(Collectors.joining("@"));
        ProtocolException refusal;
        try {
            Result result = run(code, fields);
            if (code.isAudited()) session.audit(code.action(), target, AuditEvent.Result.OK, result.remark);
            return result;
        } catch (ProtocolException e) {
            refusal = e;
        } catch (RuntimeException e) {
            LOG.error("LMQ260 The RocketMQ administrative request {} failed", code.action(), e);
            refusal = new ProtocolException(ErrorCode.INTERNAL, "internal broker error; see LMQ260 in its log");
        }
        String text = Failures.text(Failures.refusal(refusal));
        if (refusal.code() == ErrorCode.AUTHORIZATION)
            session.audit(code.action(), target, AuditEvent.Result.REFUSED, text);
        else if (code.isAudited())
            session.audit(
                    code.action(),
                    target,
                    AuditEvent.Result.FAILED,
                    refusal.code().text());
        if (code == AdminCode.MESSAGE_QUERY)
            session.logRefusal("a query failed; its client reports no message", refusal);
        return Result.of(ResponseCode.of(refusal.code()), text);
    }

    private Result run(AdminCode code, Json fields) {
        String topic = fields.text("topic");
        return switch (code) {
            case TOPIC_LIST -> json(Map.of("topicList", catalog.topics()));
            case CLUSTER_TOPICS -> topicsOfCluster(fields.text("cluster"));
            case SYSTEM_TOPICS, BROKER_SYSTEM_TOPICS -> json(Map.of("topicList", List.of()));
            case TOPIC_STATISTICS -> json(topics.statistics(topic));
            case TOPIC_CONFIGURATION -> json(topics.configuration(topic));
            case TOPIC_CONFIGURATIONS -> json(topics.configurations());
            case TOPIC_GROUPS -> json(Map.of("groupList", catalog.groupsOf(topic)));
            case TOPIC_UPDATE -> Result.done(topics.update(fields));
            case TOPIC_DELETE -> Result.done(topics.delete(topic));
            case ROUTE_DELETE -> {
                topics.requireDeleted(topic);
                yield Result.done("");
            }
            // part of deleting a topic in version 5; no key can be stored
            case KEY_VALUE_DELETE -> Result.done("the key does not exist");
            case GROUP_CONFIGURATION -> groupConfiguration(fields.text("group"));
            case GROUP_CONFIGURATIONS -> json(groups.configurations());
            case GROUP_TOPICS -> json(Map.of("topicList", catalog.topicsOf(fields.text("group"))));
            case GROUP_CONNECTIONS ->
                groups.connections(fields.text("consumerGroup"))
                        .map(AdminRequests::json)
                        .orElse(Result.of(ResponseCode.CONSUMER_NOT_ONLINE, "the group has no remoting consumer"));
            case GROUP_PROGRESS -> json(offsets.progress(fields));
            case GROUP_UPDATE -> Result.done(groups.declare(fields));
            case GROUP_DELETE -> deleteGroup(fields);
            case GROUP_MODE -> Result.done(services.modes().set(session, fields));
            case GROUP_RESET -> reset(fields);
            case CONSUMER_STATUS -> consumerStatus(fields);
            case PRODUCER_CONNECTIONS -> producerConnections(fields.text("producerGroup"));
            case PRODUCER_LIST -> json(Map.of("data", producers()));
            case MESSAGE_QUERY -> found(messages.byKey(fields));
            case MESSAGE_VIEW -> view(topic, fields.number("offset", 0));
            case BROKER_PROGRESS -> json(offsets.progressOfAll(Boolean.parseBoolean(fields.text("isOrder"))));
            case BROKER_CONFIGURATION ->
                Result.bytes("", statistics.configuration().getBytes(UTF_8));
            case BROKER_STATUS -> json(statistics.runtime(Command.VERSION));
            case BROKER_STATISTIC -> json(statistics.windows(fields.text("statsName"), fields.text("statsKey")));
        };
    }

    private static Result json(Object body) {
        byte[] bytes = Json.encode(body);
        if (bytes.length <= MAX_JSON_BYTES) return Result.bytes("", bytes);
        throw new ProtocolException(
                ErrorCode.UNSUPPORTED, "the response is too large for one frame; use `larchmq`, which pages lists");
    }

    private Result topicsOfCluster(String cluster) {
        return json(Map.of("topicList", cluster.equals(RocketMqSettings.CLUSTER_NAME) ? catalog.topics() : List.of()));
    }

    private Result groupConfiguration(String group) {
        return catalog.isVisible(group)
                ? json(groups.configuration(group))
                : Result.of(ResponseCode.GROUP_NOT_EXIST, "the group '" + group + "' does not exist");
    }

    /** The flag was renamed in RocketMQ 5. */
    private Result deleteGroup(Json fields) {
        boolean removesOffsets =
                Boolean.parseBoolean(fields.text("cleanOffset")) || Boolean.parseBoolean(fields.text("removeOffset"));
        return Result.done(groups.delete(fields.text("groupName"), removesOffsets));
    }

    private Result reset(Json fields) {
        String to = fields.number("offset", -1) < 0
                ? "to the timestamp " + fields.number("timestamp", 0)
                : "to the offset " + fields.number("offset", 0) + " of queue " + fields.number("queueId", -1);
        return Result.bytes(to, Json.encode(offsets.reset(fields)));
    }

    /** Asks the consumer itself. Its report has its configuration and all its topics, so no single topic's permission covers it. */
    private Result consumerStatus(Json fields) {
        session.requireViewer();
        String group = fields.text("consumerGroup");
        ConnectedClients.Client client = services.clients()
                .findConsumer(group, fields.text("clientId"))
                .orElseThrow(() -> unreachable(group, fields.text("clientId")));
        boolean withStacks = Boolean.parseBoolean(fields.text("jstackEnable"));
        Map<String, ?> question = Map.of("consumerGroup", group, "clientId", client.id(), "jstackEnable", withStacks);
        Optional<Command> answer = session.await(
                client.connection(),
                done -> client.out()
                        .call(
                                AdminCode.CONSUMER_STATUS.number(),
                                question,
                                reply -> done.accept(Optional.ofNullable(reply))));
        return answer.filter(reply -> reply.code() == ResponseCode.SUCCESS)
                .map(reply -> new Result(ResponseCode.SUCCESS, "", Map.of(), List.of(reply.body())))
                .orElse(Result.of(ResponseCode.SYSTEM_ERROR, "the consumer did not report its status; try again"));
    }

    private Map<String, List<Object>> producers() {
        session.requireViewer();
        if (session.hasOtherShards())
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED,
                    "the list would lack the producers that dial other shards; use `larchmq connection list`");
        return services.clients().producersByGroup();
    }

    private Result producerConnections(String group) {
        List<Object> connections = producers().get(group);
        if (connections == null)
            throw new ProtocolException(ErrorCode.ILLEGAL_STATE, "the producer group is not connected");
        return json(Map.of("connectionSet", connections));
    }

    private ProtocolException unreachable(String group, String clientId) {
        boolean isMember =
                session.members(group).stream().anyMatch(each -> each.clientId().equals(clientId));
        return new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                isMember
                        ? "the consumer dials another shard; give the tool the name server address that the consumer uses"
                        : "the consumer is not connected; `mqadmin consumerConnection` lists those that are");
    }

    /** The offset message id of a message holds its position, but not its topic. */
    private Result view(String topic, long commitLogOffset) {
        PackedPosition position = PackedPosition.unpack(commitLogOffset);
        if (position == null || topic.isEmpty() || position.isRetry() != GroupTopicNames.isRetry(topic))
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED, "this offset message id names no position; use queryMsgByUniqueKey");
        List<ByteBuffer> found = messages.at(topic, position.queue(), position.offsetIn(topic));
        // an application may have stored an ID from release 0.5
        return found(found.isEmpty() ? messages.at(topic, position.queue(), position.offset()) : found);
    }

    /** A search covers the whole log, so its index is never behind. */
    private static Result found(List<ByteBuffer> found) {
        return new Result(
                found.isEmpty() ? ResponseCode.QUERY_NOT_FOUND : ResponseCode.SUCCESS,
                found.size() + " messages were found",
                Map.of("indexLastUpdateTimestamp", System.currentTimeMillis(), "indexLastUpdatePhyoffset", -1),
                found);
    }
}
