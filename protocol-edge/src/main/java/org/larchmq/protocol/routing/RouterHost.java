package org.larchmq.protocol.routing;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.MessageBodies;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;

/** The client's side of a {@link RoutingSession}. A task that throws ends only the client's connection. */
@NullMarked
public interface RouterHost extends SessionOutput {
    /** Delivers a message. The host closes the body, which only a large message has. */
    void deliver(
            int consumerId,
            long sequence,
            int deliveryCount,
            MessageRef message,
            @Nullable Trail trail,
            MessageBodies.@Nullable Body body);

    /** Another shard may have withheld a message for lack of room. */
    void stalled();

    /** Runs a task now, unless the connection is closing. */
    void run(Runnable task);

    /** Runs a task outside the core, unless the session has ended. */
    void later(Runnable task);

    /** Like {@link #later}, after a delay. */
    void schedule(Runnable task, long delayMillis);

    /** The clock of {@link #schedule}. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** A call of the local shard has thrown. */
    void failedOnShard(RuntimeException failure);

    /** Counts memory that the router holds briefly; negative to release it. Returns false while the broker is short of it. */
    boolean countBuffered(long bytes);

    /** @throws ProtocolException LIMIT_REACHED if the memory for whole bodies is used up */
    void reserve(long bytes);

    void release(long bytes);
}
