package org.larchmq.cluster.group;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.DefaultSocketFactory;
import org.larchmq.cluster.link.MutualTls;

/** Makes the two kinds of sockets that JGroups' TCP asks for, each connection with the certificate that is current then. */
final class TlsSockets extends DefaultSocketFactory {
    private final MutualTls tls;

    TlsSockets(MutualTls tls) {
        super(null, null); // any other kind of socket fails, and is not made without TLS
        this.tls = tls;
    }

    @Override
    public Socket createSocket(String service) throws IOException {
        return mutual(tls.context().getSocketFactory().createSocket());
    }

    @Override
    public ServerSocket createServerSocket(String service) throws IOException {
        return new ServerSocket() {
            @Override
            public Socket accept() throws IOException {
                Socket plain = super.accept();
                return mutual(tls.context().getSocketFactory().createSocket(plain, null, true));
            }
        };
    }

    private static Socket mutual(Socket socket) {
        ((SSLSocket) socket).setSSLParameters(MutualTls.parameters());
        return socket;
    }
}
