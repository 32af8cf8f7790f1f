package org.larchmq.broker.order;

import java.util.PriorityQueue;
import java.util.stream.Stream;

/** The keys that wait out a back-off, or for an administrator, by the time when somebody has to look at them. */
final class Rests<C extends Taker> {
    private final PriorityQueue<Rest<C>> resting = new PriorityQueue<>(1);

    private record Rest<C extends Taker>(long looksAtMillis, Key<C> key) implements Comparable<Rest<C>> {
        @Override
        public int compareTo(Rest<C> other) {
            return Long.compare(looksAtMillis, other.looksAtMillis);
        }
    }

    void lookAt(Key<C> key, long atMillis) {
        key.looksAtMillis = atMillis;
        resting.add(new Rest<>(atMillis, key));
    }

    /** Returns the next key whose time has come; null for none. */
    Key<C> poll(long nowMillis) {
        while (!resting.isEmpty() && resting.peek().looksAtMillis <= nowMillis) {
            Rest<C> rest = resting.poll();
            boolean isValid = rest.key.isResting() && rest.key.looksAtMillis == rest.looksAtMillis;
            if (isValid) return rest.key; // otherwise it goes on, or rests anew
        }
        return null;
    }

    /** Visits only resting keys, some of them more than once. */
    Stream<Key<C>> keys() {
        return resting.stream().map(Rest::key).filter(Key::isResting);
    }

    /** {@link Long#MAX_VALUE} for never. */
    long nextMillis() {
        return resting.isEmpty() ? Long.MAX_VALUE : resting.peek().looksAtMillis;
    }
}
