package org.larchmq.broker.position;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.backlog.Backlogs;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.commit.OwedWork;
import org.larchmq.broker.delivery.Dispatcher;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.loop.WarningPace;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.retry.FailedMessages;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.broker.topology.Topology;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;

/** What all sessions of a shard share to serve positions. */
@NullMarked
public final class Positions {
    final Foundation shard;
    final DestinationPolicy policy;
    final Topology topology;
    final Dispatcher dispatcher;
    final WaitingReads waiting;
    final QueueReader reader;
    final GroupCommits commits;
    final FailedMessages failures;
    final WarningPace warnings;
    private final QueueAssigner assigner;

    public Positions(Foundation shard, DestinationPolicy policy, Topology topology, Dispatcher dispatcher, Backlogs backlogs, OwedWork owed, FailedMessages failures) {
        this.failures = failures;
        this.shard = shard;
        this.policy = policy;
        this.topology = topology;
        this.dispatcher = dispatcher;
        this.waiting = new WaitingReads(shard);
        this.reader = new QueueReader(shard, dispatcher);
        this.commits = new GroupCommits(shard, dispatcher, backlogs, owed);
        this.warnings = new WarningPace(shard.clock());
        this.assigner = new QueueAssigner(shard, policy, waiting::published);
    }

    public QueueAssigner assigner() {
        return assigner;
    }

    /** Call it after a repair; see {@link LostPositions}. */
    public void requeueLost() {
        for (Destination topic : shard.state().destinations()) {
            if (topic.positions() == null) continue;
            for (Lane lane : topic.lanes()) shard.cycle().later(new LostPositions(shard, dispatcher, lane)::requeue);
        }
    }

    /** See {@link org.larchmq.broker.session.BrokerDoor#queueLayout}. */
    public Answer layout(String name) {
        boolean isSupported = shard.journal().supports(FeatureLevel.V3);
        Destination topic = shard.state().find(true, name);
        if (topic != null)
            return new PositionAnswer.Layout(TopicQueues.writeQueues(policy, topic), TopicQueues.readQueues(policy, topic), isSupported);
        try {
            topology.destinations().checkCreatable(DestinationKind.TOPIC, Names.checkName(name));
        } catch (ProtocolException e) {
            return new Answer.Refused(e.code(), e.getMessage());
        }
        int queues = policy.of(true, name, DestinationSettings.ROCKETMQ_QUEUES);
        return new PositionAnswer.Layout(queues, queues, isSupported);
    }
}
