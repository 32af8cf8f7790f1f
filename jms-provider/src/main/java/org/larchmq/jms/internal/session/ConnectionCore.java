package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.half.HalfListeners;
import org.larchmq.jms.internal.half.Halves;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.link.BrokerDestinations;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.link.ProducerIdentity;
import org.larchmq.jms.internal.message.ObjectTrust;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.receive.ConsumerInbox;
import org.larchmq.jms.internal.receive.Deliveries;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.ClientIdentity;

/** What the sessions of one connection share. Safe from any thread. */
final class ConnectionCore {
    private final ClientOptions options;
    private final ObjectTrust trust;
    private final Link link;
    private final ClientIdentity identity;
    private final BrokerDestinations destinations;
    private final Halves halves;
    private final HalfListeners halfListeners;
    private final Deliveries deliveries = new Deliveries();
    private final ExceptionReports exceptions = new ExceptionReports();
    private final ClientId clientId;
    private final AtomicInteger sessions = new AtomicInteger();
    private final AtomicInteger producers = new AtomicInteger();
    private final AtomicLong transactions = new AtomicLong();
    private volatile boolean closed;

    ConnectionCore(ClientOptions options, Link link, ClientIdentity identity) {
        this.options = options;
        this.link = link;
        this.identity = identity;
        trust = new ObjectTrust(options.trustedPackages());
        destinations = new BrokerDestinations(link, options.requestTimeoutMillis());
        halves = new Halves(link, destinations, options);
        halfListeners = new HalfListeners(halves, trust);
        clientId = new ClientId(options.clientId());
    }

    ClientOptions options() {
        return options;
    }

    ObjectTrust trust() {
        return trust;
    }

    Link link() {
        return link;
    }

    Clock clock() {
        return link.clock();
    }

    BrokerDestinations destinations() {
        return destinations;
    }

    /** Makes requests about half messages. */
    Halves halves() {
        return halves;
    }

    /** Answers the broker's questions about half messages. */
    HalfListeners halfListeners() {
        return halfListeners;
    }

    Deliveries deliveries() {
        return deliveries;
    }

    ExceptionReports exceptions() {
        return exceptions;
    }

    ClientId clientId() {
        return clientId;
    }

    /** Starts the time that closing something may take. */
    CloseTime closeTime() {
        return new CloseTime(options.closeTimeoutMillis(), clock());
    }

    /** Names the threads of the next session. */
    String nextSessionName() {
        return "larchmq-" + link.transport().peer() + "-session-" + sessions.incrementAndGet();
    }

    /** Makes the identity of the next session as a producer. */
    ProducerIdentity nextProducer(Binding binding) {
        return new ProducerIdentity(binding, identity, producers.incrementAndGet());
    }

    long nextTransactionId() {
        return transactions.incrementAndGet();
    }

    /**
     * Ends a consumer that the broker has ended, or does not make again after a loss. Its receivers, or the exception
     * listener, are told.
     */
    void consumerEnded(ConsumerInbox consumer, ErrorCode code, String text) {
        deliveries.remove(consumer);
        JMSException why =
                JmsErrors.refused(code, "the broker has closed a consumer of " + consumer.destination() + ": " + text);
        consumer.session().fail(consumer, why);
        if (consumer.listener() != null) tellExceptionListener(why);
    }

    /** Tells the application's exception listener. */
    void tellExceptionListener(JMSException why) {
        exceptions.tell(why, "larchmq-" + link.transport().peer() + "-exceptions");
    }

    void markClosed() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    void checkOpen() throws JMSException {
        if (closed) throw JmsErrors.closed("connection");
    }

    /** Checks that the connection is open and not lost for good, and takes note of its use. */
    void checkUsable() throws JMSException {
        checkOpen();
        clientId.markUsed();
        JMSException end = link.end();
        if (end != null) throw JmsErrors.again(end);
    }
}
