package org.larchmq.cluster.member;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.cluster.link.Addresses;
import org.larchmq.cluster.status.Advertised.Conflict;

/**
 * Compares advertised addresses by what a connection from this broker would dial. A name that does not resolve is compared as text.
 * Confined to the shard's event loop, which never waits for a lookup.
 */
@NullMarked
final class AddressAliases {
    private final BiConsumer<String, Consumer<InetSocketAddress>> resolver;
    private final Consumer<Runnable> onExpiry;
    private final Map<String, Lookup> lookups = new HashMap<>();

    private static final class Lookup {
        private @Nullable InetSocketAddress result;
        private boolean isInUse;
    }

    /**
     * @param resolver calls back on the loop, also if the name is unknown
     * @param onExpiry runs a task on the loop when a result has become too old
     */
    AddressAliases(BiConsumer<String, Consumer<InetSocketAddress>> resolver, Consumer<Runnable> onExpiry) {
        this.resolver = resolver;
        this.onExpiry = onExpiry;
    }

    /** Starts the missing lookups, and returns whether all have ended. Until then a conflict may be overlooked. */
    boolean lookUp(String address, List<String> others) {
        boolean haveEnded = resolved(address).isPresent();
        for (String other : others) haveEnded &= resolved(other).isPresent();
        return haveEnded;
    }

    Optional<Conflict> conflict(String address, List<String> others) {
        InetSocketAddress target = target(address);
        return others.stream()
                .filter(other -> target(other).equals(target))
                .findFirst()
                .map(other -> new Conflict(other.equals(address) ? address : address + " (also named " + other + ")"));
    }

    Optional<Conflict> conflictAmong(List<String> addresses) {
        for (int i = 1; i < addresses.size(); i++) {
            Optional<Conflict> conflict = conflict(addresses.get(i), addresses.subList(0, i));
            if (conflict.isPresent()) return conflict;
        }
        return Optional.empty();
    }

    private InetSocketAddress target(String address) {
        return resolved(address).orElseGet(() -> Addresses.parse(address));
    }

    private Optional<InetSocketAddress> resolved(String address) {
        Lookup lookup = lookups.get(address);
        if (lookup == null) {
            Optional<InetSocketAddress> literal = Addresses.literal(address);
            if (literal.isPresent()) return literal;
            lookup = new Lookup();
            lookups.put(address, lookup);
            refresh(address, lookup);
        }
        lookup.isInUse = true;
        return Optional.ofNullable(lookup.result);
    }

    private void refresh(String address, Lookup lookup) {
        lookup.isInUse = false;
        resolver.accept(address, result -> {
            lookup.result = result;
            onExpiry.accept(() -> {
                if (lookup.isInUse) refresh(address, lookup);
                else lookups.remove(address);
            });
        });
    }
}
