package org.larchmq.broker.state;

import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The rows of moved messages that a rebuild finds before the first place of their queue. They come in any order, and there may
 * be millions, so a row is 24 bytes in arrays and no object. Shard thread only.
 */
final class EarlyRows {
    private static final int PLACES_PER_PAGE = 1024;

    /** By their number; none is empty. */
    private final TreeMap<Long, Page> pages = new TreeMap<>();

    /** Takes one row after the other. */
    interface Visitor {
        void row(long queueOffset, long physicalOffset, int entryBytes, int tagHash, int flags);
    }

    /** Adds a row, or replaces the one of its place. */
    void put(long queueOffset, long physicalOffset, int entryBytes, int tagHash, int flags) {
        Page page = pages.computeIfAbsent(queueOffset / PLACES_PER_PAGE, Page::new);
        page.put((int) (queueOffset % PLACES_PER_PAGE), physicalOffset, entryBytes, tagHash, flags);
    }

    boolean isEmpty() {
        return pages.isEmpty();
    }

    /** The places, rising. */
    LongStream places() {
        return pages.values().stream().flatMapToLong(Page::places);
    }

    /** Hands the rows over by rising place, and frees them meanwhile. */
    void drain(Visitor visitor) {
        while (!pages.isEmpty()) pages.pollFirstEntry().getValue().forEach(visitor);
    }

    /** Returns the rows whose places pass a test, and leaves none here. */
    EarlyRows takeOnly(LongPredicate test) {
        EarlyRows kept = new EarlyRows();
        drain((queueOffset, physicalOffset, entryBytes, tagHash, flags) -> {
            if (test.test(queueOffset)) kept.put(queueOffset, physicalOffset, entryBytes, tagHash, flags);
        });
        return kept;
    }

    /** The rows of neighbouring places, sorted by their distance from the page's first place. */
    private static final class Page {
        /** The entry's size, the tag's hash and the flags. */
        private static final int DETAILS = 3;

        private final long firstPlace;
        private int[] distances = new int[1];
        private long[] physicalOffsets = new long[1];
        private int[] details = new int[DETAILS];
        private int size;

        Page(long number) {
            firstPlace = number * PLACES_PER_PAGE;
        }

        void put(int distance, long physicalOffset, int entryBytes, int tagHash, int flags) {
            int row = Arrays.binarySearch(distances, 0, size, distance);
            if (row < 0) {
                row = -row - 1;
                makeRoomAt(row);
            }
            distances[row] = distance;
            physicalOffsets[row] = physicalOffset;
            details[row * DETAILS] = entryBytes;
            details[row * DETAILS + 1] = tagHash;
            details[row * DETAILS + 2] = flags;
        }

        private void makeRoomAt(int row) {
            if (size == distances.length) {
                distances = Arrays.copyOf(distances, 2 * size);
                physicalOffsets = Arrays.copyOf(physicalOffsets, 2 * size);
                details = Arrays.copyOf(details, 2 * size * DETAILS);
            }
            System.arraycopy(distances, row, distances, row + 1, size - row);
            System.arraycopy(physicalOffsets, row, physicalOffsets, row + 1, size - row);
            System.arraycopy(details, row * DETAILS, details, (row + 1) * DETAILS, (size - row) * DETAILS);
            size++;
        }

        LongStream places() {
            return Arrays.stream(distances, 0, size).mapToLong(distance -> firstPlace + distance);
        }

        void forEach(Visitor visitor) {
            for (int row = 0; row < size; row++) {
                long place = firstPlace + distances[row];
                int at = row * DETAILS;
                visitor.row(place, physicalOffsets[row], details[at], details[at + 1], details[at + 2]);
            }
        }
    }
}
