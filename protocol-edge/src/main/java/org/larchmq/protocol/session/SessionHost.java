package org.larchmq.protocol.session;

import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.edge.ClientConnection;
import org.larchmq.protocol.routing.ProxySettings;

/** What an {@link EdgeSession} needs of its connection. */
@NullMarked
public interface SessionHost extends ClientConnection {
    /** False once the connection is being closed. */
    boolean isOpen();

    boolean isWritable();

    /** Stops handling frames until a matching {@link #resumeReads}. Calls nest. */
    void pauseReads();

    void resumeReads();

    /** Runs a task after a delay, unless the connection has ended. */
    Future<?> schedule(Runnable task, long delayMillis);

    /** Sends what the protocol has written. */
    void flush();

    MemoryAccount memory();

    /** Null on a standalone broker. */
    @Nullable
    ProxySettings proxySettings();
}
