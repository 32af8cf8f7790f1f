package org.larchmq.broker.topology;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.PatternIndex;
import org.larchmq.broker.state.PatternIndex.Shape;

/**
 * Applies {@code limits.maxWildcardArrangements}, and keeps one client or user from using it up. An arrangement counts against those who
 * introduced it, for as long as any pattern has it. A new leader takes the owner of its first subscription as the client. It does not know
 * the user, so a user's share is half of the room that such arrangements leave. Shard thread only.
 */
@NullMarked
final class ArrangementLimit {
    /** In place of a client: only the total applies. */
    static final String NO_CLIENT = "";

    private static final int CLIENT_PART = 4;

    private final PatternIndex index;
    private final int maxTotal;
    private final int maxPerClient;
    private final Map<Shape, String> introducedBy = new HashMap<>();
    private final Map<Shape, String> users = new HashMap<>();

    ArrangementLimit(PatternIndex index, int maxTotal) {
        this.index = index;
        this.maxTotal = maxTotal;
        this.maxPerClient = maxTotal / CLIENT_PART;
        for (Destination pattern : index.all()) {
            if (!pattern.subscriptions().isEmpty())
                introducedBy.putIfAbsent(
                        Shape.of(pattern.name()),
                        pattern.subscriptions().get(0).terms().owner());
        }
    }

    /** Counts the arrangement of a pattern that is about to be created, or returns why there is no room for it. */
    Optional<String> claim(String pattern, String client, String user) {
        Shape shape = Shape.of(pattern);
        if (index.shapes().contains(shape)) return Optional.empty();
        if (index.shapeCount() >= maxTotal)
            return Optional.of(
                    "subscriptions already use " + maxTotal
                            + " different arrangements of wildcards, the maximum (limits.maxWildcardArrangements); raise that,");
        introducedBy.keySet().retainAll(index.shapes());
        users.keySet().retainAll(index.shapes());
        if (client.equals(NO_CLIENT)) return Optional.empty();
        if (Collections.frequency(introducedBy.values(), client) >= maxPerClient)
            return Optional.of("this client already uses " + maxPerClient
                    + " different arrangements of wildcards, a quarter of limits.maxWildcardArrangements; raise that,");
        int ofUser = Collections.frequency(users.values(), user);
        int ofUnknownUsers = index.shapeCount() - users.size();
        if (2 * ofUser >= maxTotal - ofUnknownUsers)
            return Optional.of(
                    (user.isEmpty() ? "anonymous clients already use " : "user '" + user + "' already uses ") + ofUser
                            + " different arrangements of wildcards, one user's share of limits.maxWildcardArrangements; raise that,");
        users.put(shape, user);
        introducedBy.put(shape, client);
        return Optional.empty();
    }
}
