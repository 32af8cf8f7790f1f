package org.larchmq.broker.topology;

import static org.larchmq.broker.state.DeduplicationWindows.DORMANT_TOPICS;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.DeduplicationEntry.IdErased;
import org.larchmq.broker.journal.DeduplicationEntry.WindowTrimmed;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.MoveEntry.IdsMerged;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.state.DeduplicationWindows;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.Utf8;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the topics that were deleted as unused, because for clients they still exist. It keeps a fingerprint of each name in a
 * bounded window, from which the oldest leave first. A name stays in the window while its topic is in use again, so that a recurring
 * topic takes no new place each time. Shard thread only.
 */
@NullMarked
public final class DormantTopics {
    private static final Logger LOG = LoggerFactory.getLogger(DormantTopics.class);
    private static final int IDS_PER_NAME = 4;

    /** A full window frees this fraction at once. */
    private static final int TRIMMED_PART = 16;

    /** What a topic comes back as. The prefix is part of the stored fingerprint. */
    enum Lifetime {
        ON_DEMAND("on-demand://"),
        BY_SETTINGS("topic://");

        private final String prefix;

        Lifetime(String prefix) {
            this.prefix = prefix;
        }
    }

    private final DeduplicationWindows windows;
    private final Journal journal;
    private final int capacity;
    private final Fingerprint.Hasher hasher = new Fingerprint.Hasher();

    DormantTopics(BrokerSettings settings, DeduplicationWindows windows, Journal journal) {
        this.windows = windows;
        this.journal = journal;
        this.capacity = (int)
                Math.max(settings.limits().maxDestinations(), settings.store().deduplicationMaxIds() / IDS_PER_NAME);
    }

    public boolean contains(String name) {
        return lifetimeOf(name).isPresent();
    }

    Optional<Lifetime> lifetimeOf(String name) {
        if (windows.sizeOf(DORMANT_TOPICS) == 0) return Optional.empty();
        for (Lifetime lifetime : Lifetime.values())
            if (windows.contains(DORMANT_TOPICS, fingerprint(lifetime, name))) return Optional.of(lifetime);
        return Optional.empty();
    }

    /** Call it before the deletion. It can be repeated after a failure. */
    void remember(Destination topic) {
        if (!journal.supports(FeatureLevel.V4)) return;
        Lifetime lifetime = topic.isOnDemand() ? Lifetime.ON_DEMAND : Lifetime.BY_SETTINGS;
        if (lifetimeOf(topic.name()).orElse(lifetime) != lifetime) forget(topic.name());
        Fingerprint id = fingerprint(lifetime, topic.name());
        long newerHalf = Math.max(0, windows.nextNumber(DORMANT_TOPICS) - capacity / 2);
        if (windows.numberOf(DORMANT_TOPICS, id) < newerHalf) add(List.of(id));
    }

    /** For a topic that is deleted on request, which must also be possible on a full disk. */
    public void forget(String name) {
        for (Lifetime lifetime : Lifetime.values()) {
            Fingerprint id = fingerprint(lifetime, name);
            while (windows.contains(DORMANT_TOPICS, id))
                journal.appendAccepted(new IdErased(DORMANT_TOPICS, windows.numberOf(DORMANT_TOPICS, id)));
        }
    }

    /** Adds exported names. It can be repeated. */
    public void importNames(byte[] fingerprints) {
        journal.require(FeatureLevel.V4, "importing the names of dormant topics");
        List<Fingerprint> missing = windows.missing(DORMANT_TOPICS, DeduplicationWindows.decode(fingerprints));
        for (int from = 0; from < missing.size(); from += DeduplicationWindows.BLOCK_IDS)
            add(missing.subList(from, Math.min(missing.size(), from + DeduplicationWindows.BLOCK_IDS)));
    }

    private void add(List<Fingerprint> names) {
        journal.append(new IdsMerged(DORMANT_TOPICS, names));
        int size = windows.sizeOf(DORMANT_TOPICS);
        if (size <= capacity) return;
        int keep = capacity - capacity / TRIMMED_PART;
        journal.appendAccepted(new WindowTrimmed(DORMANT_TOPICS, keep));
        LOG.warn(
                "LMQ254 Forgot the oldest {} of {} dormant topics, so their names count as new again. Remedy: if clients rely on"
                        + " topics that are unused for this long, create them with `larchmq destination create`, or raise"
                        + " store.deduplicationMaxIds",
                size - keep,
                size);
    }

    /** Returns what {@link #importNames} takes for topics that come back on demand. Any thread may call it. */
    public static byte[] encodeOnDemand(List<String> names) {
        var hasher = new Fingerprint.Hasher();
        var out = new ByteWriter(names.size() * Fingerprint.BYTES);
        for (String name : names) fingerprint(hasher, Lifetime.ON_DEMAND, name).encode(out);
        return out.toByteArray();
    }

    private Fingerprint fingerprint(Lifetime lifetime, String name) {
        return fingerprint(hasher, lifetime, name);
    }

    private static Fingerprint fingerprint(Fingerprint.Hasher hasher, Lifetime lifetime, String name) {
        return hasher.ofBytes(Utf8.encode(lifetime.prefix + name));
    }
}
