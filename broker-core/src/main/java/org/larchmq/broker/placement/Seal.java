package org.larchmq.broker.placement;

import org.jspecify.annotations.NullMarked;
import org.larchmq.routing.PlacementRule;

/** Identifies a change from its seal on. Several rules may be sealed by one version. */
@NullMarked
record Seal(String pattern, long fence) {
    static Seal of(PlacementRule rule) {
        return new Seal(rule.pattern(), rule.fence());
    }
}
