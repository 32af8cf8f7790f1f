package org.larchmq.store.queue;

import java.util.Arrays;

/**
 * Lists the full pages of one queue in the order of their rows: where each page is kept, and from which place in the
 * log on its rows need entries. Between two pages there may be rows that were given up. Pages are named by their index
 * from the first one that is left. Giving up the first pages costs the same however many follow.
 */
final class PageIndex {
    /** Stands in place of a physicalOffset when no row of a page is needed any more. */
    static final long NOWHERE = Long.MAX_VALUE;

    private static final int ROWS = PageFormat.ROWS_PER_PAGE;
    private static final int FIRST_CAPACITY = 4;
    private static final int[] NO_IDS = {};
    private static final long[] NO_OFFSETS = {};

    private int[] ids = NO_IDS;
    private long[] offsets = NO_OFFSETS; // queueOffset of the first row of each page, rising
    private long[] minima = NO_OFFSETS; // no row of the page that is needed stands before
    private long[] maxima = NO_OFFSETS; // no row of the page stands after; NOWHERE until known, since it is not stored
    private int first; // array index of the first page
    private int end;

    int count() {
        return end - first;
    }

    int id(int page) {
        return ids[first + page];
    }

    /** The queueOffset of the first row of a page. */
    long offset(int page) {
        return offsets[first + page];
    }

    /** The queueOffset after the last row of a page. */
    long endOffset(int page) {
        return offsets[first + page] + ROWS;
    }

    /** A physicalOffset before which no row of the page is needed; {@link #NOWHERE} when none is. */
    long minimum(int page) {
        return minima[first + page];
    }

    void add(int id, long offset, long minimum) {
        if (end == ids.length) makeRoom();
        ids[end] = id;
        offsets[end] = offset;
        maxima[end] = NOWHERE;
        minima[end++] = minimum;
    }

    /** Says where a page is kept from now on, and what it needs. */
    void change(int page, int id, long minimum) {
        ids[first + page] = id;
        minima[first + page] = minimum;
    }

    long maximum(int page) {
        return maxima[first + page];
    }

    void maximum(int page, long maximum) {
        maxima[first + page] = maximum;
    }

    void removeFirst(int pages) {
        first += pages;
        if (first == end) clear();
    }

    /** Removes the pages from..to of which no row is needed; returns the ids of the pages that were removed. */
    int[] removeUnneeded(int from, int to) {
        int unneeded = 0;
        for (int page = from; page < to; page++) if (minimum(page) == NOWHERE) unneeded++;
        if (unneeded == 0) return NO_IDS;
        int[] removed = new int[unneeded];
        int count = 0;
        int kept = first + from;
        for (int at = first + from; at < first + to; at++) {
            if (minima[at] == NOWHERE) removed[count++] = ids[at];
            else move(at, kept++, 1);
        }
        int rest = end - first - to;
        move(first + to, kept, rest);
        end = kept + rest;
        if (first == end) clear();
        return removed;
    }

    /** The page with the row of a queueOffset, -1 when there is none. */
    int with(long queueOffset) {
        int page = atOrAfter(queueOffset);
        return page < count() && offset(page) <= queueOffset ? page : -1;
    }

    /** The first page with the row of a queueOffset or of a later one; {@link #count} when there is none. */
    int atOrAfter(long queueOffset) {
        int count = end - first;
        if (count == 0 || queueOffset >= offsets[end - 1] + ROWS) return count;
        long start = offsets[first];
        if (queueOffset < start) return 0;
        boolean gapless = offsets[end - 1] - start == (count - 1L) * ROWS;
        if (gapless) return (int) ((queueOffset - start) / ROWS);
        int found = Arrays.binarySearch(offsets, first, end, queueOffset);
        if (found >= 0) return found - first;
        int before = -found - 2;
        return (queueOffset < offsets[before] + ROWS ? before : before + 1) - first;
    }

    private void move(int from, int to, int pages) {
        System.arraycopy(ids, from, ids, to, pages);
        System.arraycopy(offsets, from, offsets, to, pages);
        System.arraycopy(minima, from, minima, to, pages);
        System.arraycopy(maxima, from, maxima, to, pages);
    }

    /** Gives the memory of a drained queue back. */
    private void clear() {
        first = end = 0;
        ids = NO_IDS;
        offsets = minima = maxima = NO_OFFSETS;
    }

    /** Moves the pages to the front when half of the arrays is free there, and has them grow otherwise. */
    private void makeRoom() {
        int count = count();
        int capacity = count <= ids.length / 2 ? ids.length : count + (count >> 1);
        int[] newIds = new int[Math.max(FIRST_CAPACITY, capacity)];
        long[] newOffsets = new long[newIds.length];
        long[] newMinima = new long[newIds.length];
        System.arraycopy(ids, first, newIds, 0, count);
        System.arraycopy(offsets, first, newOffsets, 0, count);
        System.arraycopy(minima, first, newMinima, 0, count);
        ids = newIds;
        offsets = newOffsets;
        minima = newMinima;
        maxima = Arrays.copyOfRange(maxima, first, first + newIds.length);
        first = 0;
        end = count;
    }
}
