package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.closing.Closing;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.PinnedUser;
import org.larchmq.jms.internal.net.LoginCache;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.jms.internal.receive.AckMode;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.routing.Routes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a connection: connects, takes its sessions along when it is started, stopped or lost, and
 * closes them. Safe from any thread.
 */
final class ConnectionLife {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLife.class);

    private final ClientOptions options;
    private final ShardConnections shards;
    private final ConnectionCore core;
    private final Set<SessionCore> sessions = ConcurrentHashMap.newKeySet();
    private final Closing closing;
    private final ReentrantLock lifecycle = new ReentrantLock();
    private volatile Consumer<Runnable> transportEnd = Runnable::run;
    private volatile boolean started;
    private volatile KeepAlive keepAlive;

    /** @param isRestored whether the connection is restored after a loss */
    ConnectionLife(LarchUri uri, boolean isRestored, LoginCache logins, PinnedUser user, Clock clock) {
        options = uri.options();
        core = new ConnectionCore(uri, isRestored, logins, user, clock, this::giveUp);
        shards = core.shards();
        closing = new Closing(clock);
    }

    ConnectionCore core() {
        return core;
    }

    /** Connects and logs in. */
    void begin() throws JMSException {
        if (core.compression().isOn()) core.compression().compressor(); // a missing library must show now
        shards.home().connectNow();
        if (core.clientId().value() != null && !shards.home().name().equals(Routes.MAIN)) claimClientId();
        if (options.keepAlive())
            keepAlive = KeepAlive.start("larchmq-" + core.link().transport().peer() + "-keep-alive");
        if (core.link().end() != null) endKeepAlive();
    }

    /** Logs in on main. If that is down, the attempts go on in the background, and a conflict then ends the connection. */
    private void claimClientId() throws JMSException {
        try {
            if (shards.isReachable(Routes.MAIN)) return;
            JMSException refusal = core.link().end();
            if (refusal != null) throw JmsErrors.again(refusal);
        } catch (JMSException e) {
            close();
            throw e;
        }
    }

    /** Ends the connection for good. */
    private void giveUp(JMSException why) {
        if (!shards.end(why)) return;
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
        SessionCore session = new SessionCore(core, mode, forBranches);
        if (!shards.routes().isSharded()) session.shards().on(Routes.MAIN);
        session.onClose(() -> sessions.remove(session));
        lifecycle.lock();
        try {
            sessions.add(session); // first: a close that begins now finds it, or has begun before the next line
            if (closing.hasBegun()) {
                session.close(core.closeTime());
                throw JmsErrors.closed("connection");
            }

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
            // before any credit, so that an exclusive queue chooses the oldest of these consumers
            for (SessionCore session : sessions) session.inboxes().setRunning(true);
            for (SessionCore session : sessions) session.start();
        } finally {
            lifecycle.unlock();
        }
    }

    void stop() throws JMSException {
        for (SessionCore session : sessions) {
            if (session.feed().isInListener()) {
                throw JmsErrors.illegalState(
                        "a message listener cannot stop its connection, because stop() waits for the listener");
            }
        }
        lifecycle.lock();
        try {
            started = false;
            for (SessionCore session : sessions) session.inboxes().setRunning(false);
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
                .step(() -> shards.all().forEach(shard -> shard.halves().end(time.forBrokerMillis())))
                .step(() -> transportEnd.accept(() -> shards.close(time)))
                .step(() -> core.clientId().release(shards, time))
                .step(this::endKeepAlive)
                .step(closing::end)
                .quietly(e -> LOG.debug("The connection was not closed cleanly", e));
    }

    private void stopRestoring() {
        shards.beginClosing();
        if (!core.link().reconnects()) return;
        if (!shards.isAnyConnected()) giveUp(JmsErrors.closed("connection"));
        for (ShardConnection shard : shards.all()) if (shard.link().isDown()) shard.stopRestoring();
    }

    /** Closes the sessions. One that is made meanwhile closes itself; see {@link #openSession}. */
    private void closeSessions(CloseTime time) throws JMSException {
        Ending ending = new Ending();
        for (SessionCore session : sessions) ending.step(() -> session.close(time));
        ending.end();
    }
}
