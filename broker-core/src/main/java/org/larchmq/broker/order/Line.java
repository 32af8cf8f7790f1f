package org.larchmq.broker.order;

import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The consumers of one subscription that want the same messages: all without a selector, or all with the same one. A message
 * whose key is not free waits in each line in which somebody wants it, and comes to the key's next holder in its place in the
 * line of that holder. Only {@link KeyOrder} changes it.
 */
public final class Line<C extends Taker> {
    final LongPredicate callsUp;

    /** Messages that have their turn now and were not looked at yet. */
    final LongMap<Key<C>> calledUp = new LongMap<>();
    /** Those with a {@link Key.Row} of this line; not kept for the line of those without a selector, which never ends. */
    final Set<Key<C>> keys = new HashSet<>();

    /** Messages that wait for their keys. */
    int waiting;

    /** @param callsUp gives a message that has waited, by its place, its turn; false when it is held or settled by now */
    public Line(LongPredicate callsUp) {
        this.callsUp = callsUp;
    }

    /** Whether a message waits here for its key. */
    public boolean hasWaiting() {
        return waiting > 0;
    }
}
