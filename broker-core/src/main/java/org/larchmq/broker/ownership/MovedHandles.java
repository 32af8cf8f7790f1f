package org.larchmq.broker.ownership;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DestinationKind;

/** A session's handles of destinations that are placed on other shards, and do not exist on this one. */
@NullMarked
final class MovedHandles {
    private final Map<Integer, Key> byNumber = new HashMap<>(0);
    private final Map<Key, Integer> byKey = new HashMap<>(0);

    /** What a handle was opened with. */
    record Key(DestinationKind kind, String name, long version) {}

    /** Returns the handle of a key, and adds one if there is none. */
    int open(Key key, IntSupplier nextNumber) {
        int number = byKey.computeIfAbsent(key, absent -> nextNumber.getAsInt());
        byNumber.put(number, key);
        return number;
    }

    void add(int number, Key key) {
        byNumber.put(number, key);
        byKey.put(key, number);
    }

    void remove(int number) {
        Key key = byNumber.remove(number);
        if (key != null) byKey.remove(key, number);
    }

    boolean contains(int number) {
        return byNumber.containsKey(number);
    }

    int size() {
        return byNumber.size();
    }

    Map<Integer, Key> snapshot() {
        return Map.copyOf(byNumber);
    }
}
