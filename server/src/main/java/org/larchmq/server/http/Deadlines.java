package org.larchmq.server.http;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.util.thread.Scheduler;

/** Closes connections that take too long for a request. Jetty's idle timeout alone would let a byte now and then keep one open. */
final class Deadlines implements Connection.Listener {
    private final Scheduler scheduler;
    private final Duration limit;
    private final Map<Connection, Scheduler.Task> closings = new ConcurrentHashMap<>();

    Deadlines(Scheduler scheduler, Duration limit) {
        this.scheduler = scheduler;
        this.limit = limit;
    }

    @Override
    public void onOpened(Connection connection) {
        if (!(connection instanceof SslConnection))
            closings.put(connection, closing(connection)); // TLS has HTTP inside
    }

    /** Gives a connection the whole time again, since a request has begun or ended. */
    void renew(Connection connection) {
        closings.computeIfPresent(connection, (same, earlier) -> {
            earlier.cancel();
            return closing(connection);
        });
    }

    @Override
    public void onClosed(Connection connection) {
        Scheduler.Task closing = closings.remove(connection);
        if (closing != null) closing.cancel();
    }

    private Scheduler.Task closing(Connection connection) {
        return scheduler.schedule(() -> connection.getEndPoint().close(), limit);
    }
}
