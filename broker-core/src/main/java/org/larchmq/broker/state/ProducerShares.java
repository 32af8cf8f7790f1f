package org.larchmq.broker.state;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/** Divides places in the memory of producers evenly among users. What one user does not need goes to the others. */
final class ProducerShares {
    private ProducerShares() {}

    /** Returns the producers that each user has used last. A producer whose user is unknown gets no place. */
    static Set<Producer> choose(Stream<Producer> producers, int places) {
        Map<String, Queue<Producer>> byUser = new LinkedHashMap<>();
        producers
                .filter(producer -> producer.user() != null)
                .sorted(Comparator.comparingLong(Producer::lastUse).reversed())
                .forEach(producer -> byUser.computeIfAbsent(producer.user(), user -> new ArrayDeque<>())
                        .add(producer));
        Queue<Queue<Producer>> turns = new ArrayDeque<>(byUser.values());
        Set<Producer> chosen = new HashSet<>();
        while (chosen.size() < places && !turns.isEmpty()) {
            Queue<Producer> ofUser = turns.remove();
            chosen.add(ofUser.remove());
            if (!ofUser.isEmpty()) turns.add(ofUser);
        }
        return chosen;
    }
}
