package org.larchmq.server.operation;

import org.jspecify.annotations.NullMarked;

/** Which shards answer an operation, and how their answers combine. "Holders" are the shards of the destination named, or all. */
@NullMarked
public enum Scope {
    /** The shard of the broker that is asked, from its copy of the metadata. */
    OWN_SHARD,
    /** The shard main. */
    MAIN,
    /** The shard main, which changes a durable subscription on all its shards. A dry run samples each of them. */
    SUBSCRIPTION,
    /** The shard main, which then waits for the other shards' copies. */
    METADATA,
    /** Like {@link #METADATA}, for a destination that must exist on one of its holders. */
    DESTINATION_METADATA,
    /** The shard given, or that of the broker that is asked. */
    ONE_SHARD,
    /** The shard given, or main: ids and places are unique only within a shard. */
    BY_ID,
    /** The holder that has what is asked for. */
    ANY_HOLDER,
    /** A change on every holder. */
    EVERY_HOLDER,
    /** The owner of the message that is sent. */
    SEND,
    /** The owner of each imported message. */
    IMPORT,
    /** Messages, one partition after the other. Fails rather than omit one. */
    MESSAGES,
    /** The holders' lists, merged. */
    ROWS,
    /** Like {@link #ROWS}, with one row of totals for the partitions of a destination or subscription. */
    TOTALS,
    /** The holders' statistics, added up. */
    SUMMARY,
    /** One step of a scan on each holder, with the counts added up. */
    SCAN;

    /** Whether the caller may restrict the operation to one shard. */
    public boolean takesShard() {
        return this != OWN_SHARD && this != MAIN && this != SUBSCRIPTION && !changesMetadata();
    }

    boolean changesMetadata() {
        return this == METADATA || this == DESTINATION_METADATA;
    }
}
