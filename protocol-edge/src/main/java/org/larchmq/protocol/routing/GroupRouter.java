package org.larchmq.protocol.routing;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.GroupMember;
import org.larchmq.broker.session.GroupRequest;
import org.larchmq.routing.Routes;

/**
 * Sends {@link GroupRequest}s to main. A member also joins on the shards that have its topics, which count it as a consumer. Their
 * refusals do not matter, because a member joins again at each heartbeat.
 */
@NullMarked
final class GroupRouter {
    private final ShardLinks links;
    private final Map<String, Set<String>> otherShardsByGroup = new HashMap<>(0);

    GroupRouter(ShardLinks links) {
        this.links = links;
    }

    void route(GroupRequest request, Consumer<Answer> done) {
        send(Routes.MAIN, request, done);
        for (String shard : otherShards(request)) send(shard, request, answer -> {});
    }

    private void send(String shard, GroupRequest request, Consumer<Answer> done) {
        links.to(shard).query((broker, id) -> broker.groups(id, request), done);
    }

    private Set<String> otherShards(GroupRequest request) {
        if (request instanceof GroupRequest.Leave leave) {
            Set<String> joined = otherShardsByGroup.remove(leave.group());
            return joined == null ? Set.of() : joined;
        }
        if (!(request instanceof GroupRequest.Join join) || !links.routes().isSharded()) return Set.of();
        Set<String> shards = otherShardsByGroup.computeIfAbsent(join.group(), group -> new HashSet<>());
        for (GroupMember.Subscription each : join.member().subscriptions())
            shards.addAll(links.routes().readers(each.kind(), each.name()));
        shards.retainAll(links.routes().shardNames());
        shards.remove(Routes.MAIN);
        return shards;
    }
}
