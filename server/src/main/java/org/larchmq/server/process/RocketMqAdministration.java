package org.larchmq.server.process;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.BrokerStatus;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.rocketmq.admin.BrokerAdministration;
import org.larchmq.protocol.rocketmq.remoting.RemotingProtocol;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.operation.Gateway;
import org.larchmq.server.operation.Operations;
import org.larchmq.server.operation.Services;
import org.larchmq.server.operation.ShardFields;

/**
 * Serves RocketMQ's tools with the operations of the HTTP API. The protocol has checked the user's messaging permissions, for
 * which those operations would demand a role, so they run as the owner, and their audit records name the user in {@code via}.
 */
@NullMarked
final class RocketMqAdministration implements BrokerAdministration {
    private static final String TOPIC = "topic://";
    private static final int PAGE_ROWS = 500;
    private static final Duration MAX_LISTING_TIME = Duration.ofSeconds(20);

    /** Applications choose queue counts, and must not use up the settings that operators need. */
    private static final int MAX_SETTINGS = DestinationRules.MAX_RUN_TIME_VALUES * 9 / 10;

    private final Node node;
    private final Gateway gateway;
    private final Caller caller;

    private RocketMqAdministration(Services services, Caller user) {
        this.node = services.node();
        this.gateway = new Gateway(services);
        this.caller = new Caller(Caller.OWNER, user.address(), user.via() + " for " + user.who(), false);
    }

    static void attach(ProtocolPort port, Supplier<Services> services) {
        if (port.protocol() instanceof RemotingProtocol remoting)
            remoting.administerWith(user -> new RocketMqAdministration(services.get(), user));
    }

    @Override
    public List<String> topics() {
        return rows("destination list", Map.of("kind", "topic"))
                .filter(row -> !flag(row, "temporary"))
                .map(row -> text(row, "destination").substring(TOPIC.length()))
                .toList();
    }

    @Override
    public boolean exists(String topic) {
        try {
            call("destination show", Map.of("destination", TOPIC + topic));
            return true;
        } catch (ProtocolException e) {
            if (e.code() != ErrorCode.INVALID_DESTINATION) throw e;
            return false;
        }
    }

    @Override
    public List<TopicSubscription> subscriptionsOf(String topic) {
        return subscriptions("destination", TOPIC + topic);
    }

    @Override
    public List<TopicSubscription> searchSubscriptions(String text) {
        return subscriptions("search", text);
    }

    private List<TopicSubscription> subscriptions(String filter, String value) {
        return rows("subscription list", Map.of(filter, value, "sort", "topic"))
                .map(row -> new TopicSubscription(
                        text(row, "destination").substring(TOPIC.length()),
                        flag(row, "durable") && text(row, "client").isEmpty() ? text(row, "name") : "",
                        number(row, "lag").longValue(),
                        number(row, "consumedPerSecond").doubleValue()))
                .toList();
    }

    @Override
    public List<Match> find(String topic, String key, Predicate<Match> wanted, int limit) {
        return rows("message find", Map.of("destination", TOPIC + topic, "key", key))
                .filter(row -> row.containsKey("queueOffset"))
                .map(row -> new Match(
                        number(row, "queueId").intValue(),
                        number(row, "queueOffset").longValue(),
                        millis(row, "time")))
                .filter(wanted)
                .distinct()
                .limit(limit)
                .toList();
    }

    @Override
    public String setting(String topic, String name) {
        return rows("destination settings", Map.of("destination", TOPIC + topic))
                .filter(row -> text(row, "name").equals(name))
                .map(row -> text(row, "value"))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public boolean isOverridden(String topic, String name) {
        return rows("destination settings", Map.of("destination", TOPIC + topic))
                .filter(row -> text(row, "name").equals(name))
                .anyMatch(row -> text(row, "origin").matches("(rule|run time) .*"));
    }

    @Override
    public Set<String> topicsWithSetting(String name) {
        return runTimeSettings().stream()
                .filter(each -> each.name().equals(name) && each.origin().startsWith(TOPIC))
                .map(each -> each.origin().substring(TOPIC.length()))
                .collect(Collectors.toSet());
    }

    /** Every shard has a copy of them. */
    private List<SettingView> runTimeSettings() {
        return attempt(() -> node.read(Administrator::runTimeSettings));
    }

    @Override
    public void set(String topic, String name, String value) {
        if (runTimeSettings().size() >= MAX_SETTINGS && !topicsWithSetting(name).contains(topic)) {
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "there are " + MAX_SETTINGS + " run-time destination settings, and the rest are reserved for"
                            + " operators; combine them with patterns in `larchmq destination set`");
        }
        change("destination set", Map.of("destination", TOPIC + topic, "setting", name, "value", value));
    }

