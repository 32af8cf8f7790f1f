package org.larchmq.broker.order;

import java.util.function.ObjLongConsumer;

/**
 * Values by number, in plain arrays: there is one entry for each message that is held, and numbers as objects cost more than
 * all the rest. Not thread safe.
 */
final class LongMap<V> {
    private static final int SMALLEST = 16;
    /** Spreads numbers that differ in few bits over the arrays (2^64 divided by the golden ratio). */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private long[] numbers = new long[SMALLEST];
    private Object[] values = new Object[SMALLEST];
    private int size;
    /** Where the last number was found: several questions in a row are about one. */
    private int lastFound;

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }

    /** Null when there is none. */
    V get(long number) {
        return at(find(number));
    }

    /** Returns what was there; null for nothing. */
    V put(long number, V value) {
        int slot = find(number);
        V before = at(slot);
        numbers[slot] = number;
        values[slot] = value;
        if (before == null && 2 * ++size > values.length) resize(2 * values.length);
        return before;
    }

    /** Returns what was there; null for nothing. */
    V remove(long number) {
        int slot = find(number);
        V removed = at(slot);
        if (removed == null) return null;
        size--;
        closeGap(slot);
        if (values.length > SMALLEST && 8 * size < values.length) resize(values.length / 2);
        return removed;
    }

    void clear() {
        numbers = new long[SMALLEST];
        values = new Object[SMALLEST];
        size = 0;
        lastFound = 0;
    }

    void forEach(ObjLongConsumer<V> each) {
        for (int slot = 0; slot < values.length; slot++) if (values[slot] != null) each.accept(at(slot), numbers[slot]);
    }

    @SuppressWarnings("unchecked")
    private V at(int slot) {
        return (V) values[slot];
    }

    /** Where a number is, or would be put. */
    private int find(long number) {
        if (numbers[lastFound] == number && values[lastFound] != null) return lastFound;
        int slot = home(number);
        while (values[slot] != null && numbers[slot] != number) slot = slot + 1 & values.length - 1;
        lastFound = slot;
        return slot;
    }

    private int home(long number) {
        long mixed = number * SPREAD;
        return (int) ((mixed ^ mixed >>> 32) * SPREAD >>> Long.numberOfLeadingZeros(values.length - 1L));
    }

    /** Moves those behind a removed entry forward that were put there because their own place was taken. */
    private void closeGap(int removed) {
        int gap = removed;
        int last = values.length - 1;
        for (int slot = gap + 1 & last; values[slot] != null; slot = slot + 1 & last) {
            boolean mayMove = (slot - home(numbers[slot]) & last) >= (slot - gap & last);
            if (!mayMove) continue;
            numbers[gap] = numbers[slot];
            values[gap] = values[slot];
            gap = slot;
        }
        values[gap] = null;
    }

    private void resize(int length) {
        long[] oldNumbers = numbers;
        Object[] oldValues = values;
        numbers = new long[length];
        values = new Object[length];
        lastFound = 0;
        for (int i = 0; i < oldValues.length; i++) {
            if (oldValues[i] == null) continue;
            int slot = home(oldNumbers[i]);
            while (values[slot] != null) slot = slot + 1 & length - 1;
            numbers[slot] = oldNumbers[i];
            values[slot] = oldValues[i];
        }
    }
}
