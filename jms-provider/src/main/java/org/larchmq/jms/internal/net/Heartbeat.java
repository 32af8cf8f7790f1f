package org.larchmq.jms.internal.net;

import java.net.SocketTimeoutException;

/**
 * Sends a PING to a broker that has been silent for a while, and ends the connection after three silent intervals. Also
 * sends one when the client itself has been silent, because the broker watches the client in the same way.
 */
final class Heartbeat {
    private static final int GIVE_UP_AFTER = 3;

    private final Transport transport;
    private final FrameReader frames;
    private final Outbound outbound;
    private final Runnable ping;
    private final Silence watched;

    /**
     * @param tickMillis    the time between two checks; 0 for none
     * @param silenceMillis the broker's silence after which it gets a PING; 0 when its silence does not matter
     */
    record Intervals(int tickMillis, int silenceMillis) {
        /**
         * @param application the application's setting, or {@link Transport.Limits#AS_THE_BROKER_SAYS}; 0 when the
         *     broker's silence does not matter
         * @param broker      how often the broker wants to hear from the client; 0 when it does not mind silence
         */
        static Intervals of(int application, int broker) {
            if (application == Transport.Limits.AS_THE_BROKER_SAYS) return new Intervals(broker, broker);
            if (application == 0 || broker == 0) return new Intervals(Math.max(application, broker), application);
            return new Intervals(Math.min(application, broker), application);
        }
    }

    /** @param applicationMillis the application's setting, as for {@link Intervals#of} */
    Heartbeat(Transport transport, FrameReader frames, Runnable ping, int applicationMillis) {
        this.ping = ping;
        this.transport = transport;
        this.frames = frames;
        this.outbound = transport.outbound();
        watched =
                new Silence(Intervals.of(applicationMillis, transport.welcome().heartbeatMillis()));
    }

    void stop() {
        watched.stop();
    }

    /** Counts the silence of both sides, in the timer's thread, from when it is made. */
    private final class Silence {
        private final Intervals intervals;
        private final Sweeps.Check check; // null: there are no heartbeats
        private long lastReads = -1;
        private long lastWrites = -1;
        private long silentMillis;

        Silence(Intervals intervals) {
            this.intervals = intervals;
            check = intervals.tickMillis > 0 ? SharedTimer.every(intervals.tickMillis, this::tick) : null;
        }

        void stop() {
            if (check != null) check.stop();
        }

        private void tick() {
            long reads = frames.reads();
            long writes = outbound.writes();
            boolean quiet = writes == lastWrites; // the broker watches our silence as we watch its
            silentMillis = reads == lastReads ? silentMillis + intervals.tickMillis : 0;
            lastReads = reads;
            lastWrites = writes;
            boolean isWatched = intervals.silenceMillis > 0;
            if (isWatched && silentMillis >= (long) GIVE_UP_AFTER * intervals.silenceMillis) {
                transport.fail(new SocketTimeoutException(
                        "the broker has been silent for " + silentMillis + " ms, three heartbeat intervals"));
            } else if (isWatched && silentMillis >= intervals.silenceMillis || quiet) {
                ping.run();
            }
        }
    }
}
