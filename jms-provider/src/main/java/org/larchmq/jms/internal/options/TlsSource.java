package org.larchmq.jms.internal.options;

import java.io.IOException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.NullMarked;

/** Supplies the TLS configuration for each connection attempt, so that a reconnect uses renewed certificates. */
@NullMarked
@FunctionalInterface
public interface TlsSource {
    SSLSocketFactory socketFactory() throws IOException;
}
