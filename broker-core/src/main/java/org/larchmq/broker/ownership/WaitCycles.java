package org.larchmq.broker.ownership;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.routing.Route;

/** A shard that both gave and took slots of one subscription would hold back the messages that others wait for. */
@NullMarked
public final class WaitCycles {
    private WaitCycles() {}

    /** Returns a shard that both gives and takes slots on these routes. */
    public static Optional<String> find(List<Route> sources) {
        Set<String> givers = new HashSet<>();
        sources.forEach(route -> givers.addAll(route.givers()));
        return sources.stream()
                .flatMap(route -> route.takers().stream())
                .filter(givers::contains)
                .findFirst();
    }
}
