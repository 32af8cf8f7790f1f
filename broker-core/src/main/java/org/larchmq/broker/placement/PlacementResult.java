package org.larchmq.broker.placement;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The outcome of a placement command.
 *
 * @param isDone false if the change continues in the background
 * @param details what moves, which clients are affected, and what the change waits for
 */
@NullMarked
public record PlacementResult(String summary, boolean isDone, List<String> details) {
    public PlacementResult {
        details = List.copyOf(details);
    }
}
