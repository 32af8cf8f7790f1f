package org.larchmq.protocol.rocketmq.remoting;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.GroupAnswer;
import org.larchmq.broker.session.GroupMember;
import org.larchmq.broker.session.GroupRequest;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.Heartbeat;
import org.larchmq.protocol.rocketmq.client.Reply;
import org.larchmq.protocol.session.EdgeSession;

/** Keeps one consumer registered in its group, and tells its client to rebalance when the group changes. */
@NullMarked
final class Membership {
    private static final long RETRY_MILLIS = 1_000;
    /** Clients of version 4, and Go, give up a queue 10 s after its offset has moved, and rebalance only every 20 s. */
    private static final long RETAKE_MILLIS = 10_500;

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final CommandWriter out;
    private final String group;
    private final Map<String, GroupMember.Subscription> newestByTopic = new HashMap<>(2);
    /** Null until the first heartbeat on this connection. */
    private @Nullable GroupMember self;

    private Answer.@Nullable Refused joinFailure;
    private @Nullable Future<?> retake;
    private boolean isWatching;
    private boolean isOrderly;
    private boolean hasLeft;

    Membership(EdgeConnection connection, EdgeSession session, CommandWriter out, String group) {
        this.connection = connection;
        this.session = session;
        this.out = out;
        this.group = group;
    }

    static void requestRebalance(CommandWriter out, String group) {
        out.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, Map.of("consumerGroup", group), List.of());
    }

    void markOrderly() {
        isOrderly = true;
    }

    void join(GroupMember member, Consumer<Answer> done) {
        self = member;
        ask(new GroupRequest.Join(group, member), answer -> {
            joinFailure = answer instanceof Answer.Refused why ? why : null;
            done.accept(answer);
        });
        if (member.dividesQueues()) watch();
    }

    /** @throws ProtocolException if a quota has kept the consumer out of its group */
    void checkAdmitted() {
        if (joinFailure != null && joinFailure.code() == ErrorCode.LIMIT_REACHED) throw notMember();
    }

    private ProtocolException notMember() {
        return joinFailure == null
                ? Failures.notRegistered()
                : new ProtocolException(joinFailure.code(), joinFailure.why());
    }

    void watch() {
        if (!isWatching) watchFrom(0);
        isWatching = true;
    }

    private void watchFrom(long revision) {
        if (hasLeft) return;
        ask(new GroupRequest.Watch(group, revision), answer -> {
            if (hasLeft) return;
            if (answer instanceof GroupAnswer.Members current) {
                findNewestFilters(current.members());
                requestRebalance(out, group);
                watchFrom(current.revision());
            } else {
                connection.schedule(this::rejoin, RETRY_MILLIS);
            }
        });
    }

    /** Main may have a new leader, which knows no members. */
    private void rejoin() {
        if (self != null && !hasLeft) join(self, answer -> {});
        watchFrom(0);
    }

    private void findNewestFilters(List<GroupMember> members) {
        newestByTopic.clear();
        members.stream()
                .filter(member -> member.isPush() && member.dividesQueues())
                .flatMap(member -> member.subscriptions().stream())
                .filter(each -> each.kind().isTopic())
                .forEach(each -> newestByTopic.merge(
                        each.name(), each, (one, other) -> one.version() >= other.version() ? one : other));
    }

    /**
     * Returns the filter for a push consumer's pulls. As in RocketMQ, the group's newest subscription replaces an older SQL92
     * filter. Clients apply their own tags again, so another member's tags could only lose messages.
     */
    Filter effectiveFilter(String topic, Heartbeat.Subscription own) {
        if (own.filter().type() != Filter.Type.SQL92) return own.filter();
        GroupMember.Subscription newest = newestByTopic.get(topic);
        if (newest == null || newest.version() <= own.version()) return own.filter();
        return new Filter(Filter.Type.valueOf(newest.filterType()), newest.filter());
    }

    /**
     * Lists the clients that divide the queues. One that has reconnected and is not listed gives up its queues, which the others
     * have taken, and then sends its heartbeat at once. An orderly one still has its locks, and an error lets it keep its queues.
     */
    void listClients(Reply reply, Consumer<List<String>> then) {
        checkAdmitted();
        if (self == null && isOrderly) throw Failures.notRegistered();
        ask(
                new GroupRequest.Describe(group),
                answer -> reply.unlessRefused(() -> then.accept(peers((GroupAnswer.Members) answer)))
                        .accept(answer));
    }

    private List<String> peers(GroupAnswer.Members all) {
        List<String> clientIds = all.members().stream()
                .filter(this::competes)
                .map(GroupMember::clientId)
                .distinct()
                .toList();
        if (clientIds.isEmpty() || (self != null && !clientIds.contains(self.clientId()))) throw notMember();
        return clientIds;
    }

    /** A member without a common topic would be given queues that it never reads. */
    private boolean competes(GroupMember other) {
        if (self == null || !self.dividesQueues() || other.clientId().equals(self.clientId())) return true;
        return other.dividesQueues()
                && self.applicationSubscriptions().stream()
                        .anyMatch(each -> each.kind().isTopic() && other.subscribesTo(each.name()));
    }

    void offsetMoved() {
        if (retake != null) retake.cancel(false);
        retake = connection.schedule(() -> requestRebalance(out, group), RETAKE_MILLIS);
    }

    void leave() {
        hasLeft = true;
        if (retake != null) retake.cancel(false);
        if (self != null || isWatching) ask(new GroupRequest.Leave(group), answer -> {});
    }

    private void ask(GroupRequest request, Consumer<Answer> done) {
        session.request((broker, id) -> broker.groups(id, request), done);
    }
}
