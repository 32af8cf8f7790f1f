package org.larchmq.broker.query;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.OrderedHalves;
import org.larchmq.broker.state.ShardState;

/** Shows the groups and timer keys whose committed halves wait for an earlier one. Shard thread only. */
@NullMarked
public final class DeferredListing {
    /** A crashed producer blocks its groups until the check-back, which is no cause for a warning. */
    private static final long WARN_AFTER_MILLIS = 60_000;

    private DeferredListing() {}

    /** The rows of {@code keys list} for a destination, or for the topics that a pattern matches, oldest first. */
    public static List<Views.KeyView> keysOf(ShardState state, Destination destination) {
        return state
                .halves()
                .ordered()
                .blockedLines(line -> feeds(state, line.destinationId(), destination), Integer.MAX_VALUE)
                .stream()
                .map(blocked -> new Views.KeyView(
                        blocked.line().name(),
                        "unpublished",
                        0,
                        blocked.halves(),
                        0,
                        "transaction " + blocked.blocker(),
                        false,
                        false))
                .toList();
    }

    private static boolean feeds(ShardState state, int sourceId, Destination destination) {
        if (sourceId == destination.id()) return true;
        Destination source = state.destination(sourceId);
        return destination.isPattern()
                && source != null
                && source.isTopic()
                && state.patterns().matching(source).contains(destination);
    }

    /** Describes the oldest one if it has waited for long; otherwise empty. It omits the group, which not every monitor may read. */
    public static String warning(ShardState state, long nowMillis) {
        for (OrderedHalves.BlockedLine blocked : state.halves().ordered().blockedLines(line -> true, 1)) {
            long waitedMillis = nowMillis - blocked.sinceMillis();
            if (waitedMillis >= WARN_AFTER_MILLIS)
                return "Committed messages to "
                        + state.destination(blocked.line().destinationId()) + " have waited for " + waitedMillis / 1000
                        + " s for the transactional message " + blocked.blocker() + ", which was prepared before them";
        }
        return "";
    }
}
