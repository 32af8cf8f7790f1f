package org.larchmq.protocol.rocketmq.emulation;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.routing.GroupTopicNames;

/**
 * Decides whether a connection's consumers read by position, and moves them there when the cluster is upgraded.
 * <pre>
 * | phase     | next                                                                        |
 * | UNKNOWN   | EMULATING or POSITIONS, at the first request of a consumer                  |
 * | EMULATING | DRAINING, when all shards have feature level 3                              |
 * | DRAINING  | POSITIONS, when the client has committed its deliveries, or after a timeout |
 * </pre>
 * Whatever is not committed by then stays unsettled in the group, and is read again by position.
 */
@NullMarked
public final class Handover {
    private static final long POLL_MILLIS = 500;
    /** Long enough for the group's other connections to notice the upgrade, and to lock the queues that they still work on. */
    private static final int MIN_DRAIN_POLLS = 3;

    private static final int MAX_DRAIN_POLLS = 40;
    /** Every retry topic has a layout, and all layouts report the same feature level. */
    private static final String ANY_TOPIC = GroupTopicNames.RETRY + "probe";

    private enum Phase {
        UNKNOWN,
        EMULATING,
        DRAINING,
        POSITIONS
    }

    private final EdgeConnection connection;
    private final EmulatedConsumers consumers;
    private final Runnable completed;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
    private Phase phase = Phase.UNKNOWN;

    /** @param completed runs at the end of a drain */
    public Handover(EdgeConnection connection, EmulatedConsumers consumers, Runnable completed) {
        this.connection = connection;
        this.consumers = consumers;
        this.completed = completed;
    }

    public boolean usesPositions() {
        return phase == Phase.POSITIONS;
    }

    /** Runs requests in order, once {@link #usesPositions} is known. That is normally within the call. */
    public void whenKnown(Runnable request) {
        if (phase != Phase.UNKNOWN) {
            request.run();
            return;
        }
        waiting.add(request);
        if (waiting.size() == 1) poll();
    }

    private void poll() {
        connection.queueLayout(ANY_TOPIC, answer -> {
            if (answer instanceof PositionAnswer.Layout layout) learn(layout.supportsPositions());
            if (phase == Phase.UNKNOWN || phase == Phase.EMULATING) connection.schedule(this::poll, POLL_MILLIS);
        });
    }

    private void learn(boolean supportsPositions) {
        if (phase == Phase.UNKNOWN) {
            phase = supportsPositions ? Phase.POSITIONS : Phase.EMULATING;
            if (supportsPositions) consumers.finishHandover();
            while (!waiting.isEmpty()) waiting.remove().run();
        } else if (supportsPositions) {
            phase = Phase.DRAINING;
            consumers.startHandover();
            drain(0);
        }
    }

    private void drain(int polls) {
        if (polls < MIN_DRAIN_POLLS || (polls < MAX_DRAIN_POLLS && !consumers.isDrained())) {
            connection.schedule(() -> drain(polls + 1), POLL_MILLIS);
            return;
        }
        phase = Phase.POSITIONS;
        consumers.finishHandover();
        completed.run();
    }
}
