package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.closing.Closing;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.compression.CompressionChoice;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Dialer;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.link.Reconnector;
import org.larchmq.jms.internal.net.DeliveryBatch;
import org.larchmq.jms.internal.net.Redirected;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.net.TransportEvents;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.jms.internal.receive.AckMode;
import org.larchmq.jms.internal.receive.ConsumerInbox;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.message.ErrorCode;
import org.larchmq.scram.SaltedPasswords;
import org.larchmq.wire.ClusterView;
import org.larchmq.wire.Frames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a connection: connects, takes its sessions along when it is started, stopped, restored or lost, and
 * closes them. Safe from any thread.
 */
final class ConnectionLife {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLife.class);

    private final ClientOptions options;
    private final CompressionChoice compression;
    private final Dialer dialer;
    private final Link link;
    private final Reconnector reconnector;
    private final ConnectionCore core;
    private final Set<SessionCore> sessions = ConcurrentHashMap.newKeySet();
    private final Closing closing;
    private final ReentrantLock lifecycle = new ReentrantLock();
    private volatile Consumer<Runnable> transportEnd = Runnable::run;
    private volatile boolean started;
    private volatile KeepAlive keepAlive;

    /** @param isRestored whether the connection is restored after a loss */
    ConnectionLife(LarchUri uri, boolean isRestored, SaltedPasswords salted, Clock clock) {
        options = uri.options();
        compression = new CompressionChoice(options.compression(), options.compressionMinBytes());
        dialer = new Dialer(uri, uri.failover(), salted, clock);
        link = new Link(isRestored, options.failoverTimeoutMillis(), clock);
        core = new ConnectionCore(options, link, dialer.identity());
        reconnector = new Reconnector(uri, this::connect, this::restore, clock);
        closing = new Closing(clock);
    }

    ConnectionCore core() {
        return core;
    }

    /** Connects and logs in. */
    void begin() throws JMSException {
        if (compression.isOn()) compression.compressor(); // a missing library must show now
        Transport first = reconnector.first();
        link.replace(first);
        if (options.keepAlive()) keepAlive = KeepAlive.start("larchmq-" + first.peer() + "-keep-alive");
        JMSException end = first.end();
        if (end != null) lost(first, end); // its events came before the link knew it
    }

    private Transport connect(LarchUri.Address broker) throws JMSException {
        String clientId = core.clientId().value();
        Events events = new Events();
        Transport made = dialer.dial(broker, clientId == null ? "" : clientId, events, reconnector::isDialing);
        if (!compression.isTaken(made.welcome().compressions())) {
            LOG.warn(
                    "LMQ605 The broker at {} does not accept messages compressed with {}; they are sent uncompressed",
                    made.peer(),
                    compression.algorithm().text());
        }
        events.transport = made;
        made.start();
        return made;
    }

    /** What happens on one transport. One that was replaced has no effect. */
    private final class Events implements TransportEvents {
        private volatile Transport transport;

        @Override
        public void delivered(DeliveryBatch batch) {
            core.deliveries().delivered(batch, transport);
        }

        @Override
        public void recalled(int consumerId) {
            core.deliveries().recalled(consumerId, transport);
        }

        @Override
        public void consumerEnded(int consumerId, ErrorCode code, String why) {
            ConsumerInbox consumer = core.deliveries().find(consumerId);
            if (consumer == null) return;
            core.consumerEnded(consumer, code, why);
            transport.outbound().appendUrgent(new Frames.CloseConsumer(0, consumerId, consumer.lastSeen())::encode);
        }

        @Override
        public void askedAboutHalf(ByteBuffer question) {
            core.halfListeners().asked(question);
        }

        @Override
        public void clusterChanged(ClusterView cluster) {
            reconnector.clusterChanged(cluster);
        }

        @Override
        public void leaseRenewed() {
            for (SessionCore session : sessions) session.parts().feed().leaseRenewed();
        }

        @Override
        public void lost(JMSException why) {
            ConnectionLife.this.lost(transport, why);
        }
    }

    // Lost and restored.

    private void lost(Transport transport, JMSException why) {
        if (core.isClosed() || transport == null || transport != link.transport()) return;
        if (!link.failsOver() || closing.hasBegun()) {
            giveUp(why);
            return;
        }
        if (why instanceof Redirected) LOG.info("{}; redirecting the connection", why.getMessage());
        else LOG.warn("LMQ602 {}; reconnecting", why.getMessage());
        for (SessionCore session : sessions) session.detach();
        reconnector.start(link, this::giveUp);
    }

    /** Moves everything to a new transport, or throws; then the next transport is tried. */
    private void restore(Transport to) throws JMSException {
        lifecycle.lock();
        try {
            for (SessionCore session : sessions) session.detach();
            core.destinations().restore(to);
            core.halfListeners().restore(to);
            for (SessionCore session : sessions) session.restore(to);
            link.replace(to);
        } finally {
            lifecycle.unlock();
        }
        LOG.info("Reconnected to the broker at {}", to.peer());
    }

    /** Ends the connection for good. */
    private void giveUp(JMSException why) {
        if (!link.end(why)) return;
        boolean isClosing = closing.hasBegun();
        for (SessionCore session : sessions) session.over(why, isClosing);
        if (!isClosing) core.tellExceptionListener(why);
        core.exceptions().afterwards(this::endKeepAlive); // the listener may connect again
    }

    private void endKeepAlive() {
        KeepAlive started = keepAlive;
        if (started != null) started.end();
    }

    // Sessions.

    /** Makes a session, which is started if the connection is. */
    SessionCore openSession(AckMode mode, boolean forBranches) throws JMSException {
        core.checkUsable();
        SessionCore session = new SessionCore(core, new SessionParts(core, link.usable(), mode, forBranches));
        session.onClose(() -> sessions.remove(session));
        lifecycle.lock();
        try {
            sessions.add(session); // first: a close that begins now finds it, or has begun before the next line
            if (closing.hasBegun()) {
                session.close(core.closeTime());
                throw JmsErrors.closed("connection");
            }
            if (session.transport() != link.transport()) session.restore(link.transport());
            if (started) session.start();
        } finally {
            lifecycle.unlock();
        }
        return session;
    }

    void start() throws JMSException {
        lifecycle.lock();
        try {
            started = true;
            for (SessionCore session : sessions) session.start();
        } finally {
            lifecycle.unlock();
        }
    }

    void stop() throws JMSException {
        for (SessionCore session : sessions) {
            if (session.parts().feed().isInListener()) {
                throw JmsErrors.illegalState(
                        "a message listener cannot stop its connection, because stop() waits for the listener");
            }
        }
        lifecycle.lock();
        try {
            started = false;
            for (SessionCore session : sessions) session.parts().inbox().setRunning(false);
        } finally {
            lifecycle.unlock();
        }
        for (SessionCore session : sessions) session.awaitListener();
    }

    /** Stops the connection and resets its sessions. Changes nothing when one of them cannot be reset now. */
    void reset() throws JMSException {
        for (SessionCore session : sessions) session.checkMayReset();
        stop();
        Ending ending = new Ending();
        for (SessionCore session : sessions) ending.step(session::reset);
        ending.end();
    }

    // Closing.

    /**
     * Sets what runs the last step of closing, which ends the transport: at once, or when the transport is no longer
     * needed.
     */
    void endTransportWith(Consumer<Runnable> runner) {
        transportEnd = runner;
    }

    void close() throws JMSException {
        if (closing.isDone()) return;
        for (SessionCore session : sessions) session.checkMayClose("closing the connection");
        if (!closing.begin()) {
            closing.await(options.closeTimeoutMillis());
            return;
        }
        CloseTime time = core.closeTime();
        new Ending()
                .step(this::stopRestoring)
                .step(() -> closeSessions(time))
                .step(core::markClosed)
                .step(() -> core.halves().end(time.forBrokerMillis()))
                .step(() -> transportEnd.accept(() -> endTransport(time)))
                .step(this::endKeepAlive)
                .step(closing::end)
                .quietly(e -> LOG.debug("The connection was not closed cleanly", e));
    }

    private void stopRestoring() {
        if (!link.failsOver() || !link.isDown()) return;
        giveUp(JmsErrors.closed("connection"));
        reconnector.stop();
    }

    /** Closes the sessions. One that is made meanwhile closes itself; see {@link #openSession}. */
    private void closeSessions(CloseTime time) throws JMSException {
        Ending ending = new Ending();
        for (SessionCore session : sessions) ending.step(() -> session.close(time));
        ending.end();
    }

    private void endTransport(CloseTime time) {
        new Ending()
                .step(() -> sayGoodBye(time))
                .step(() -> link.end(JmsErrors.closed("connection")))
                .step(() -> link.transport().close())
                .step(reconnector::stop)
                .quietly(e -> LOG.debug("The transport was not closed cleanly", e));
    }

    private void sayGoodBye(CloseTime time) throws JMSException {
        if (!link.isDown()) link.transport().sayGoodBye(time.forBrokerMillis());
    }
}
