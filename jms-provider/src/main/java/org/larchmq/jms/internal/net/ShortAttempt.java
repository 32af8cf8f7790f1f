package org.larchmq.jms.internal.net;

import jakarta.jms.JMSException;
import java.io.Closeable;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.Future;

/** Ends an attempt to connect before its connect timeout, by closing its socket. For the thread that connects. */
public final class ShortAttempt implements AutoCloseable {
    private final int millis;
    private final boolean includesLogin;
    private Future<?> timer;
    private volatile boolean isCutShort;

    /**
     * @param millis        for each address of the broker
     * @param includesLogin whether the login has to be over by then; otherwise the broker's machine only has to answer
     */
    public ShortAttempt(int millis, boolean includesLogin) {
        this.millis = millis;
        this.includesLogin = includesLogin;
    }

    /** Whether a connection has ended because its broker fell silent. */
    public static boolean isSilence(JMSException end) {
        return end.getCause() instanceof SocketTimeoutException;
    }

    /** Takes a socket that is about to be connected. */
    public void watch(Closeable dialing) {
        close();
        if (!(dialing instanceof Socket socket)) return;
        timer = SharedTimer.once(millis, () -> {
            if (socket.isConnected() && !includesLogin) return;
            isCutShort = true;
            Transport.closeQuietly(socket);
        });
    }

    /** Whether a socket was closed because its time was over. */
    public boolean isCutShort() {
        return isCutShort;
    }

    public int millis() {
        return millis;
    }

    /** Leaves the socket alone from now on. */
    @Override
    public void close() {
        if (timer != null) timer.cancel(false);
    }
}
