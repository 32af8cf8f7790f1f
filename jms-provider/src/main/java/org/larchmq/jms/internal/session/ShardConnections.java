package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.Routes;

/** The newest routes that a connection has seen, and its connections to the shards, dialled on first use. Thread-safe. */
@NullMarked
final class ShardConnections {
    private static final long RETRY_MILLIS = 20;

    private final Function<String, ShardConnection> factory;
    private final Runnable onChange;
    private final ShardConnection home;
    private final Map<String, ShardConnection> byName = new ConcurrentHashMap<>();
    /** Guards changes of the fields. Reading threads take it, so it is never held while waiting for a broker. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private volatile Routes routes = Routes.SINGLE;
    private volatile boolean isClosing;
    private long highestVersion;
    private @Nullable JMSException end;

    /** @param onChange runs after the routes have changed or a shard was connected; must not block */
    ShardConnections(Function<String, ShardConnection> factory, Runnable onChange) {
        this.factory = factory;
        this.onChange = onChange;
        home = factory.apply("");
    }

    Routes routes() {
        return routes;
    }

    /** The shard that the URL has reached. */
    ShardConnection home() {
        return home;
    }

    /** The shards that were ever dialled. */
    Collection<ShardConnection> all() {
        return byName.values();
    }

    boolean isAnyConnected() {
        return all().stream().anyMatch(shard -> !shard.link().isDown());
    }

    /** Returns a shard without connecting to it. */
    ShardConnection get(String name) throws JMSException {
        ShardConnection known = byName.get(name);
        if (known != null) return known;
        lock.lock();
        try {
            if (end != null) throw JmsErrors.again(end);
            return getOrCreate(name);
        } finally {
            lock.unlock();
        }
    }

    private ShardConnection getOrCreate(String name) {
        return byName.computeIfAbsent(name, absent -> {
            ShardConnection made = factory.apply(name);
            made.link().leadsTo(name);
            made.follow(routes);
            return made;
        });
    }

    /** Returns a shard, and connects to it in the background if necessary. */
    ShardConnection dial(String name) throws JMSException {
        ShardConnection shard = get(name);
        shard.dial();
        return shard;
    }

    /** Returns a shard when it is connected; see {@link Link#usable}. */
    ShardConnection connected(String name) throws JMSException {
        ShardConnection shard = dial(name);
        shard.link().usable();
        return shard;
    }

    /** Whether a shard is connected. Waits only for the first attempt after its first use. */
    boolean isReachable(String name) throws JMSException {
        return dial(name).link().awaitFirstAttempt();
    }

    /** Whether another shard is connected, or can be. */
    boolean reachesAnyBut(String lost) throws JMSException {
        if (isAnyConnected()) return true;
        for (String name : routes.shardNames()) if (!name.equals(lost) && isReachable(name)) return true;
        return false;
    }

    /** Returns those of the shards that are connected. If there is none, waits for the first one. */
    List<ShardConnection> reachable(List<String> names) throws JMSException {
        if (names.size() == 1) return List.of(connected(names.get(0)));
        for (String name : names) dial(name);
        List<ShardConnection> reachable = new ArrayList<>();
        for (String name : names) if (isReachable(name)) reachable.add(get(name));
        return reachable.isEmpty() ? List.of(connected(names.get(0))) : reachable;
    }

    /** Returns a shard for work that any can do, preferably the one that the URL has reached. */
    ShardConnection any() throws JMSException {
        if (!home.link().isDown() && !home.link().isSuspended()) return home;
        return reachable(routes.shardNames()).get(0);
    }

