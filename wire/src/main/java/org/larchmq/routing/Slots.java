package org.larchmq.routing;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.GroupId;

/** The hash that assigns names and message groups to slots. Stored placements depend on it, so it must never change. */
@NullMarked
public final class Slots {
    public static final int COUNT = 256;

    private Slots() {}

    /** Returns the slot of a destination name or a JMSXGroupID. */
    public static int of(String text) {
        return ofHash(GroupId.hash(text));
    }

    /** Returns the slot for a result of {@link GroupId#hash}. */
    public static int ofHash(int hash) {
        return hash & (COUNT - 1);
    }
}
