package org.larchmq.protocol.rocketmq.admin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.session.GroupMember;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionAnswer.Range;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.admin.BrokerAdministration.TopicSubscription;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.Json;

/** Reports and resets the offsets of consumer groups. */
@NullMarked
public final class OffsetAdmin {
    private final AdminSession session;
    private final TopicCatalog catalog;
    private final String brokerName;
    private final BiConsumer<List<GroupMember>, Targets> resetBroadcasters;

    /**
     * Where a reset moves a group.
     *
     * @param offsets by queue
     * @param maySkip false if it only moves back
     */
    public record Targets(String group, String topic, Map<Integer, Long> offsets, boolean maySkip) {}

    private record Progress(Map<String, ?> json, long lag) {}

    private record Move(int queue, long from, long to) {}

    public OffsetAdmin(
            AdminSession session,
            TopicCatalog catalog,
            String brokerName,
            BiConsumer<List<GroupMember>, Targets> resetBroadcasters) {
        this.session = session;
        this.catalog = catalog;
        this.brokerName = brokerName;
        this.resetBroadcasters = resetBroadcasters;
    }

    /** A group's progress in the topics that the request names, else in all of its topics that the user may browse. */
    public Map<String, ?> progress(Json request) {
        String named = request.text("topicList").isBlank() ? request.text("topic") : request.text("topicList");
        List<String> topics = Stream.of(named.split(";", -1))
                .filter(topic -> !topic.isBlank())
                .map(TopicAdmin::checkTopic)
                .toList();
        return progress(request.text("consumerGroup"), topics).json;
    }

    /** @param onlyOrderTopics selects nothing, because no topic has the flag 'order' */
    public Map<String, ?> progressOfAll(boolean onlyOrderTopics) {
        List<Object> groups = new ArrayList<>();
        long lag = 0;
        for (String group : onlyOrderTopics ? List.<String>of() : catalog.groups()) {
            Progress progress = progress(group, List.of());
            groups.add(Map.of(group, List.of(progress.json)));
            lag += progress.lag;
        }
        return Map.of("consumeStatsList", groups, "totalDiff", lag);
    }

    private Progress progress(String group, List<String> named) {
        List<TopicSubscription> subscriptions = catalog.subscriptions(group);
        Set<String> topics = new TreeSet<>(named);
        if (named.isEmpty() && !subscriptions.isEmpty()) {
            for (TopicSubscription each : subscriptions) {
                if (session.may(Permission.BROWSE, each.topic())) topics.add(each.topic());
            }
            if (topics.isEmpty()) session.require(Permission.BROWSE, Topics.RETRY + group);
            topics.add(Topics.RETRY + group);
        }
        QueueTable table = new QueueTable(brokerName);
        long lag = 0;
        for (String topic : topics) {
            List<Range> ranges = session.ranges(topic, Topics.subscription(group, topic));
            for (int queue = 0; queue < ranges.size(); queue++) {
                Range range = ranges.get(queue);
                table.put(topic, queue, describe(range));
                lag += range.lag();
            }
        }
        double perSecond = subscriptions.stream()
                .filter(each -> topics.contains(each.topic()))
                .mapToDouble(TopicSubscription::consumedPerSecond)
                .sum();
        return new Progress(Map.of("offsetTable", table.toJson(), "consumeTps", perSecond), lag);
    }

    /** A read leaves no trace in the broker, so no message counts as in flight. Tools subtract the offsets to get the lag. */
    private static Map<String, ?> describe(Range range) {
        return Map.ofEntries(
                Map.entry("brokerOffset", offsetOf(range) + range.lag()),
                Map.entry("consumerOffset", offsetOf(range)),
                Map.entry("pullOffset", offsetOf(range)),
                Map.entry("lastTimestamp", Math.max(0, range.consumedMillis())));
    }

    /** Before its first commit, all stored messages count as a group's lag. */
    static long offsetOf(Range range) {
        return range.groupOffset() == PositionRequest.NONE ? range.min() : range.groupOffset();
    }

