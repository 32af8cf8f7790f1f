package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import jakarta.jms.XAQueueConnection;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XATopicConnection;
import jakarta.jms.XATopicSession;
import org.larchmq.jms.internal.link.Dialer;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.jms.internal.options.Option;
import org.larchmq.jms.internal.receive.AckMode;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.jms.internal.transaction.Associations;
import org.larchmq.jms.internal.transaction.BranchStore;
import org.larchmq.jms.internal.transaction.SessionXaResource;
import org.larchmq.jms.internal.transaction.XaBranches;
import org.larchmq.scram.SaltedPasswords;

/**
 * A connection whose sessions can take part in distributed transactions. Closing it leaves their work to the
 * transaction manager (Javadoc of {@code Connection.close}): the transport stays open until the last branch is prepared
 * or has ended. A lost connection is not restored, because the transaction manager recovers.
 */
public final class LarchXaConnection extends LarchConnection implements XAQueueConnection, XATopicConnection {
    private final XaBranches branches = new XaBranches();
    private final LarchUri anonymous;
    private final Dialer elsewhere;
    private final Associations associations;

    private LarchXaConnection(LarchUri uri, ConnectionLife life, Associations associations, SaltedPasswords salted) {
        super(uri, life);
        this.associations = associations;
        anonymous = uri.withOptions(uri.options().with(Option.CLIENT_ID, ""));
        elsewhere = new Dialer(anonymous, false, salted, core().clock());
        life.endTransportWith(branches::whenNone);
    }

    /** @throws JMSException when there is no broker or it refuses the login */
    public static LarchXaConnection open(LarchUri uri, Associations associations, SaltedPasswords salted)
            throws JMSException {
        ConnectionLife life = new ConnectionLife(uri, false, salted, Clock.SYSTEM);
        life.begin();
        return new LarchXaConnection(uri, life, associations, salted);
    }

    @Override
    public LarchXaSession createXASession() throws JMSException {
        SessionCore session = life().openSession(AckMode.of(LarchXaSession.AUTO_ACKNOWLEDGE, core().options()), true);
        session.shards().on(core().shards().home().name());
        BranchStore store = new BranchStore(session.transport(), anonymous, elsewhere, associations);
        SessionXaResource resource =
                new SessionXaResource(session, session.parts().branchWork(), branches, store, core().clock());
        return new LarchXaSession(session, this, resource);
    }

    @Override
    public XAQueueSession createXAQueueSession() throws JMSException {
        return createXASession();
    }

    @Override
    public XATopicSession createXATopicSession() throws JMSException {
        return createXASession();
    }
}
