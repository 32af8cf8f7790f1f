package org.larchmq.broker.placement;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.delivery.Pauses;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.state.Destination;

/**
 * Releases a held queue for single selectors. Order holds only among the messages that a consumer selects, so it need not wait once
 * the old owners have no such message. Grouped messages hold back every consumer, because a group has one consumer at a time.
 */
@NullMarked
final class SelectorReleases {
    private static final String GROUPED = "JMSXGroupID <> ''";

    private final CommitCycle cycle;
    private final ShardQueries queries;
    private final Pauses pauses;
    private final Destination queue;
    private final List<String> givers;
    private final BooleanSupplier isHeld;
    private final Set<String> polled = new HashSet<>();
    private final Set<String> cleared = new HashSet<>();
    private Set<String> inUse = Set.of();

    SelectorReleases(
            CommitCycle cycle,
            ShardQueries queries,
            Pauses pauses,
            Destination queue,
            List<String> givers,
            BooleanSupplier isHeld) {
        this.cycle = cycle;
        this.queries = queries;
        this.pauses = pauses;
        this.queue = queue;
        this.givers = givers;
        this.isHeld = isHeld;
    }

    /** Returns those of the consumers' selectors that are released, and asks the old owners about the others. */
    Set<String> among(Set<String> selectors) {
        inUse = new TreeSet<>(Set.of(GROUPED));
        if (cleared.contains(GROUPED)) inUse.addAll(selectors);
        cleared.retainAll(inUse);
        for (String selector : inUse) if (!cleared.contains(selector) && polled.add(selector)) poll(selector, 0);
        return selectors.stream().filter(cleared::contains).collect(Collectors.toSet());
    }

    private void poll(String selector, long delayMillis) {
        queries.ask(givers, BacklogSearch.query(queue.name(), selector), report -> {
            if (report.isClear() || !inUse.contains(selector) || !isHeld.getAsBoolean()) {
                polled.remove(selector);
                if (report.isClear()) cleared.add(selector);
                pauses.settingsChanged(queue);
                return;
            }
            long nextMillis = BacklogSearch.isUnfinished(report) ? 1 : Retries.nextDelayMillis(delayMillis, report);
            cycle.runLater(nextMillis, () -> poll(selector, nextMillis));
        });
    }
}
