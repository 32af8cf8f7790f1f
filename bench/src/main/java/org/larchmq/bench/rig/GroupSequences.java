package org.larchmq.bench.rig;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Checks that each message group arrives as 1, 2, 3 and so on. Not thread safe. */
@NullMarked
final class GroupSequences {
    private final Map<String, Long> last = new HashMap<>();

    /** @throws RigException unless the number follows the group's previous one */
    void accept(String where, String group, long number) {
        long expected = last.merge(group, 1L, Long::sum);
        if (number == expected) return;
        throw new RigException("%s: group %s has message %d instead of %d, so one was %s"
                .formatted(where, group, number, expected, number < expected ? "duplicated" : "lost or reordered"));
    }
}
