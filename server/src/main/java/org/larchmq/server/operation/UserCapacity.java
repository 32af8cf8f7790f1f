package org.larchmq.server.operation;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.server.monitor.AdminError;

/** Limits new users to what fits the heap. Existing users always load, and can be changed or removed. */
@NullMarked
final class UserCapacity {
    /** Far more than a user occupies: each change parses and rewrites the whole users file. */
    private static final int HEAP_BYTES_PER_USER = 32 << 10;

    private UserCapacity() {}

    /** Returns the changed rules, unless they add a user who does not fit. */
    static AccessRules check(HeapLimit heap, AccessRules before, AccessRules changed) {
        if (!heap.isEnabled() || changed.users().size() <= before.users().size()) return changed;
        long most = heap.heapBytes() / HEAP_BYTES_PER_USER;
        if (changed.users().size() <= most) return changed;
        throw AdminError.NO_ROOM.because(
                "a heap of " + (heap.heapBytes() >> 20) + " MiB is enough for " + most + " users",
                "remove some, bind a role to a CA or a group instead, or give the broker more memory (-Xmx)");
    }
}
