package org.larchmq.protocol.edge;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Knows who serves clients. Those that log in are let in here or sent on; while nobody serves they wait. On the
 * shard's loop.
 */
public final class Reception {
    /** Less than the connect timeout of clients, and longer than a cluster is without a leader when one has died. */
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<ClientConnection, Waiting> waiting = new LinkedHashMap<>();
    private volatile Serving serving = new Serving.Nobody("the broker is starting");

    /** A connection that needs to know which broker serves clients. */
    public interface Applicant {
        ClientConnection connection();

        void connect(Serving.Here here);

        /** Another broker serves clients, or none has within the waiting time. */
        void sendOn(Serving serving);
    }

    private record Waiting(Applicant login, long sinceNanos) {}

    public Serving serving() {
        return serving;
    }

    /** From now on it is so, also for those that wait. */
    public void serve(Serving next) {
        serving = next;
        List<Waiting> all = new ArrayList<>(waiting.values());
        waiting.clear();
        for (Waiting each : all) {
            if (next instanceof Serving.Nobody) waiting.put(each.login.connection(), each);
            else receive(each.login);
        }
    }

    /** Lets a login go on when this broker serves. */
    public void receive(Applicant login) {
        ClientConnection connection = login.connection();
        if (serving instanceof Serving.Nobody) {
            waiting.put(connection, new Waiting(login, System.nanoTime()));
            return;
        }
        try {
            if (serving instanceof Serving.Here here) login.connect(here);
            else login.sendOn(serving);
        } catch (Throwable e) { // nothing may go on as if it had been done
            connection.failedOnShard(e);
        }
    }

    /** A connection has ended. */
    public void left(ClientConnection connection) {
        waiting.remove(connection);
    }

    /** Refuses those who have waited for too long. To be called now and then. */
    public void refuseLate(long nowNanos) {
        waiting.values().removeIf(client -> {
            boolean isLate = nowNanos - client.sinceNanos >= LONGEST_WAIT_NANOS;
            if (isLate) client.login.sendOn(serving);
            return isLate;
        });
    }
}
