package org.larchmq.ra.inbound;

import jakarta.jms.JMSException;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import jakarta.resource.spi.work.Work;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.larchmq.jms.spi.BackOff;

/**
 * Keeps one message-driven bean connected, until it is deactivated.
 *
 * <pre>
 * | state      | threads of the server | next                                                              |
 * | connecting | one                   | connected; pausing, when that fails or the server has no thread   |
 * | pausing    | none                  | connecting                                                        |
 * | connected  | one per message       | pausing, when the connection is lost                              |
 * | over       | none                  | comes after each of them, by {@link #end}                         |
 * </pre>
 *
 * Safe from any thread.
 */
public final class EndpointActivation implements Work {
    private static final Logger LOG = System.getLogger(EndpointActivation.class.getName());

    /** The error codes of a broker that is away; one outage brings several of them. */
    private static final Set<String> AWAY = Set.of(
            "LARCH-15-STOPPING",
            "LARCH-33-NOT_LEADER",
            "LARCH-102-TIMEOUT",
            "LARCH-103-CONNECTION_LOST",
            "LARCH-111-CONNECT");

    private final MessageEndpointFactory endpoints;
    private final Subscription subscription;
    private final BrokerSource broker;
    private final Reconnecting reconnecting;
    private final Server server;
    private final BackOff pauses;
    private final Set<String> loggedCauses = new HashSet<>();
    private final ReentrantLock lock = new ReentrantLock();
    private Listening listening;
    private boolean isConnecting = true;
    private long attempts;
    private boolean over;

    public EndpointActivation(
            MessageEndpointFactory endpoints,
            Subscription subscription,
            BrokerSource broker,
            Reconnecting reconnecting,
            Server server) {
        this.endpoints = endpoints;
        this.subscription = subscription;
        this.broker = broker;
        this.reconnecting = reconnecting;
        this.server = server;
        pauses = new BackOff(reconnecting.initialDelayMillis(), reconnecting.maxDelayMillis(), 2);
    }

    /** Connects in a thread of the server, as soon as there is one. Returns at once. */
    public void begin() {
        try {
            server.threads().scheduleWork(this);
        } catch (ResourceException | RuntimeException e) {
            failed("the server has no thread for it", e);
        }
    }

    /** Ends the connection. Returns when no instance of the bean works on a message, or the close timeout is over. */
    public void end() {
        Listening last;
        lock.lock();
        try {
            over = true;
            last = listening;
        } finally {
            lock.unlock();
        }
        if (last != null) last.close();
    }

    private boolean isOver() {
        lock.lock();
        try {
            return over;
        } finally {
            lock.unlock();
        }
    }

    private void pause() {
        TimerTask next = new TimerTask() {
            @Override
            public void run() {
                if (!isOver()) begin();
            }
        };
        try {
            server.timer().schedule(next, TimeUnit.NANOSECONDS.toMillis(pauses.nextNanos()));
        } catch (IllegalStateException e) {
            LOG.log(Level.DEBUG, "The resource adapter has been stopped", e);
        }
    }

    /** Ends a lost connection and pauses, or else connects once. */
    @Override
    public void run() {
        Listening lost;
        lock.lock();
        try {
            if (over) return;
            lost = listening;
        } finally {
            lock.unlock();
        }
        if (lost != null) {
            lost.close();
            lock.lock();
            try {
                listening = null;
            } finally {
                lock.unlock();
            }
            // a broker that drops each connection must not be flooded
            failed("the connection was lost, or the broker closed the consumer", null);
            return;
        }
        try {
            connect();
        } catch (Exception | LinkageError e) { // from an application's JNDI, too
            failed(e.getMessage(), e);
        }
    }

    @Override
    public void release() {
        // servers call this after each run, too; the deactivation ends what is under way
    }

    private void connect() throws Exception {
        Listening made = Listening.open(endpoints, subscription, broker.factory(), server, this::mayBeLost);
        boolean isInUse = false;
        try {
            lock.lock();
            try {
                if (over) return;
                made.start();
                listening = made;
                isConnecting = false;
                isInUse = true;
                loggedCauses.clear();
                attempts = 0;
                pauses.reset();
            } finally {
                lock.unlock();
            }
        } finally {
            if (!isInUse) made.close();
        }
        LOG.log(Level.INFO, "{0} listens to {1}", nameOf(endpoints), subscription);
        mayBeLost(); // meanwhile
    }

    /** Connects again if the connection is lost. Called whenever the client reports a failure. */
    private void mayBeLost() {
        lock.lock();
        try {
            if (over || isConnecting || listening.isAlive()) return;
            isConnecting = true;
        } finally {
            lock.unlock();
        }
        begin();
    }

    /** Returns the name of the bean's class; of some servers only a name that they have made. */
    public static String nameOf(MessageEndpointFactory endpoints) {
        Class<?> type = endpoints.getEndpointClass();
        return type == null ? endpoints.getActivationName() : type.getName();
    }

    /** Tries again later. Warns once per outage, and again when the kind of cause changes, as to a refused login. */
    private void failed(String why, Throwable cause) {
        lock.lock();
        try {
            if (over) return;
            String what = "The message-driven bean " + nameOf(endpoints) + " cannot listen to " + subscription + " at "
                    + broker;
            if (attempts++ == reconnecting.maxAttempts()) {
                LOG.log(
                        Level.ERROR,
                        "LMQ703 " + what + ", and stops retrying (maxReconnectAttempts=" + reconnecting.maxAttempts()
                                + "); redeploy its application when this is resolved: " + why,
                        cause);
                return;
            }
            boolean isNew = loggedCauses.add(kindOf(cause));
            LOG.log(
                    isNew ? Level.WARNING : Level.DEBUG,
                    "LMQ702 " + what + " now, and retries at least every " + reconnecting.maxDelayMillis() + " ms: "
                            + why,
                    cause);
            pause();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the same text for causes that need no warning each. @param cause null for a lost connection */
    private static String kindOf(Throwable cause) {
        String code = cause instanceof JMSException known ? known.getErrorCode() : null;
        if (cause == null || code != null && AWAY.contains(code)) return "away";
        return code != null ? code : cause.getClass().getName();
    }
}
