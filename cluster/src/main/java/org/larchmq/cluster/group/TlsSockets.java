package org.larchmq.cluster.group;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.DefaultSocketFactory;
import org.larchmq.cluster.link.MutualTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the two kinds of sockets that JGroups' TCP asks for, each connection with the certificate that is current then. */
final class TlsSockets extends DefaultSocketFactory {
    private static final Logger LOG = LoggerFactory.getLogger(Group.class);
    /** JGroups has no limit of its own, and sends the heartbeats to all members on the thread that waits. */
    private static final int HANDSHAKE_SILENCE_MILLIS = 3_000;

    private final MutualTls tls;
    private final int handshakeSilenceMillis;

    TlsSockets(MutualTls tls) {
        this(tls, HANDSHAKE_SILENCE_MILLIS);
    }

    TlsSockets(MutualTls tls, int handshakeSilenceMillis) {
        super(null, null); // any other kind of socket fails, and is not made without TLS
        this.tls = tls;
        this.handshakeSilenceMillis = handshakeSilenceMillis;
    }

    @Override
    public Socket createSocket(String service) throws IOException {
        SSLSocket socket = (SSLSocket) tls.context().getSocketFactory().createSocket();
        socket.setSSLParameters(MutualTls.parameters());
        socket.setSoTimeout(handshakeSilenceMillis);
        socket.addHandshakeCompletedListener(completed -> permitSilence(socket));
        return socket;
    }

    private static void permitSilence(Socket socket) {
        try {
            socket.setSoTimeout(0);
        } catch (SocketException e) {
            LOG.debug("A connection of JGroups has ended with its handshake", e);
        }
    }

    @Override
    public ServerSocket createServerSocket(String service) throws IOException {
        return new TlsListener(tls);
    }
}
