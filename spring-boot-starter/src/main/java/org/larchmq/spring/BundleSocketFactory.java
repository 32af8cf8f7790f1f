package org.larchmq.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslOptions;

/** Creates sockets from the current state of an SSL bundle, so that new connections use reloaded certificates. */
@NullMarked
final class BundleSocketFactory extends SSLSocketFactory {
    private final Supplier<SslBundle> bundle;

    BundleSocketFactory(Supplier<SslBundle> bundle) {
        this.bundle = bundle;
        delegate(); // reports unreadable keys at startup
    }

    private SSLSocketFactory delegate() {
        return bundle.get().createSslContext().getSocketFactory();
    }

    private Socket configured(Socket socket) {
        SslOptions options = bundle.get().getOptions();
        SSLSocket ssl = (SSLSocket) socket;
        if (options.getCiphers() != null) ssl.setEnabledCipherSuites(options.getCiphers());
        if (options.getEnabledProtocols() != null) ssl.setEnabledProtocols(options.getEnabledProtocols());
        return ssl;
    }

    @Override
    public Socket createSocket(Socket socket, String host, int port, boolean autoClose) throws IOException {
        return configured(delegate().createSocket(socket, host, port, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return configured(delegate().createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return configured(delegate().createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return configured(delegate().createSocket(host, port, localHost, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return configured(delegate().createSocket(host, port, localHost, localPort));
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return delegate().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return delegate().getSupportedCipherSuites();
    }
}
