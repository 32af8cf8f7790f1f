package org.larchmq.broker.delivery;

import java.util.Arrays;
import java.util.PriorityQueue;

/**
 * What came back ({@link RecentReturns}), or was called up, and consumers that pick have not looked at yet: they look at that by
 * place, whatever the order in which it came back. The first places are kept; those behind them are looked for when the kept
 * ones are used up, so that many returns cost little memory and few looks. Shard thread only.
 */
final class ReturnsInOrder {
    static final int MOST_KEPT = 256;
    private static final int FIRST_KEPT = 16;
    private static final long[] NONE = {};
    private static final long NOTHING = Long.MAX_VALUE;

    private long[] places = NONE; // rising, from first to end
    private int first;
    private int end;
    private long done;
    private long noted;
    private long leftFrom = NOTHING;
    private boolean wasRemovedKept;
    private boolean wasRemovedCalledUp;
    /** Null for none: messages that had waited for their key, one of each at a time. */
    private PriorityQueue<Long> calledUp;

    /** They have looked at all with smaller numbers. */
    long done() {
        return done;
    }

    /** Whether they have looked at everything. @param recent null when nothing ever came back */
    boolean isDone(RecentReturns recent) {
        return isEmpty() && leftFrom == NOTHING && (recent == null || noted == recent.end());
    }

    /** They look at everything from the beginning of the queue on, so also at what came back. */
    void forget(RecentReturns recent) {
        first = end = 0;
        leftFrom = NOTHING;
        done = noted = recent.end();
    }

    /**
     * Takes note of what came back since the last call, and keeps the next places when none is kept.
     *
     * @param below places from here on are looked at in their turn
     * @return how many returns it has gone through
     */
    int advance(RecentReturns recent, Handout handout, long below) {
        long wentThrough = recent.end() - noted;
        keep(recent, noted, 0, handout, below);
        noted = recent.end();
        if (lacksOlder()) {
            long from = leftFrom;
            leftFrom = NOTHING;
            wentThrough += noted - done;
            keep(recent, done, from, handout, below);
        }
        if (first == end && leftFrom == NOTHING) {
            done = noted;
            places = NONE;
            first = end = 0;
        }
        return (int) wentThrough;
    }

    private void keep(RecentReturns recent, long fromNumber, long fromPlace, Handout handout, long below) {
        for (long number = fromNumber; number < recent.end(); number++) {
            long place = recent.queueOffset(number);
            if (place >= fromPlace && place < below && place < leftFrom && handout.isUnheld(place)) keep(place);
        }
    }

    private void keep(long place) {
        if (end - first == MOST_KEPT) {
            leftFrom = Math.max(place, places[end - 1]);
            if (leftFrom == place) return;
            end--;
        }
        if (end == places.length) makeRoom();
        int at = Arrays.binarySearch(places, first, end, place);
        if (at >= 0) return; // it came back twice
        at = -at - 1;
        System.arraycopy(places, at, places, at + 1, end++ - at);
        places[at] = place;
    }

    private void makeRoom() {
        long[] larger = end - first > places.length / 2 || places.length == 0
                ? new long[Math.min(2 * MOST_KEPT, Math.max(FIRST_KEPT, 2 * places.length))]
                : places;
        System.arraycopy(places, first, larger, 0, end - first);
        places = larger;
        end -= first;
        first = 0;
    }

    /** A message that had waited for its key is to be looked at. */
    void callUp(long place) {
        if (calledUp == null) calledUp = new PriorityQueue<>(1);
        calledUp.add(place);
    }

    boolean isEmpty() {
        return first == end && calledUp == null;
    }

    /** Whether there are others behind the kept ones, which are used up, and {@link #advance} has to look for them. */
    boolean lacksOlder() {
        return first == end && leftFrom != NOTHING;
    }

    /** The first place. */
    long first() {
        long kept = first == end ? NOTHING : places[first];
        return calledUp == null ? kept : Math.min(kept, calledUp.peek());
    }

    /** They look at the first place. */
    void removeFirst() {
        long place = first();
        wasRemovedKept = first < end && places[first] == place;
        wasRemovedCalledUp = calledUp != null && calledUp.peek() == place;
        if (wasRemovedKept) first++;
        while (calledUp != null && calledUp.peek() == place) {
            calledUp.poll();
            if (calledUp.isEmpty()) calledUp = null;
        }
    }

    /** They have to look again at the place that was removed last. To be called before the next {@link #advance}. */
    void putBack(long place) {
        if (wasRemovedKept) first--;
        if (wasRemovedCalledUp) callUp(place);
    }
}
