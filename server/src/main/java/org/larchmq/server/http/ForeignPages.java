package org.larchmq.server.http;

import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpURI;
import org.larchmq.server.monitor.AdminError;

/**
 * Refuses what a page of another site makes a browser send. Such a page has no token, but it could read the metrics of a port on
 * the loopback address, guess passwords there, and so lock users out. A proxy on port 80 or 443 needs no configuration.
 */
final class ForeignPages {
    /** Hosts that nobody else can point at this machine. */
    private static final Pattern OWN_HOST = Pattern.compile("(?i)(.+\\.)?localhost\\.?|[\\d.]+|\\[.+]");

    private static final int HTTP_PORT = 80;

    private ForeignPages() {}

    /** @throws org.larchmq.server.monitor.AdminException FORBIDDEN */
    static void refuse(Asked asked) {
        if (isRebound(asked)) {
            throw AdminError.FORBIDDEN.because(
                    "this port is on the loopback address, but the Host header names another host",
                    "write localhost or an IP address; let a proxy send that as Host");
        }
        // A browser sends JSON to another site only after asking for permission, which is never given.
        boolean isJson = asked.header("Content-Type").toLowerCase(Locale.ROOT).startsWith("application/json");
        if (asked.request().getMethod().equals("POST")
                && !asked.header("Origin").isEmpty()
                && !isJson) {
            throw AdminError.FORBIDDEN.because(
                    "the request may be a cross-site request (CSRF)", "send 'Content-Type: application/json'");
        }
    }

    /** Recognizes DNS rebinding: a page calls our port, or a tunnel to it, by the host of its own site. */
    private static boolean isRebound(Asked asked) {
        HttpURI named = asked.request().getHttpURI();
        return !asked.isEncrypted()
                && asked.request().getConnectionMetaData().getLocalSocketAddress() instanceof InetSocketAddress local
                && local.getAddress().isLoopbackAddress()
                && isForeign(named.getHost(), named.getPort(), local.getPort());
    }

    /**
     * A host without a port counts as that of a proxy, unless our own port is the one that browsers leave out.
     *
     * @param namedPort negative when the request names none
     */
    static boolean isForeign(String namedHost, int namedPort, int ownPort) {
        boolean isProxy = namedPort < 0 && ownPort != HTTP_PORT;
        return !isProxy && !OWN_HOST.matcher(namedHost).matches();
    }
}