    /** Registers a shard that has a new transport. */
    void established(ShardConnection shard) {
        lock.lock();
        try {
            byName.put(shard.name(), shard);
            update(shard.link().transport().routes());
            if (!isClosing) shard.follow(routes);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        onChange.run();
    }

    /** Takes the routes of a handshake before the transport is used, if its broker is known to be of this cluster. */
    void learnFrom(Transport made) {
        UUID store = made.welcome().storeId();
        Transport last = home.link().transport();
        boolean isHomeStore = last != null && last.welcome().storeId().equals(store);
        lock.lock();
        try {
            if (!isHomeStore
                    && routes.shards().stream()
                            .noneMatch(shard -> shard.storeId().equals(store))) return;
            if (made.welcome().shard().isEmpty() && routes.isSharded())
                publish(Routes.SINGLE); // the others were removed
            else update(made.routes());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Adopts routes unless newer ones are known: shards learn of a change at different times. Addresses count in any version,
     * because a leader that moves while main is down gets no new one.
     */
    void update(Routes pushed) {
        lock.lock();
        try {
            boolean isKnown = pushed.version() < highestVersion || pushed.version() == routes.version();
            Routes next = isKnown ? routes.withAddressesOf(pushed) : pushed;
            highestVersion = Math.max(highestVersion, pushed.version());
            if (!next.equals(routes)) publish(next);
        } finally {
            lock.unlock();
        }
    }

    private void publish(Routes next) {
        // Dropping a rule returns its routes to an earlier version, whose cached handles may be obsolete.
        boolean dropsRule = routes.rules().stream()
                .anyMatch(rule -> next.rule(rule.pattern()).isEmpty());
        for (ShardConnection shard : all()) {
            if (dropsRule) shard.destinations().mayBeGone();
            if (!isClosing || !shard.link().isSuspended()) shard.follow(next);
        }
        routes = next;
        changed.signalAll();
        onChange.run();
    }

    /** Pauses briefly before a retry, but not beyond a change of the routes. */
    void pause(Routes tried) throws JMSException {
        lock.lock();
        try {
            long left = TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
            while (left > 0 && end == null && tried.equals(routes)) left = changed.awaitNanos(left);
            if (end != null) throw JmsErrors.again(end);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsErrors.failed(ClientError.INTERRUPTED, "the thread was interrupted while it waited", e);
        } finally {
            lock.unlock();
        }
    }

    /** Repeats work that is refused with STALE_ROUTE: nothing was done, and either the shard or this client is behind. */
    <T> T retryingStale(int timeoutMillis, Unchecked.Call<T> work) throws JMSException {
        Clock clock = home.link().clock();
        long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (true) {
            Routes tried = routes;
            try {
                return work.run();
            } catch (JMSException e) {
                if (!JmsErrors.is(ErrorCode.STALE_ROUTE, e)) throw e;
                if (deadline - clock.nanoTime() <= 0)
                    throw JmsErrors.prefixed("gave up after " + timeoutMillis + " ms", e);
            }
            pause(tried);
        }
    }

    /** Whether the connection goes on although this shard's transport is lost. */
    boolean survivesLossOf(ShardConnection shard) {
        Link link = shard.link();
        if (isClosing) return isAnyConnected();
        return link.failsOver() || link.reconnects() && isAnyConnected();
    }

    /** Dials one more shard if none is connected, to learn whether the lost one has moved or was removed. */
    void keepInformed() {
        lock.lock();
        try {
            if (end != null || isClosing || isAnyConnected()) return;
            routes.shardNames().stream()
                    .filter(name -> !byName.containsKey(name))
                    .findFirst()
                    .ifPresent(name -> getOrCreate(name).dial());
        } finally {
            lock.unlock();
        }
    }

    /** From now on a lost shard is not dialled again. */
    void beginClosing() {
        isClosing = true;
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Ends all links for good. Returns false if that has happened before. */
    boolean end(JMSException why) {
        if (!markEnded(why)) return false;
        boolean isFirst = home.link().end(why);
        for (ShardConnection shard : all()) shard.link().end(why);
        for (ShardConnection shard : all())
            if (!shard.link().isDown()) shard.link().transport().fail(why);
        return isFirst;
    }

    private boolean markEnded(JMSException why) {
        lock.lock();
        try {
            if (end != null) return false;
            end = why;
            changed.signalAll();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Closes main last, so that the client id is free on every shard when main releases it. */
    void close(CloseTime time) {
        markEnded(JmsErrors.closed("connection"));
        all().stream()
                .sorted(Comparator.comparing(shard -> shard.name().equals(Routes.MAIN)))
                .forEach(shard -> shard.close(time));
    }
}
