package org.larchmq.server.transfer.rocketmq;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a pass has found. Its lists are filled as the pass goes on.
 *
 * @param notices differences that the operator should know of
 * @param waiting what a later pass will copy
 * @param failures what is not copied until the operator acts
 */
@NullMarked
public record ImportReport(
        List<String> brokers,
        List<TopicCounts> topics,
        List<GroupCounts> groups,
        List<String> notices,
        List<String> waiting,
        List<String> failures) {

    /**
     * @param inRocketmq the stored messages; for retries and dead letters, the unconsumed ones
     * @param copied by all passes, including what RocketMQ has deleted since
     */
    public record TopicCounts(String topic, int queues, long inRocketmq, long copied, long missing) {}

    /** The unconsumed messages of a group in one topic, before its filter. */
    public record GroupCounts(String group, String topic, long backlogInRocketmq, long backlogHere) {}

    ImportReport() {
        this(
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
    }

    public long missing() {
        return topics.stream().mapToLong(TopicCounts::missing).sum();
    }

    public boolean isComplete() {
        return missing() == 0 && waiting.isEmpty() && failures.isEmpty();
    }
}
