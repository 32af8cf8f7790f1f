package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.jms.internal.message.LarchMessage;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.GroupId;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.Slots;

/** Chooses the slot and the shard for a session's messages. Thread-safe. */
@NullMarked
final class SendRouter {
    /** The slot of every message to a destination that is not partitioned, so that all of them stay in order. */
    private static final int WHOLE = 0;

    private static final int MAX_CACHED = 1000;
    /** Coprime to the number of slots, and near its golden section, so that sessions also spread over shards added later. */
    private static final int SLOT_STRIDE = 159;

    private static final long ORDERING_CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Shared by the JVM, because applications often open a connection per session. Affects only the balance. */
    private static final AtomicInteger TURNS =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(Slots.COUNT));

    private final ShardConnections shards;
    private final Clock clock;
    private final Map<LarchDestination, Resolved> cache = new ConcurrentHashMap<>();
    private final Map<LarchDestination, Integer> unkeyedSlots = new ConcurrentHashMap<>();
    private volatile int turn = -1;

    /** A destination's route in one version of the routes. */
    static final class Resolved {
        final Routes routes;
        final Route route;
        final SendTarget target;
        private volatile long unorderedUntilNanos;

        private Resolved(Routes routes, LarchDestination destination, long nowNanos) {
            this.routes = routes;
            route = routes.route(destination.name());
            target = new SendTarget(destination, route.version());
            unorderedUntilNanos = nowNanos;
        }
    }

    SendRouter(ShardConnections shards, Clock clock) {
        this.shards = shards;
        this.clock = clock;
    }

    Resolved resolve(Routes routes, LarchDestination destination) {
        Resolved known = cache.get(destination);
        if (known != null && known.routes.equals(routes)) return known;
        if (cache.size() >= MAX_CACHED) cache.clear();
        Resolved fresh = new Resolved(routes, destination, clock.nanoTime());
        cache.put(destination, fresh);
        return fresh;
    }

    int slot(Resolved to, Message message) throws JMSException {
        if (!to.route.isPartitioned()) return WHOLE;
        if (message.getObjectProperty(GroupId.PROPERTY) instanceof String group) return slot(to, GroupId.hash(group));
        String id = deduplicationId(message);
        return slot(to, id.isEmpty() ? 0 : GroupId.hash(id));
    }

    /** Each shard deduplicates by itself, so repeats of a message must reach the same one. Empty for none. */
    private static String deduplicationId(Message message) throws JMSException {
        String id = text(sentProperty(message, DeduplicationId.PROPERTY));
        return id.isEmpty() ? text(sentProperty(message, DeduplicationId.ARTEMIS_PROPERTY)) : id;
    }

    private static @Nullable Object sentProperty(Message message, String name) throws JMSException {
        return message instanceof LarchMessage own ? own.sentProperty(name) : message.getObjectProperty(name);
    }

    private static String text(@Nullable Object value) {
        return value instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : Objects.toString(value, "");
    }

    /** @param keyHash 0 for a message without a key; all of these use one slot, and so keep their order */
    int slot(Resolved to, int keyHash) throws JMSException {
        if (!to.route.isPartitioned()) return WHOLE;
        if (keyHash != 0) return Slots.ofHash(keyHash);
        Integer known = unkeyedSlots.get(to.target.destination());
        if (known != null) return known;
        if (turn < 0) turn = TURNS.getAndIncrement() & Short.MAX_VALUE;
        int preferred = Slots.ofHash(turn * SLOT_STRIDE);
        int slot = to.route.slotOf(reachableOwner(to, turn), preferred);
        return unkeyedSlots.computeIfAbsent(to.target.destination(), absent -> slot < 0 ? preferred : slot);
    }

    /** Returns the first reachable owner from an index on; the one at that index if none is reachable. */
    String reachableOwner(Resolved to, int from) throws JMSException {
        List<String> owners = to.route.owners();
        for (int i = 0; i < owners.size(); i++) {
            String owner = owners.get((from + i) % owners.size());
            if (shards.isReachable(owner)) return owner;
        }
        return owners.get(from % owners.size());
    }

    /** Returns the shard for a slot; null while the slot is sealed. Only unordered destinations avoid an unreachable shard. */
    @Nullable
    String shard(Resolved to, int slot, Message message) throws JMSException {
        String owner = to.route.owner(slot);
        if (owner == null || shards.isReachable(owner) || !to.route.isPartitioned()) return owner;
        if (!deduplicationId(message).isEmpty()) return owner;
        String other = reachableOwner(to, slot);
        return shards.isReachable(other) && isUnordered(to, other) ? other : owner;
    }

    private boolean isUnordered(Resolved to, String shard) throws JMSException {
        if (to.unorderedUntilNanos - clock.nanoTime() > 0) return true;
        if (!shards.get(shard).destinations().isUnordered(to.target)) return false;
        to.unorderedUntilNanos = clock.nanoTime() + ORDERING_CACHE_NANOS;
        return true;
    }
}
