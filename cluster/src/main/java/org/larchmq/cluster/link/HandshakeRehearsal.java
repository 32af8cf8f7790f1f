package org.larchmq.cluster.link;

import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
import org.larchmq.tls.Tls;

/** Runs the handshake between two brokers in memory, so that certificates are judged exactly as a peer would judge them. */
@NullMarked
final class HandshakeRehearsal {
    private static final int MAX_ROUNDS = 100;
    private static final int BUFFER_BYTES = 128 << 10;

    private HandshakeRehearsal() {}

    /** Returns why one end could not connect to the other; empty if it can. */
    static Optional<String> failure(Tls dialing, Tls accepting) {
        SSLEngine client = MutualTls.engine(dialing.context(), true);
        SSLEngine server = MutualTls.engine(accepting.context(), false);
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            client.beginHandshake();
            server.beginHandshake();
            for (int round = 0; round < MAX_ROUNDS; round++) {
                step(client, toClient, toServer);
                step(server, toServer, toClient);
                if (isDone(client) && isDone(server)) return Optional.empty();
            }
            return Optional.of("the handshake does not complete");
        } catch (SSLException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isDone(SSLEngine engine) {
        return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING
                && engine.getSession().isValid();
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.unwrap(in.flip(), ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) task.run();
        engine.wrap(ByteBuffer.allocate(0), out);
    }
}
