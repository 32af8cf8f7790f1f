package org.larchmq.jms.internal.link;

import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.net.Redirected;
import org.larchmq.jms.internal.net.ShortAttempt;
import org.larchmq.jms.internal.net.Threads;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.net.WarningThrottle;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.jms.internal.options.Option;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.jms.spi.BackOff;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Units;
import org.larchmq.routing.Routes;
import org.larchmq.routing.ShardRoute;
import org.larchmq.wire.ClusterView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries the brokers of a URI, one after the other, with the pauses of a {@link BackOff}. Restores a lost connection in
 * a thread of its own, which ends when the connection is restored or has ended for good.
 */
public final class Reconnector {
    private static final Logger LOG = LoggerFactory.getLogger(Reconnector.class);

    private final LarchUri uri;
    private final ClientOptions options;
    private final Connector connector;
    private final Restorer restorer;
    private final Exhaustion exhaustion;
    private final Clock clock;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile Thread thread;
    private volatile Closeable dialing;
    private volatile Transport restoring;
    private final KnownBrokers brokers;
    private volatile boolean stopped;
    private final RefusedLogins refused;
    private final ForeignStores foreign;
    private SilentBrokers silent; // null when each address gets the whole connect timeout
    private int redirects; // in the attempt that is under way; one thread at a time connects

    /** Connects to one broker and logs in. */
    @FunctionalInterface
    public interface Connector {
        Transport connect(LarchUri.Address broker) throws JMSException;
    }

    /** Makes everything that the connection had again on a new transport. */
    @FunctionalInterface
    public interface Restorer {
        void restore(Transport to) throws JMSException;
    }

    /** Runs once per outage when maxReconnectAttempts is used up. The attempts go on unless it throws. */
    @FunctionalInterface
    public interface Exhaustion {
        void reached(JMSException why) throws JMSException;
    }

    public Reconnector(LarchUri uri, Connector connector, Restorer restorer, Clock clock) {
        this(
                uri,
                uri.brokers(),
                connector,
                restorer,
                why -> {
                    throw why;
                },
                clock);
    }

    /** @param ofUri empty for a shard whose addresses come from {@link #follow} alone */
    public Reconnector(
            LarchUri uri,
            List<LarchUri.Address> ofUri,
            Connector connector,
            Restorer restorer,
            Exhaustion exhaustion,
            Clock clock) {
        this.uri = uri;
        this.options = uri.options();
        this.connector = connector;
        this.restorer = restorer;
        this.exhaustion = exhaustion;
        this.clock = clock;

        int first = options.randomize() && !ofUri.isEmpty()
                ? ThreadLocalRandom.current().nextInt(ofUri.size())
                : 0;
        brokers = new KnownBrokers(ofUri, ofUri.isEmpty() ? null : ofUri.get(first));
        refused = new RefusedLogins(clock);
        foreign = new ForeignStores(clock);
    }

    /** Makes the first transport of the connection. With a failover URI, waits for a broker that is not there yet. */
    public Transport first() throws JMSException {
        BackOff pauses = pauses();
        boolean retries = uri.failover() || options.isSet(Option.STARTUP_MAX_RECONNECT_ATTEMPTS);
        int maxRetries = retries ? options.startupMaxReconnectAttempts() : 0;
        long waitMillis = options.failoverTimeoutMillis() < 0 ? Long.MAX_VALUE : options.failoverTimeoutMillis();
        long start = clock.nanoTime();
        for (int attempt = 0; ; attempt++) {
            JMSException failure;
            try {
                return uri.failover() ? anyThatAnswersSoon() : any();
            } catch (JMSException e) {
                if (!isWorthWaiting(e) || maxRetries >= 0 && attempt >= maxRetries) {
                    refused.throwIfAny();
                    throw e;
                }
                failure = e;
            }
            long remainingNanos = TimeUnit.MILLISECONDS.toNanos(waitMillis) - (clock.nanoTime() - start);
            if (remainingNanos <= 0) {
                refused.throwIfAny();
                throw neverCame(failure);
            }
            if (attempt == 0)
                LOG.warn("LMQ603 {}; createConnection waits for it ({})", failure.getMessage(), bound(maxRetries));
            sleep(Math.min(pauses.nextNanos(), remainingNanos));
        }
    }

