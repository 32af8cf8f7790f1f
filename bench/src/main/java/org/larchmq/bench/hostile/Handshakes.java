package org.larchmq.bench.hostile;

import java.io.IOException;
import java.net.InetSocketAddress;

/** Asks a broker by hand-made frames what an application does not get to know. */
public final class Handshakes {
    private Handshakes() {}

    /**
     * Whether a broker serves clients itself: in a cluster the others send them on, or have them wait.
     *
     * @param waitMillis how long its answer may take
     */
    public static boolean isWelcome(String host, int port, int waitMillis) {
        try (RawPeer peer = new RawPeer(new InetSocketAddress(host, port), waitMillis, 0, frame -> {})) {
            peer.waitAtMost(waitMillis);
            peer.offerRouting();
            peer.logIn();
            return true;
        } catch (IOException e) {
            return false; // it is down, paused, or leads nobody
        }
    }
}
