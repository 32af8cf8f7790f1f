package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.jms.internal.transaction.BranchRequests.Request;
import org.larchmq.message.BranchId;
import org.larchmq.wire.Frames;

/**
 * Asks the store that the branches of a session belong to: over the session's transport, or, when that is gone, over
 * another one that is made for the request. Safe from any thread.
 */
public final class BranchStore {
    private final Transport transport;
    private final LarchUri uri;
    private final XaElsewhere elsewhere;
    private final XaCluster cluster;
    private final Associations associations;

    public BranchStore(
            Transport transport, LarchUri uri, XaElsewhere elsewhere, XaCluster cluster, Associations associations) {
        this.associations = associations;
        this.transport = transport;
        this.uri = uri;
        this.elsewhere = elsewhere;
        this.cluster = cluster;
        associations.members().learn(uri, transport.peer(), transport.welcome());
    }

    Transport transport() {
        return transport;
    }

    Associations associations() {
        return associations;
    }

    Associations.Place place(BranchId branch) {
        return new Associations.Place(transport.welcome().storeId(), branch);
    }

    int answerMillis() {
        return uri.options().sendTimeoutMillis();
    }

    /** @throws XAException XAER_RMFAIL when the session's transport is lost */
    void checkAlive() throws XAException {
        if (transport.end() != null) throw XaErrors.lost(JmsErrors.again(transport.end()));
    }

    private Frames.Reply call(Transport over, Request request) throws JMSException {
        return BranchRequests.call(over, request, answerMillis());
    }

    private Frames.Reply ask(Transport over, Request request) throws XAException {
        try {
            if (over.end() != null) throw JmsErrors.again(over.end());
            return call(over, request);
        } catch (JMSException e) {
            throw XaErrors.lost(e);
        }
    }

    /** Asks over the session's transport. @throws JMSException when that is lost */
    Frames.Reply askHere(Request request) throws JMSException {
        return call(transport, request);
    }

    /** Asks over the session's transport, or, when that is gone, over another one to the same store. */
    Frames.Reply ask(Request request) throws XAException {
        if (transport.end() == null) return ask(transport, request);
        return cluster.ask(transport.welcome().storeId(), request);
    }

    /** Asks the other brokers of the URI for a branch that this store does not know. */
    Frames.Reply askOthers(Request request, Frames.Reply unknown) throws XAException {
        if (!elsewhere.hasOthers()) return unknown;
        return elsewhere.askOthers(transport.welcome().storeId(), unknown, on -> call(on, request));
    }

    /** Returns the branches that recovery may end, of all brokers of the URI that can be asked. */
    List<Xid> scan() throws XAException {
        List<Xid> found = new ArrayList<>(BranchRequests.scan(this::ask));
        if (elsewhere.hasOthers()) {
            elsewhere.visitOthers(
                    transport.welcome().storeId(),
                    on -> found.addAll(BranchRequests.scan(request -> ask(on, request))));
        }
        return found;
    }
}
