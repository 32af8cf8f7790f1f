package org.larchmq.broker.shard;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.larchmq.broker.session.PositionAnswer;

/** Checks that positions and the messages of one topic stay paired one to one, whoever reports them. */
public final class PositionHistory {
    private final Map<PositionAnswer.At, Object> messages = new HashMap<>();
    private final Map<Object, PositionAnswer.At> positions = new HashMap<>();

    public void record(PositionAnswer.At position, Object message) {
        Object earlier = messages.computeIfAbsent(position, first -> message);
        if (!earlier.equals(message))
            throw new AssertionError("lost or renumbered: " + position + " was " + earlier + " and is " + message);
        PositionAnswer.At before = positions.computeIfAbsent(message, first -> position);
        if (!before.equals(position))
            throw new AssertionError("lost or renumbered: " + message + " was " + before + " and is " + position);
    }

    public Set<PositionAnswer.At> positions() {
        return Set.copyOf(messages.keySet());
    }
}
