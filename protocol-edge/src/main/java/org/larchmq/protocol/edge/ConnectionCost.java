package org.larchmq.protocol.edge;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.larchmq.protocol.net.LoginDelays;

/** Adds up what one connection costs the broker, and charges its address if it breaks off. On the connection's loop. */
public final class ConnectionCost {
    /** An estimate for accepting a connection, logging it in and closing it; none of this happens in its turns. */
    private static final long CONNECTING_NANOS = 250_000;

    /** An estimate for reading a byte from the network and writing it to the log. */
    private static final long BYTE_NANOS = 2;

    private final LoginDelays delays;
    private final InetAddress address; // null when the peer was gone before it was asked for
    private long readBytes;
    private boolean isClosedCleanly;

    public ConnectionCost(LoginDelays delays, SocketAddress peer) {
        this.delays = delays;
        this.address = peer instanceof InetSocketAddress known ? known.getAddress() : null;
    }

    public long loginDelayMillis(long nowNanos) {
        return delays.delayMillis(address, nowNanos);
    }

    public void read(int bytes) {
        readBytes += bytes;
    }

    /** Notes that the client has sent CLOSE, or that the broker sends it elsewhere. */
    public void closedCleanly() {
        isClosedCleanly = true;
    }

    /** Settles the account. A connection that sent nothing is free: load balancers check a port that way. */
    public void ended(long turnNanos, long nowNanos) {
        if (isClosedCleanly || readBytes == 0) return;
        delays.charge(address, CONNECTING_NANOS + BYTE_NANOS * readBytes + turnNanos, nowNanos);
    }
}