    /** Moves a group in all queues of a topic, or in one. Returns the new offsets. */
    public Map<String, ?> reset(Json request) {
        String topic = TopicAdmin.checkTopic(request.text("topic"));
        String group = request.text("group");
        String subscription = Topics.subscription(group, topic);
        session.require(Permission.MANAGE, topic);
        List<GroupMember> members = session.members(group);
        if (members.stream().anyMatch(GroupMember::isBroadcasting)) return resetBroadcasting(topic, members, request);
        // a misspelt name would create a group that keeps every message
        if (catalog.subscriptions(group).isEmpty() && !catalog.isDeclared(group))
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_UNKNOWN,
                    "the group '" + group + "' does not exist; create it with `mqadmin updateSubGroup`, or if it"
                            + " broadcasts, start its consumers");
        List<Range> ranges = session.ranges(topic, subscription);
        QueueTable table = new QueueTable(brokerName);
        for (Move move : plan(ranges, targets(topic, subscription, ranges, request))) {
            var commit = new PositionRequest.Commit(
                    topic, subscription, move.queue, move.to, PositionRequest.CommitMode.RESET);
            table.put(topic, move.queue, ((PositionAnswer.At) session.positions(commit)).offset());
        }
        return Map.of("offsetTable", table.toJson());
    }

    private Map<String, ?> resetBroadcasting(String topic, List<GroupMember> members, Json request) {
        List<GroupMember> readers =
                members.stream().filter(member -> member.subscribesTo(topic)).toList();
        if (readers.isEmpty() || !readers.stream().allMatch(GroupMember::isBroadcasting))
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED,
                    "the group broadcasts, so it needs running subscribers of '" + topic + "' that all broadcast;"
                            + " see `mqadmin consumerConnection`");
        var queues = (PositionAnswer.Queues) session.positions(new PositionRequest.Describe(topic, ""));
        if (!queues.isRetained())
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED, "'" + topic + "' retains no messages; set its retention.time");
        Targets targets = targets(topic, "", queues.ranges(), request);
        QueueTable table = new QueueTable(brokerName);
        targets.offsets.forEach((queue, offset) -> {
            Range range = queues.ranges().get(queue);
            if (namesOffset(request) && (offset < range.min() || offset > range.max()))
                throw new ProtocolException(
                        ErrorCode.ILLEGAL_STATE,
                        "the offset is outside the queue; name one from " + range.min() + " to " + range.max());
            table.put(topic, queue, offset);
        });
        resetBroadcasters.accept(readers, targets);
        return Map.of("offsetTable", table.toJson());
    }

    private static boolean namesOffset(Json request) {
        return request.number("queueId", -1) >= 0 && request.number("offset", -1) >= 0;
    }

    private Targets targets(String topic, String subscription, List<Range> ranges, Json request) {
        String group = request.text("group");
        long only = request.number("queueId", -1);
        if (only >= ranges.size())
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE, "there is no queue " + only + "; name one below " + ranges.size());
        if (namesOffset(request))
            return new Targets(group, topic, Map.of((int) only, request.number("offset", 0)), true);
        if (request.text("timestamp").isEmpty()) throw ProtocolException.malformed("a reset needs a timestamp");
        long timeMillis = request.number("timestamp", 0);
        Map<Integer, Long> offsets = new TreeMap<>();
        for (int queue = 0; queue < ranges.size(); queue++) {
            if (only >= 0 && queue != only) continue;
            long end = ranges.get(queue).max();
            offsets.put(queue, timeMillis < 0 ? end : session.offsetAt(topic, subscription, queue, timeMillis));
        }
        return new Targets(group, topic, offsets, only >= 0 || Boolean.parseBoolean(request.text("isForce")));
    }

    /** Moves backwards come first: they may be refused, and then no message has been skipped. */
    private static List<Move> plan(List<Range> ranges, Targets targets) {
        List<Move> moves = new ArrayList<>();
        targets.offsets.forEach((queue, to) -> {
            long from = offsetOf(ranges.get(queue));
            moves.add(new Move(queue, from, targets.maySkip ? to : Math.min(to, from)));
        });
        moves.sort(Comparator.comparingLong(move -> move.to - move.from));
        return moves;
    }
}
