package org.larchmq.jms.internal.link;

import jakarta.jms.JMSException;
import org.larchmq.jms.internal.net.Redirected;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.options.LarchUri;

/** Follows the brokers of a cluster to its leader. */
public final class Redirects {
    /** So many brokers in a row may name another one. */
    private static final int LIMIT = 3;

    private Redirects() {}

    /** Connects to a broker, or to the one that it names as the leader. @throws Redirected when they do not agree yet */
    public static Transport follow(LarchUri.Address broker, Reconnector.Connector connector) throws JMSException {
        LarchUri.Address at = broker;
        for (int redirects = 0; ; redirects++) {
            try {
                return connector.connect(at);
            } catch (Redirected elsewhere) {
                if (redirects == LIMIT) throw elsewhere;
                at = KnownBrokers.address(elsewhere.leader());
            }
        }
    }
}
