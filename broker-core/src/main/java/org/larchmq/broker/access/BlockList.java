package org.larchmq.broker.access;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The names of external users that are refused, in any spelling that {@link AccessNames#fold} treats as equal, and the CAs that
 * were unbound, as {@code ca:SUBJECT}. Immutable.
 */
@NullMarked
public final class BlockList {
    public static final BlockList EMPTY = of(List.of());

    /** A cluster repeats the list in the head of each log segment. */
    private static final int MAX_NAMES = 10_000;

    private final Map<String, String> byFoldedName;

    private BlockList(Map<String, String> byFoldedName) {
        if (byFoldedName.size() > MAX_NAMES) {
            throw new IllegalArgumentException("a broker blocks at most " + MAX_NAMES
                    + " names; unblock those whose certificates have expired, or replace the CA");
        }
        this.byFoldedName = byFoldedName;
    }

    /** Throws {@link IllegalArgumentException} for an invalid name, or for too many. */
    public static BlockList of(Collection<String> names) {
        Map<String, String> folded = new TreeMap<>();
        for (String name : names) add(folded, name);
        return new BlockList(folded);
    }

    private static void add(Map<String, String> folded, String name) {
        AccessNames.check("user", name);
        folded.putIfAbsent(AccessNames.fold(name), name);
    }

    /** Returns the names as they were given, sorted. */
    public Collection<String> names() {
        return Collections.unmodifiableCollection(byFoldedName.values());
    }

    public boolean contains(String name) {
        return !byFoldedName.isEmpty() && byFoldedName.containsKey(AccessNames.fold(name));
    }

    BlockList with(String name) {
        Map<String, String> changed = new TreeMap<>(byFoldedName);
        add(changed, name);
        return new BlockList(changed);
    }

    BlockList without(String name) {
        Map<String, String> changed = new TreeMap<>(byFoldedName);
        if (changed.remove(AccessNames.fold(name)) == null) {
            throw new IllegalArgumentException(
                    "user '" + name + "' is not blocked; `larchmq user blocked` shows the blocked names");
        }
        return new BlockList(changed);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BlockList list && byFoldedName.equals(list.byFoldedName);
    }

    @Override
    public int hashCode() {
        return byFoldedName.hashCode();
    }
}
