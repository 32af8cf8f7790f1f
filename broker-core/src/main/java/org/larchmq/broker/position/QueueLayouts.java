package org.larchmq.broker.position;

import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.ownership.QueueIds;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.QueueMap;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.broker.topology.Topology;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.routing.GroupTopicNames;

/** Answers {@link org.larchmq.broker.session.BrokerDoor#queueLayout} for the topics of all shards. It changes nothing. */
@NullMarked
public final class QueueLayouts {
    /** The callers have not logged in. */
    private static final int MAX_LOOKUPS = 1_000;

    private final Foundation shard;
    private final DestinationPolicy policy;
    private final Topology topology;
    private final QueueIds ids;
    private int lookups;

    QueueLayouts(Foundation shard, DestinationPolicy policy, Topology topology) {
        this.shard = shard;
        this.policy = policy;
        this.topology = topology;
        this.ids = topology.ownership().queueIds();
    }

    public boolean supportsPositions() {
        return shard.journal().supports(FeatureLevel.V3) && ids.isSupported();
    }

    public void find(String name, Consumer<Answer> done) {
        Optional<Answer.Refused> invalid = Retries.attempt(() -> Names.checkName(name));
        if (invalid.isPresent()) {
            done.accept(invalid.get());
            return;
        }
        boolean exists = GroupTopicNames.isGroupTopic(name)
                || shard.state().find(true, name) != null
                || ids.recorded(name) != null;
        Optional<Answer.Refused> ifMissing = exists
                ? Optional.empty()
                : Retries.attempt(() -> topology.destinations().checkCreatable(DestinationKind.TOPIC, name));
        if (ifMissing.isEmpty()) done.accept(layout(name));
        else lookUp(name, ifMissing.get(), done);
    }

    private void lookUp(String name, Answer ifMissing, Consumer<Answer> done) {
        if (lookups == MAX_LOOKUPS) {
            done.accept(new Answer.Refused(
                    ErrorCode.LIMIT_REACHED, MAX_LOOKUPS + " topics are being looked up on other shards; try again"));
            return;
        }
        lookups++;
        topology.lookup().search(DestinationKind.TOPIC, name, answer -> {
            lookups--;
            if (answer == Answer.Presence.EXISTS) done.accept(layout(name));
            else done.accept(answer instanceof Answer.Refused ? answer : ifMissing);
        });
    }

    private Answer layout(String name) {
        int writeQueues = ids.writeQueues(name);
        int readQueues = writeQueues;
        QueueMap map = ids.map(name);
        Destination topic = shard.state().find(true, name);
        if (map != null && supportsPositions()) readQueues = Math.max(writeQueues, map.size());
        else if (topic != null) readQueues = TopicQueues.readQueues(policy, topic);
        boolean isReadOnly = policy.of(true, name, DestinationSettings.READ_ONLY);
        return new PositionAnswer.Layout(writeQueues, readQueues, supportsPositions(), isReadOnly);
    }
}