    /** Moves on quickly from silent addresses, such as those of a lost site, and waits for them only if no other broker serves. */
    private Transport anyThatAnswersSoon() throws JMSException {
        silent = SilentBrokers.atStartup();
        try {
            return any();
        } catch (JMSException e) {
            if (!silent.hasCutShort()) throw e;
        } finally {
            silent = null;
        }
        return any();
    }

    private BackOff pauses() {
        return new BackOff(
                options.initialReconnectDelayMillis(), options.maxReconnectDelayMillis(), options.backOffMultiplier());
    }

    private static void sleep(long nanos) throws JMSException {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsErrors.failed(ClientError.INTERRUPTED, "the thread was interrupted while it connected", e);
        }
    }

    private String bound(int maxRetries) {
        if (maxRetries >= 0) return "startupMaxReconnectAttempts=" + maxRetries;
        return "timeout="
                + (options.failoverTimeoutMillis() < 0 ? "-1" : Units.duration(options.failoverTimeoutMillis()));
    }

    private JMSException neverCame(JMSException failure) {
        return JmsErrors.failed(
                ClientError.CONNECT,
                "no broker could be reached within " + options.failoverTimeoutMillis() + " ms (timeout): "
                        + failure.getMessage(),
                failure);
    }

    /** Whether another attempt may succeed. It will not when a broker, or another kind of server, has refused. */
    private static boolean isWorthWaiting(JMSException failure) {
        String code = failure.getErrorCode();
        return ClientError.CONNECT.text().equals(code)
                || ClientError.CONNECTION_LOST.text().equals(code)
                || ErrorCode.STOPPING.text().equals(code)
                || ErrorCode.NOT_LEADER.text().equals(code)
                || ErrorCode.LOGIN_UNAVAILABLE.text().equals(code)
                || ErrorCode.LIMIT_REACHED.text().equals(code);
    }

    /** Whether a broker has said that another one will serve. */
    private static boolean isBetweenLeaders(JMSException failure) {
        String code = failure.getErrorCode();
        return ErrorCode.NOT_LEADER.text().equals(code)
                || ErrorCode.STOPPING.text().equals(code);
    }

    /** How much a failure says about the whole: a broker without a leader knows what is missing, a dead one does not. */
    private static int weight(JMSException failure) {
        if (JmsErrors.is(ErrorCode.LOGIN_UNAVAILABLE, failure)) return 3;
        if (isBetweenLeaders(failure)) return 2;
        return isWorthWaiting(failure) ? 1 : 0;
    }

    /**
     * Tries each broker once, beginning with the one that answered last.
     *
     * @throws JMSSecurityException when a broker has refused the login, and no other one is about to take it
     */
    private Transport any() throws JMSException {
        JMSException failure = null;
        boolean isElecting = false;
        redirects = 0;
        if (options.usesTokens()) refused.clear(); // the token may have changed, and brokers do not count wrong ones
        for (LarchUri.Address broker : brokers.inTurn()) {
            int redirectsBefore = redirects;
            try {
                return connect(broker);
            } catch (JMSSecurityException e) {
                brokers.passOver(broker);
            } catch (JMSException e) {
                isElecting |= isBetweenLeaders(e) || redirects > redirectsBefore && isWorthWaiting(e);
                if (failure == null || weight(e) >= weight(failure)) failure = e;
                brokers.passOver(broker);
            }
        }
        if (!JmsErrors.is(ErrorCode.LOGIN_UNAVAILABLE, failure)) refused.throwIfFinal(isElecting);
        if (failure != null) throw failure;
        throw JmsErrors.failed(
                ClientError.CONNECT,
                "the shard advertises no address for " + (options.tls() ? "tls" : "tcp")
                        + ":// clients; configure the same listeners on all brokers");
    }

    /** Connects to a broker, or to the one that it names as the leader of its cluster. */
    private Transport connect(LarchUri.Address broker) throws JMSException {
        return Redirects.follow(broker, at -> {
            if (at != broker) redirects++;
            Transport made = logIn(broker, at);
            brokers.named(made.welcome().cluster());
            brokers.served(
                    at, made.welcome().storeId(), !made.welcome().cluster().isAlone());
            return made;
        });
    }

    /** @param asked the address that has led to this broker */
    private Transport logIn(LarchUri.Address asked, LarchUri.Address broker) throws JMSException {
        refused.check(broker);
        try {
            Transport made = silent == null ? connector.connect(broker) : silent.connect(broker, connector);
            leaveIfStranger(asked, made);
            refused.clear();
            foreign.clear();
            return made;
        } catch (JMSSecurityException e) {
            refused.add(broker, e);
            throw e;
        }
    }

    private void leaveIfStranger(LarchUri.Address asked, Transport made) throws JMSException {
        if (!brokers.isStranger(asked, made.welcome().storeId())) return;
        made.close();
        throw foreign.reject(made.peer(), brokers.isInUri(asked));
    }

    /** Connects to the broker that the last leader has named; to any other if that one refuses the login. */
    private Transport successor(Redirected moved) throws JMSException {
        try {
            return connect(KnownBrokers.address(moved.leader()));
        } catch (JMSSecurityException e) {
            return any();
        }
    }

    /** Takes the addresses and the store of this link's shard from the routes. Any thread. */
    public void follow(Routes routes, ShardRoute own) {
        List<LarchUri.Address> others = new ArrayList<>();
        for (ShardRoute shard : routes.shards()) {
            if (!shard.name().equals(own.name())) others.addAll(ShardAddresses.of(shard, options));
        }
        brokers.routed(ShardAddresses.of(own, options), others, own.storeId());
    }

    /** The cluster has other brokers now. Any thread. */
    public void clusterChanged(ClusterView cluster) {
        brokers.named(cluster);
    }

    /**
     * Starts restoring the connection, unless that is under way.
     *
     * @param giveUp gets the reason when the connection cannot be restored
     */
    public void start(Link link, Consumer<JMSException> giveUp) {
        start(link, giveUp, Thread::start);
    }

    /** @param starter starts the thread; a test lets that fail */
    void start(Link link, Consumer<JMSException> giveUp, Consumer<Thread> starter) {
        if (!running.compareAndSet(false, true)) return;
        String name = link.transport() == null
                ? "larchmq-shard-connect"
                : "larchmq-" + link.transport().peer() + "-reconnect";
        try {
            Thread made = Threads.daemon(() -> run(link, giveUp), name);
            starter.accept(made);
            thread = made;
        } catch (RuntimeException | Error e) { // nobody would try again
            giveUp.accept(unexpected(e));
        }
    }

    private static JMSException unexpected(Throwable cause) {
        LOG.error("LMQ604 Restoring the connection failed", cause);
        return JmsErrors.failed(
                ClientError.CONNECTION_LOST,
                "the connection could not be restored: " + cause.getMessage() + ". Remedy: make a new connection",
                JmsErrors.asException(cause));
    }

    /** Remembers a socket that is about to be connected, so that {@link #stop} can end the attempt. */
    public void isDialing(Closeable socket) {
        dialing = socket;
        if (silent != null) silent.isDialing(socket);
        if (stopped) closeQuietly(socket);
    }

    /** Stops restoring, and ends an attempt that is under way. The link has ended before. */
    public void stop() {
        stopped = true;
        closeQuietly(dialing);
        Transport unfinished = restoring;
        if (unfinished != null) unfinished.close();
        Thread running = thread;
        if (running == null || running == Thread.currentThread()) return;
        try {
            running.join(TimeUnit.SECONDS.toMillis(1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the thread ends by itself
        }
    }

    private static void closeQuietly(Closeable socket) {
        try {
            if (socket != null) socket.close();
        } catch (IOException e) {
            // the socket is not needed either way
        }
    }

    private void run(Link link, Consumer<JMSException> giveUp) {
        do {
            try {
                while (link.needsTransport()) restore(link);
            } catch (JMSException e) {
                giveUp.accept(e);
            } catch (RuntimeException | Error e) { // top of the thread: calls would wait for it for good
                giveUp.accept(unexpected(e));
            }
            running.set(false); // the connection may have been lost again just before this
        } while (link.needsTransport() && running.compareAndSet(false, true));
    }

    /** @throws JMSException when the attempts are used up, or the login is refused for good */
    private void restore(Link link) throws JMSException {
        BackOff pauses = pauses();
        Transport lost = link.transport();
        JMSException failure = lost == null ? null : lost.end();
        Redirected moved = failure instanceof Redirected to ? to : null;
        silent = null;
        if (lost == null) {
            silent = new SilentBrokers(null);
        } else if (!lost.welcome().cluster().isAlone()) {
            silent = new SilentBrokers(ShortAttempt.isSilence(failure) ? brokers.leader() : null);
            brokers.passOverLast();
        }
        WarningThrottle warnings = new WarningThrottle(clock);
        int maxAttempts = options.maxReconnectAttempts();
        for (int attempt = lost == null ? 0 : 1; ; attempt++) {
            if (maxAttempts >= 0 && attempt - 1 == maxAttempts) exhaustion.reached(exhausted(maxAttempts, failure));
            if (!link.pause(moved != null || attempt == 0 ? 0 : pauses.nextNanos())) return;
            try {
                if (restored(link, moved)) return;
            } catch (JMSException e) {
                if (e instanceof JMSSecurityException && !mayLogInLater(e)) throw e;
                if (mayLogInLater(e) && warnings.isDue())
                    LOG.warn("LMQ681 The connection cannot log in and keeps trying: {}", e.getMessage());
                failure = e;
                link.attemptFailed(e);
                if (!isBetweenLeaders(e) && !mayLogInLater(e)) foreign.throwIfFinal();
                LOG.debug("Attempt {} to restore the connection failed", attempt, e);
            }
            moved = null;
            // brokers are there, and will soon agree who leads
            if (redirects > 0 && !mayLogInLater(failure)) pauses = pauses();
        }
    }

    /** An outage of the directory or provider ends, and a refused token is replaced. A wrong password stays wrong. */
    private boolean mayLogInLater(JMSException failure) {
        return JmsErrors.is(ErrorCode.LOGIN_UNAVAILABLE, failure)
                || (options.usesTokens() && JmsErrors.is(ErrorCode.AUTHENTICATION, failure));
    }

    private JMSException exhausted(int maxAttempts, JMSException failure) throws JMSSecurityException {
        refused.throwIfAny();
        return JmsErrors.failed(
                ClientError.CONNECTION_LOST,
                "the connection is lost and could not be restored in " + maxAttempts
                        + " attempts (maxReconnectAttempts); the last one failed with: " + failure.getMessage(),
                failure);
    }

    /** @param moved who serves now; null when that is not known */
    private boolean restored(Link link, Redirected moved) throws JMSException {
        Transport made = moved == null ? any() : successor(moved);
        boolean done = false;
        restoring = made;
        try {
            if (stopped || link.end() != null) return false;
            restorer.restore(made);
            done = link.end() == null;
            return done;
        } catch (JMSException e) {
            if (!made.welcome().cluster().isAlone()) brokers.passOverLast();
            throw e;
        } finally {
            restoring = null;
            if (!done) made.close();
        }
    }
}
