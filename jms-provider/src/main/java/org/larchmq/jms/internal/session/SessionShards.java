package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.receive.ConsumerInbox;
import org.larchmq.jms.internal.send.MessageSender;

/** The parts of a session, one per shard, created on first use and kept until the session closes. Thread-safe. */
@NullMarked
final class SessionShards {
    private final ShardConnections connections;
    private final Function<ShardConnection, SessionParts> factory;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Consumer<SessionParts>> hooks = new ArrayList<>();
    private volatile List<SessionParts> all = List.of();
    private volatile boolean isClosed;

    /** Work with the parts of one shard. */
    interface Step {
        void run(SessionParts parts) throws JMSException;
    }

    SessionShards(ShardConnections connections, Function<ShardConnection, SessionParts> factory) {
        this.connections = connections;
        this.factory = factory;
    }

    /** A snapshot, in order of first use. */
    List<SessionParts> all() {
        return all;
    }

    /** Runs a step for every shard, also after a failure, and then throws the first failure. */
    void forEach(Step step) throws JMSException {
        Ending ending = new Ending();
        for (SessionParts parts : all) ending.step(() -> step.run(parts));
        ending.end();
    }

    /** Returns the parts that a consumer's inbox belongs to. */
    SessionParts of(ConsumerInbox consumer) {
        for (SessionParts parts : all) if (parts.inbox().equals(consumer.session())) return parts;
        throw new IllegalArgumentException("the consumer belongs to another session");
    }

    /** Returns the parts for a shard. The first use waits until the shard is connected. */
    SessionParts on(String shard) throws JMSException {
        SessionParts known = find(shard);
        return known != null ? known : on(connections.connected(shard));
    }

    /** Returns the parts for a shard that is or was connected. */
    SessionParts on(ShardConnection shard) throws JMSException {
        SessionParts known = find(shard.name());
        return known != null ? known : exclusively(() -> add(shard));
    }

    /** Returns null for a shard that the session has not used. */
    @Nullable
    SessionParts find(String shard) {
        List<SessionParts> now = all;
        for (int i = 0; i < now.size(); i++) if (now.get(i).shard().name().equals(shard)) return now.get(i);
        return null;
    }

    private SessionParts add(ShardConnection shard) throws JMSException {
        SessionParts known = find(shard.name());
        if (known != null) return known;
        checkOpen();
        SessionParts made = factory.apply(shard);
        shard.add(made);
        hooks.forEach(hook -> hook.accept(made));
        all = Stream.concat(all.stream(), Stream.of(made)).toList();
        if (!isClosed) return made;
        made.release(); // the close may have missed them
        throw JmsErrors.closed("session");
    }

    /** Runs a hook for the existing parts, and for later ones before they are used. It must not wait for a broker. */
    void onAdded(Consumer<SessionParts> hook) {
        lock.lock();
        try {
            hooks.add(hook);
            all.forEach(hook);
        } finally {
            lock.unlock();
        }
    }

    /** Does work while no parts are added. */
    <T> T exclusively(MessageSender.Exclusive<T> work) throws JMSException {
        lock.lock();
        try {
            return work.run();
        } finally {
            lock.unlock();
        }
    }

    void checkOpen() throws JMSException {
        if (isClosed) throw JmsErrors.closed("session");
    }

    /** Refuses further shards. */
    void close() {
        isClosed = true;
    }
}
