package org.larchmq.protocol.rocketmq.source;

import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * A queue, with its bounds at one moment.
 *
 * @param max the offset of the next message
 */
@NullMarked
public record SourceQueue(SourceBroker broker, String topic, int id, long min, long max) {
    /** Unique among the queues of a name server. */
    public String name() {
        return broker.name() + "/" + topic + "/" + id;
    }

    /** As of the last {@link SourceCluster#refresh}; empty if the group has not committed here. */
    public OptionalLong offsetOf(String group) {
        return broker.offset(topic, group, id);
    }

    /** The first offset that is stored and that a group has not consumed. */
    public long firstUnconsumed(String group) {
        return Math.min(max, Math.max(min, offsetOf(group).orElse(0)));
    }
}
