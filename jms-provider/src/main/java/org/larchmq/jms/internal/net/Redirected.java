package org.larchmq.jms.internal.net;

import jakarta.jms.JMSException;
import org.larchmq.jms.error.ClientError;
import org.larchmq.wire.BrokerAddress;
import org.larchmq.wire.RedirectFrame;

/** Another broker of the cluster serves clients. */
public final class Redirected extends JMSException {
    private static final long serialVersionUID = 1;

    private final transient BrokerAddress leader;

    Redirected(String peer, RedirectFrame to) {
        super(
                "the broker at " + peer + " is not the leader; the leader is at " + to.leader(),
                ClientError.CONNECTION_LOST.text());
        leader = to.leader();
    }

    /** Where to connect instead. */
    public BrokerAddress leader() {
        return leader;
    }
}
