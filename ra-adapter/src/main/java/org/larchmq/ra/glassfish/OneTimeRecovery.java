package org.larchmq.ra.glassfish;

import jakarta.jms.JMSException;
import org.larchmq.jms.LarchXAConnectionFactory;

/** Keeps GlassFish from recovering without the broker: it recovers once for each start, and passes over a resource that fails. */
public final class OneTimeRecovery {
    /** Only the caller tells recovery from a ping of the pool, which must fail at once. */
    private static final String RECOVERY = "com.sun.enterprise.transaction.jts.ResourceRecoveryManagerImpl";

    private OneTimeRecovery() {}

    /**
     * Waits until the broker accepts a login or the thread is interrupted, if the caller is GlassFish's recovery.
     *
     * @param broker loses its client id in that case
     */
    public static void awaitBroker(LarchXAConnectionFactory broker) {
        if (!Outage.isCalledBy(RECOVERY)) return;
        broker.setClientId("");
        Outage outage = new Outage("recovery of transactions");
        while (true) {
            try {
                broker.createXAConnection().close();
                return;
            } catch (JMSException e) {
                if (!outage.pause(e)) return;
            }
        }
    }
}
