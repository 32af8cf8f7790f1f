package org.larchmq.broker.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.DeduplicationEntry;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.Journal;
import org.larchmq.message.Utf8;

/**
 * The deduplication ids of topics that were deleted as unused. A device may repeat a QoS 2 publication long after that.
 * They share one window, in which each is combined with its topic's name. Shard thread only.
 */
@NullMarked
public final class RetiredIds {
    /** In place of a destination's id; none gets this one. */
    public static final int WINDOW = Integer.MAX_VALUE;

    static final int MAX_IDS = 100_000;

    private final DeduplicationWindows windows;
    private final ShardMoves moves;
    private final Fingerprint.Hasher hasher = new Fingerprint.Hasher();

    public RetiredIds(ShardState state) {
        this.windows = state.deduplicationWindows();
        this.moves = state.moves();
    }

    public boolean contains(Destination topic, Fingerprint id) {
        return topic.isTopic() && windows.sizeOf(WINDOW) > 0 && windows.contains(WINDOW, combine(id, nameOf(topic)));
    }

    /** Logs the ids of a topic that is about to be deleted. It can be repeated after a failure. */
    public void retire(Destination topic, Journal journal) {
        Fingerprint name = nameOf(topic);
        long from = Math.max(0, windows.nextNumber(topic.id()) - MAX_IDS);
        do {
            DeduplicationWindows.Slice slice = windows.slice(topic.id(), from, DeduplicationWindows.BLOCK_IDS);
            List<Fingerprint> missing = new ArrayList<>();
            for (Fingerprint own : DeduplicationWindows.decode(slice.fingerprints())) {
                Fingerprint id = combine(own, name);
                if (!windows.contains(WINDOW, id)) missing.add(id);
            }
            if (!missing.isEmpty()) journal.append(new DeduplicationEntry.IdsRetired(missing));
            // after a merge, the oldest ids may be the most recent ones of one shard
            if (windows.sizeOf(WINDOW) >= MAX_IDS + DeduplicationWindows.BLOCK_IDS
                    && moves.idsSinceMerge(WINDOW) >= MAX_IDS)
                journal.append(new DeduplicationEntry.WindowTrimmed(WINDOW, MAX_IDS));
            from = slice.next();
        } while (from != 0);
    }

    private Fingerprint nameOf(Destination topic) {
        return hasher.ofBytes(Utf8.encode("topic://" + topic.name()));
    }

    /** Unlike XOR, it is not symmetric: an id may be the text of another topic's name. */
    private static Fingerprint combine(Fingerprint id, Fingerprint name) {
        return new Fingerprint(name.high() + 3 * id.high(), name.low() + 3 * id.low());
    }
}