    @Override
    public void unset(String topic, String name) {
        if (topicsWithSetting(name).contains(topic))
            change("destination unset", Map.of("destination", TOPIC + topic, "setting", name));
    }

    @Override
    public void deleteSubscription(String name, boolean isDryRun) {
        change("subscription delete", Map.of("name", name, "dryRun", isDryRun));
    }

    @Override
    public void createTopic(String topic) {
        change("destination create", Map.of("destination", TOPIC + topic));
    }

    @Override
    public void deleteTopic(String topic) {
        change("destination delete", Map.of("destination", TOPIC + topic));
    }

    @Override
    public Map<String, String> configuration() {
        return items(call("settings", Map.of()))
                .collect(Collectors.toMap(row -> text(row, "name"), row -> text(row, "value")));
    }

    @Override
    public Totals totals() {
        Object counts = call("overview", Map.of()).get("counts");
        if (counts == null) throw new ProtocolException(ErrorCode.NOT_LEADER, "the broker is not serving; try again");
        return new Totals(
                number(Json.object(counts), "in").longValue(),
                number(Json.object(counts), "out").longValue());
    }

    @Override
    public List<Rates> rates() {
        return items(call("history", Map.of()))
                .map(row -> new Rates(
                        millis(row, "at"),
                        number(row, "inPerSecond").doubleValue(),
                        number(row, "outPerSecond").doubleValue()))
                .toList();
    }

    @Override
    public Status status() {
        BrokerStatus status = attempt(node::status);
        File disk = node.settings().dataDirectory().resolve("commitlog").toFile();
        return new Status(
                status.version(),
                node.started().toEpochMilli(),
                status.logStartOffset(),
                status.logEndOffset(),
                status.logEndOffset() - status.logFlushedOffset(),
                disk.getTotalSpace(),
                disk.getUsableSpace());
    }

    /** Reads the pages of a list as the stream needs them. */
    private Stream<Map<String, Object>> rows(String operation, Map<String, Object> arguments) {
        long deadlineNanos = System.nanoTime() + MAX_LISTING_TIME.toNanos();
        Function<String, Map<String, Object>> pageAfter = cursor -> {
            if (System.nanoTime() - deadlineNanos > 0)
                throw new ProtocolException(
                        ErrorCode.LIMIT_REACHED, "the request takes too long; use `larchmq " + operation + "`");
            Map<String, Object> paged = new HashMap<>(arguments);
            paged.putAll(Map.of("after", cursor, "limit", Integer.toString(PAGE_ROWS)));
            return call(operation, paged);
        };
        return Stream.iterate(
                        pageAfter.apply(""),
                        page -> !page.isEmpty(),
                        page -> text(page, "next").isEmpty() ? Map.of() : pageAfter.apply(text(page, "next")))
                .flatMap(RocketMqAdministration::items);
    }

    /** RocketMQ's responses cannot say that they are partial, so a missing shard fails a query. */
    private Map<String, Object> call(String operation, Map<String, Object> arguments) {
        Map<String, Object> answer = Json.tree(change(operation, arguments));
        ShardFields.describeMissing(answer).ifPresent(missing -> {
            throw new ProtocolException(ErrorCode.SHARD_UNAVAILABLE, missing);
        });
        return answer;
    }

    /** A shard that misses a change of metadata copies it when it returns. */
    private Object change(String operation, Map<String, Object> arguments) {
        return attempt(() -> gateway.call(Operations.named(operation), caller, "", arguments));
    }

    private static <T> T attempt(Supplier<T> step) {
        try {
            return step.get();
        } catch (AdminException e) {
            ErrorCode code = switch (e.error()) {
                case NOT_FOUND -> ErrorCode.INVALID_DESTINATION;
                case IN_USE -> ErrorCode.DESTINATION_IN_USE;
                case NOT_READY, NOT_LEADER, NO_ANSWER -> ErrorCode.SHARD_UNAVAILABLE;
                case NO_ROOM, TOO_MANY -> ErrorCode.LIMIT_REACHED;
                case INTERNAL -> ErrorCode.INTERNAL;
                default -> ErrorCode.ILLEGAL_STATE;
            };
            throw new ProtocolException(
                    code, e.problem().message() + "; " + e.problem().remedy());
        }
    }

    private static Stream<Map<String, Object>> items(Map<String, Object> page) {
        return Json.objects(page.get("items")).stream();
    }

    private static String text(Map<String, Object> row, String name) {
        return (String) requireNonNull(row.get(name), name);
    }

    private static Number number(Map<String, Object> row, String name) {
        return (Number) requireNonNull(row.get(name), name);
    }

    private static boolean flag(Map<String, Object> row, String name) {
        return Boolean.TRUE.equals(row.get(name));
    }

    private static long millis(Map<String, Object> row, String name) {
        return Instant.parse(text(row, name)).toEpochMilli();
    }
}
