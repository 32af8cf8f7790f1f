package org.larchmq.bench.hostile;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Asks the broker for a sign of life at a steady pace. The answer needs no message and no log, so that it tells how long the
 * broker's loop keeps a client waiting. The methods may be called by any thread.
 */
public final class Pings implements AutoCloseable {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_MICROS = 120_000_000;

    private final RawPeer peer;
    private final Recorder latencies = new Recorder(MAX_MICROS, 3);
    private final Recorder roundTrips = new Recorder(MAX_MICROS, 3);
    private final Thread thread = new Thread(this::run, "pings");
    private volatile String trouble = "";
    private volatile boolean stopping;

    /**
     * Logs in and begins.
     *
     * @throws IOException when the broker cannot be reached
     */
    public Pings(int port) throws IOException {
        peer = new RawPeer(port, 0, bytes -> {});
        peer.logIn();
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        byte[] ping = new FrameBytes(RawPeer.PING).i64(1).end();
        long due = System.nanoTime();
        try {
            while (!stopping) {
                LockSupport.parkNanos(due - System.nanoTime());
                long sent = System.nanoTime();
                peer.send(ping);
                while (peer.read().get() != (byte) RawPeer.PONG) Thread.onSpinWait();
                latencies.recordValue(Math.max(0, Math.min(MAX_MICROS, (System.nanoTime() - due) / 1000)));
                roundTrips.recordValue(Math.min(MAX_MICROS, (System.nanoTime() - sent) / 1000));
                due += PERIOD_NANOS;
            }
        } catch (IOException e) {
            if (!stopping) trouble = "the broker did not answer a ping: " + e.getMessage();
        }
    }

    /** Returns the round trips in µs since the last call. Unlike latencies, many short pauses do not add up in them. */
    public Histogram takeRoundTrips() {
        return roundTrips.getIntervalHistogram();
    }

    /** Returns the latencies in µs since the last call, each from when its ping was due. */
    public Histogram takeLatencies() {
        return latencies.getIntervalHistogram();
    }

    /** Says why there are no more answers; empty when all is well. */
    public String trouble() {
        return trouble;
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        peer.close();
    }
}
