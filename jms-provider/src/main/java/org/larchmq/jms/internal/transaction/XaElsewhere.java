package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.transaction.xa.XAException;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.link.Dialer;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.link.Redirects;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.net.TransportEvents;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.Frames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the brokers of a URI over transports that are made for one request: the broker whose connection is lost, or,
 * when that does not know a branch, the others. Only the store that a branch belongs to can answer for it, so no branch
 * may be called unknown while one of the brokers cannot be asked, unless the leader of its cluster has answered for it.
 * Safe from any thread.
 */
public final class XaElsewhere {
    private static final Logger LOG = LoggerFactory.getLogger(XaElsewhere.class);

    private final LarchUri uri;
    private final Dialer dialer;
    private final ClusterMembers members;

    public XaElsewhere(LarchUri uri, Dialer dialer, Associations associations) {
        this(uri, dialer, associations.members());
    }

    XaElsewhere(LarchUri uri, Dialer dialer, ClusterMembers members) {
        this.uri = uri;
        this.dialer = dialer;
        this.members = members;
    }

    /** Asks one broker for all that it knows. */
    interface Visit {
        void to(Transport broker) throws XAException;
    }

    /** Does work over a transport that is made for it. */
    <T> T over(LarchUri.Address broker, Link.Work<T> work) throws JMSException {
        Transport made = dial(broker);
        try {
            members.learn(uri, broker.toString(), made.welcome());
            made.start();
            return work.on(made);
        } finally {
            new Ending()
                    .step(() -> made.sayGoodBye(uri.options().closeTimeoutMillis()))
                    .step(made::close)
                    .quietly(e -> LOG.debug("The connection to {} was not closed cleanly", broker, e));
        }
    }

    /** Connects to a broker, or to the one that it names as the leader of its cluster. */
    private Transport dial(LarchUri.Address broker) throws JMSException {
        return Redirects.follow(broker, at -> dialer.dial(at, "", TransportEvents.NONE, socket -> {}));
    }

    boolean hasOthers() {
        return uri.brokers().size() > 1;
    }

    /**
     * Asks the broker that has this store, at most once. Several addresses may lead to the store, and it would call a
     * branch unknown that the first request has ended.
     *
     * @throws XAException XAER_RMFAIL when no candidate that can be reached has it, or the answer is lost
     */
    Frames.Reply askStore(UUID storeId, Collection<LarchUri.Address> candidates, Link.Work<Frames.Reply> question)
            throws XAException {
        Exception why = null;
        AtomicBoolean isAsked = new AtomicBoolean();
        for (LarchUri.Address broker : candidates) {
            try {
                Frames.Reply reply = over(broker, on -> {
                    if (!has(on, storeId)) return null;
                    isAsked.set(true);
                    return question.on(on);
                });
                if (reply != null) return reply;
                if (why == null) why = new JMSException("the broker at " + broker + " has another store");
            } catch (JMSException e) {
                if (isAsked.get()) throw XaErrors.lost(e);
                why = e;
            }
        }
        throw XaErrors.of(
                XAException.XAER_RMFAIL,
                "the broker that the branch belongs to is unreachable: " + why.getMessage(),
                why);
    }

    private static boolean has(Transport broker, UUID storeId) {
        return broker.welcome().storeId().equals(storeId);
    }

    /**
     * Asks the brokers that have other stores, until one knows the branch.
     *
     * @param unknown the answer of the broker that has this store
     * @return the answer of the broker that knows the branch, or {@code unknown} when none does
     * @throws XAException XAER_RMFAIL when one of them cannot be asked, and is not known to have this store
     */
    Frames.Reply askOthers(UUID storeId, Frames.Reply unknown, Link.Work<Frames.Reply> question) throws XAException {
        Map<LarchUri.Address, JMSException> failures = new LinkedHashMap<>();
        for (LarchUri.Address broker : uri.brokers()) {
            try {
                Frames.Reply reply = over(broker, on -> has(on, storeId) ? unknown : question.on(on));
                if (reply.code() != ErrorCode.XA_UNKNOWN) return reply;
            } catch (JMSException e) {
                failures.put(broker, e);
            }
        }
        failures.keySet().removeIf(broker -> members.isMember(broker, storeId)); // after all have said what they know
        if (failures.isEmpty()) return unknown;
        JMSException unreachable = failures.values().iterator().next();
        throw XaErrors.of(
                XAException.XAER_RMFAIL,
                "the broker does not know the branch, and another broker of the URI, which may know it, is"
                        + " unreachable: " + unreachable.getMessage(),
                unreachable);
    }

    /**
     * Visits each broker that has another store and can be reached. The transaction manager will come back for the
     * rest.
     */
    void visitOthers(UUID storeId, Visit visit) {
        for (LarchUri.Address broker : uri.brokers()) {
            try {
                XAException failure = over(broker, on -> has(on, storeId) ? null : visit(on, visit));
                if (failure != null) warn(broker, failure);
            } catch (JMSException e) {
                warn(broker, e);
            }
        }
    }

    private static XAException visit(Transport broker, Visit visit) {
        try {
            visit.to(broker);
            return null;
        } catch (XAException e) {
            return e;
        }
    }

    private static void warn(LarchUri.Address broker, Exception e) {
        LOG.warn("LMQ621 The broker at {} cannot be queried for its prepared XA branches: {}", broker, e.getMessage());
    }
}
