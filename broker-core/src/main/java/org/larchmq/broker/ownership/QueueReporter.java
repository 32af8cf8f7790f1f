package org.larchmq.broker.ownership;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.loop.WarningPace;
import org.larchmq.broker.session.QueueMap;
import org.larchmq.broker.sharding.CallResult;
import org.larchmq.broker.sharding.ShardCalls;
import org.larchmq.broker.sharding.ShardService;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.routing.GroupTopicNames;
import org.larchmq.routing.Routes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells main about the partitions of this shard that their {@link QueueMap}s do not describe, until it has recorded them. */
@NullMarked
public final class QueueReporter {
    private static final Logger LOG = LoggerFactory.getLogger(QueueReporter.class);
    private static final long RETRY_MILLIS = 1_000;
    /** A producer does without positions rather than wait for main any longer. */
    private static final long MAX_WAIT_MILLIS = 1_000;

    private final Foundation core;
    private final ShardCalls calls;
    private final Ownership ownership;
    private final QueueIds ids;
    private final WarningPace warnings;
    /** By topic, the tasks that wait for a report under way. */
    private final Map<String, List<Runnable>> running = new HashMap<>();

    private final Set<String> awaitingRetry = new HashSet<>();

    public QueueReporter(Foundation core, ShardCalls calls, Ownership ownership) {
        this.core = core;
        this.calls = calls;
        this.ownership = ownership;
        this.ids = ownership.queueIds();
        this.warnings = new WarningPace(core.clock());
    }

    /** Reports a partition if necessary. Call it when its positions have started or grown, or it was deleted. */
    public void check(String topic) {
        if (running.containsKey(topic) || awaitingRetry.contains(topic) || !needsReport(topic)) return;
        List<Runnable> waiting = new ArrayList<>();
        running.put(topic, waiting);
        PartitionUsage usage = PartitionUsage.of(core.state(), topic);
        calls.call(Routes.MAIN, ShardService.QUEUES, usage.encode(), result -> {
            running.remove(topic);
            answered(usage, result);
            while (!waiting.isEmpty()) waiting.remove(0).run();
        });
    }

    /** Like {@link #check(String)}, and runs a task when main has answered or is overdue. */
    public void check(String topic, Runnable then) {
        check(topic);
        List<Runnable> waiting = running.get(topic);
        if (waiting == null) {
            then.run();
            return;
        }
        waiting.add(then);
        core.cycle().runLater(MAX_WAIT_MILLIS, () -> {
            if (waiting.remove(then)) then.run();
        });
    }

    private boolean needsReport(String name) {
        QueueMap map = ids.recorded(name);
        if (map == null && QueueIds.isOnlyOnMain(ownership.routes(), name)) return false;
        if (!ids.isSupported() || GroupTopicNames.isGroupTopic(name)) return false;
        Destination topic = core.state().find(true, name);
        boolean differs = map == null
                ? topic != null && topic.positions() != null
                : topic == null || !covers(map, PartitionUsage.of(core.state(), name));
        return differs && ownership.isReader(DestinationKind.TOPIC, name);
    }

    private boolean covers(QueueMap map, PartitionUsage usage) {
        return usage.addTo(map, ownership.self(), ids.writeQueues(map.topic())).equals(map);
    }

    private void answered(PartitionUsage reported, CallResult result) {
        String topic = reported.topic();
        if (result instanceof CallResult.Refused refused && warnings.permits(topic)) {
            LOG.warn(
                    "LMQ265 RocketMQ consumers cannot read the new queues of the topic '{}' on this shard: {}",
                    topic,
                    refused.reason());
        }
        if (result instanceof CallResult.Answered) {
            if (!reported.equals(PartitionUsage.of(core.state(), topic))) check(topic);
            if (!reported.exists() || running.containsKey(topic) || !needsReport(topic)) return;
        }
        awaitingRetry.add(topic);
        core.cycle().runLater(RETRY_MILLIS, () -> {
            awaitingRetry.remove(topic);
            check(topic);
        });
    }
}
