package org.larchmq.broker.topology;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.journal.TopologyEntry.PatternCreated;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.PatternIndex;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;

/**
 * Creates the internal topic of a pattern for its first subscriber, and deletes it about a minute after the last one left,
 * unless it retains messages. The delay spares short-lived and reconnecting subscribers the log entries. Confined to the shard's event loop.
 */
@NullMarked
public final class PatternLifecycle {
    /** Bounds the offsets that one commit entry lists. */
    private static final int MAX_PATTERNS = 30_000;

    private static final int CREATIONS_PER_CLEANUP = 256;
    private static final long SWEEP_MILLIS = 30_000;

    private final Foundation shard;
    private final PatternIndex index;
    private final Destinations destinations;
    private final ArrangementLimit arrangements;
    private final Set<Destination> unusedAtLastSweep = new HashSet<>();
    private int creationsSinceSweep;
    private boolean isSweepScheduled;

    public PatternLifecycle(Foundation shard, Destinations destinations) {
        this.shard = shard;
        this.index = shard.state().patterns();
        this.destinations = destinations;
        this.arrangements = new ArrangementLimit(index, destinations.limits().maxWildcardArrangements());
    }

    /**
     * Returns the internal topic of a pattern, and creates it if necessary.
     *
     * @param client against whose share a new arrangement of wildcards counts; empty for none
     * @param user the client's user, who also has a share
     * @throws ProtocolException LIMIT_REACHED
     */
    public Destination open(String pattern, String client, String user) {
        return open(pattern, client, user, destinations::checkCount);
    }

    /** For a subscription that main has admitted. Refusing its pattern now would let it miss messages. */
    Destination openAdmitted(String pattern, String client, String user) {
        return open(pattern, client, user, () -> {});
    }

    private Destination open(String pattern, String client, String user, Runnable checkRoom) {
        Destination existing = index.find(pattern);
        if (existing != null) {
            unusedAtLastSweep.remove(existing);
            return existing;
        }
        shard.journal().require(FeatureLevel.V2, "a wildcard subscription");
        // unused patterns count against no user's quota, so they must not fill the broker's limits
        if (++creationsSinceSweep % CREATIONS_PER_CLEANUP == 0) unused().forEach(this::delete);
        reserve(pattern, client, user);
        checkRoom.run();
        int id = shard.state().nextId();
        shard.journal().append(new PatternCreated(id, pattern));
        scheduleSweep();
        return shard.state().destination(id);
    }

    /**
     * Makes room for a pattern that a client is about to subscribe to.
     *
     * @throws ProtocolException LIMIT_REACHED
     */
    public void reserve(String pattern, String client, String user) {
        if (index.find(pattern) != null || claim(pattern, client, user).isEmpty()) return;
        unused().forEach(this::delete);
        claim(pattern, client, user).ifPresent(problem -> {
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "cannot subscribe to '" + pattern + "': " + problem
                            + " use an existing pattern with a selector, or delete unused subscriptions and patterns");
        });
    }

    private Optional<String> claim(String pattern, String client, String user) {
        if (index.all().size() < MAX_PATTERNS) return arrangements.claim(pattern, client, user);
        return Optional.of("subscriptions already use " + MAX_PATTERNS + " different patterns, which is the maximum;");
    }

    /** Starts deleting unused patterns, such as those of non-durable subscribers before a restart. */
    public void scheduleSweep() {
        if (isSweepScheduled || index.all().isEmpty()) return;
        isSweepScheduled = true;
        shard.cycle().runLater(SWEEP_MILLIS, this::sweep);
    }

    private void sweep() {
        isSweepScheduled = false;
        creationsSinceSweep = 0;
        try {
            unused().stream().filter(unusedAtLastSweep::contains).forEach(this::delete);
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e; // on a full disk the next sweep tries again
        }
        unusedAtLastSweep.clear();
        unusedAtLastSweep.addAll(unused());
        scheduleSweep();
    }

    private List<Destination> unused() {
        return index.all().stream()
                .filter(pattern -> pattern.subscriptions().isEmpty())
                .filter(pattern ->
                        pattern.retention() == null || pattern.retention().messages() == 0)
                .toList();
    }

    private void delete(Destination pattern) {
        shard.journal().append(new DestinationDeleted(pattern.id()));
        shard.cycle().schedule();
    }
}
