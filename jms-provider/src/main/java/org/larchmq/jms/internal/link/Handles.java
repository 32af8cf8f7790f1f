package org.larchmq.jms.internal.link;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The broker's numbers for the destinations that were used lately. The map is bounded, because a responder sends to a
 * new temporary queue for every request. When a generation is full, the destinations that were not used during it are
 * forgotten; their numbers can be asked for again. Safe from any thread; a lookup takes no lock.
 */
final class Handles {
    private final int generation;
    private volatile Map<SendTarget, Integer> young = new ConcurrentHashMap<>();
    private volatile Map<SendTarget, Integer> old = Map.of();

    /** @param generation half of the greatest number of destinations that are kept */
    Handles(int generation) {
        this.generation = generation;
    }

    /** Returns null for an unknown destination. */
    Integer get(SendTarget destination) {
        Integer known = young.get(destination);
        if (known != null) return known;
        known = old.get(destination);
        if (known != null) put(destination, known);
        return known;
    }

    synchronized void put(SendTarget destination, int handle) {
        if (young.size() >= generation && !young.containsKey(destination)) {
            old = young;
            young = new ConcurrentHashMap<>();
        }
        young.put(destination, handle);
    }

    synchronized void remove(SendTarget destination) {
        Map<SendTarget, Integer> rest = new ConcurrentHashMap<>(old);
        if (rest.remove(destination) != null) old = rest;
        young.remove(destination);
    }

    synchronized List<SendTarget> destinations() {
        List<SendTarget> all = new ArrayList<>(young.keySet());
        for (SendTarget destination : old.keySet()) if (!young.containsKey(destination)) all.add(destination);
        return all;
    }

    synchronized void replaceBy(Map<SendTarget, Integer> others) {
        old = Map.of();
        young = new ConcurrentHashMap<>(others);
    }
}
