package org.larchmq.broker.settings;

import java.util.Objects;
import org.larchmq.tls.TlsFiles;

/**
 * How a broker is reached from other machines.
 *
 * @param port               for clients that speak TLS, on the address network.host; 0 for any free one
 * @param files              what the broker shows and trusts; null when it has no TLS
 * @param clientCertificates whether clients show one
 * @param insecure           whether other machines may connect without TLS
 * @param paceHandshakes     whether an address has to wait whose handshakes lead to no login
 */
public record TlsSettings(
        int port, TlsFiles files, ClientCertificates clientCertificates, boolean insecure, boolean paceHandshakes) {
    /** Loopback addresses only, without TLS. */
    public static final TlsSettings NONE = new TlsSettings(0, null, ClientCertificates.NO, false);

    /** Whether clients show a certificate, which one of the trusted ones has signed. */
    public enum ClientCertificates {
        NO,
        ASKED,
        REQUIRED
    }

    public TlsSettings {
        Objects.requireNonNull(clientCertificates, "clientCertificates");
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("network.tlsPort must be from 0 to 65535, is " + port);
        }
        if (files != null && files.certificate() == null) {
            throw new IllegalArgumentException("tls.certificate must be set for TLS");
        }
        if (clientCertificates != ClientCertificates.NO && (files == null || files.trust() == null)) {
            throw new IllegalArgumentException("tls.trust must be set to verify client certificates");
        }
    }

    /** Makes settings with paced handshakes. */
    public TlsSettings(int port, TlsFiles files, ClientCertificates clientCertificates, boolean insecure) {
        this(port, files, clientCertificates, insecure, true);
    }

    public boolean isOn() {
        return files != null;
    }
}
