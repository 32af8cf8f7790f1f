package org.larchmq.broker.delivery;

import java.util.function.IntSupplier;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;

/** The {@link TagIndex} of each lane of a queue, made when somebody asks for tags. Shard thread only. */
final class TagIndexes {
    private final Handouts handouts;
    private final StoredMessage message;
    private final IntSupplier selectors;
    private final TagIndex[] logged = new TagIndex[Destination.PRIORITIES];
    private final TagIndex[] inMemory = new TagIndex[Destination.PRIORITIES];

    /** @param message is moved to the rows that are read */
    TagIndexes(Handouts handouts, StoredMessage message, IntSupplier selectors) {
        this.selectors = selectors;
        this.handouts = handouts;
        this.message = message;
    }

    TagIndex of(Lane lane, boolean isInMemory) {
        TagIndex[] all = isInMemory ? inMemory : logged;
        int priority = lane.priority();
        if (all[priority] == null) all[priority] = made(lane, isInMemory);
        return all[priority];
    }

    /** Gives back the memory that was kept for selectors that have left. */
    void trim() {
        for (TagIndex index : logged) if (index != null) index.trim();
        for (TagIndex index : inMemory) if (index != null) index.trim();
    }

    private TagIndex made(Lane lane, boolean isInMemory) {
        Handout handout = handouts.of(lane.priority(), isInMemory);
        return new TagIndex(
                selectors,
                handout.cursor()::firstUnsettledFrom,
                offset -> message.loadRow(lane, offset, isInMemory) ? message.tagHash(lane, offset, isInMemory) : 0);
    }
}
