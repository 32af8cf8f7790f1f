package org.larchmq.protocol.routing;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.Route;

/** Applies {@link BrokerSession#prepareTopic} to each partition that the session publishes to, including later ones. */
@NullMarked
final class GroupTopics {
    private final ShardLinks links;
    private final SlotChooser slots;
    private final Set<String> published = new HashSet<>();

    GroupTopics(ShardLinks links, SlotChooser slots) {
        this.links = links;
        this.slots = slots;
    }

    /** Does not wait for a shard without a leader: the connection is not read meanwhile, and these clients retry by themselves. */
    void prepare(String name, BrokerSession.TopicUse use, Consumer<Answer> done) {
        links.retrying(
                then -> {
                    Route route = links.routes().route(name);
                    String owner = slots.ownerOf(true, name, route, null, false);
                    links.to(owner != null ? owner : route.owners().get(0))
                            .request((broker, id) -> broker.prepareTopic(id, name, use), answer -> {
                                boolean isDown = Answers.has(answer, ErrorCode.SHARD_UNAVAILABLE)
                                        && route.owners().stream().noneMatch(links::isReachable);
                                (isDown ? done : then).accept(answer);
                            });
                },
                answer -> {
                    if (use == BrokerSession.TopicUse.PUBLISH && !(answer instanceof Answer.Refused))
                        published.add(name);
                    done.accept(answer);
                });
    }

    /** A refusal also befalls the open or the send that follows. */
    void beforeOpening(ShardLink link, String name) {
        if (links.routes().isSharded() && published.contains(name))
            link.request((broker, id) -> broker.prepareTopic(id, name, BrokerSession.TopicUse.PUBLISH), answer -> {});
    }
}
