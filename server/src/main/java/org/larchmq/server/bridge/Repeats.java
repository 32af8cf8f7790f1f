package org.larchmq.server.bridge;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Counts how often each recent message has left its source for certain. If such a message arrives again, it is a second copy and
 * not a redelivery, so it must escape deduplication. JMSRedelivered cannot tell, because brokers forget it in a crash.
 *
 * <p>All routes share one instance, which bounds the memory. Thread-safe.
 */
@NullMarked
final class Repeats {
    /** More than the default deduplication window and its overshoot. */
    private static final int CAPACITY = 1 << 17;

    private final Map<Long, Integer> counts = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Integer> eldest) {
            return size() > CAPACITY;
        }
    };

    /** Returns a value that is equal for the redeliveries of a message, and differs for each further copy. */
    synchronized long discriminator(long checksum) {
        return checksum + counts.getOrDefault(checksum, 0);
    }

    synchronized void committedAtSource(Collection<Long> checksums) {
        for (Long checksum : checksums) {
            Integer earlier = counts.remove(checksum);
            counts.put(checksum, earlier == null ? 1 : earlier + 1);
        }
    }
}
