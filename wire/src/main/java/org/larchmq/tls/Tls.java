package org.larchmq.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * What the files of one end hold, ready for connections. Immutable.
 *
 * @param certificate   own certificate; null for none
 * @param firstToExpire the own certificate, or a signer in its file that expires earlier; null for none
 * @param trusted the trust anchors
 */
public record Tls(
        SSLContext context,
        X509Certificate certificate,
        X509Certificate firstToExpire,
        List<X509Certificate> trusted) {}
