package org.larchmq.broker.state;

import java.util.Map;
import java.util.Set;
import org.larchmq.message.ByteReader;
import org.larchmq.store.catalog.CatalogKey;

/**
 * A part of a shard's state that writes and reads records of its own: what belongs to it, how that looks as bytes, and which
 * of the log's entries it still needs is known here and nowhere else. {@link ShardState} has the list of parts.
 */
interface StatePart {
    /** The sections of the catalog that hold its records. */
    Set<String> sections();

    /** Adds the records that changed since the last call to a checkpoint, and names those that are gone. */
    void checkpoint(CheckpointCodec.Changed into);

    /** Takes its records of a checkpoint over into an empty state. The parts before it in the list have theirs already. */
    void restore(Map<CatalogKey, byte[]> records);

    /** Writes its records into the head of a log segment. What the log's entries tell by themselves needs none. */
    default void writeHead(SnapshotWriter head) {}

    /** Gives up what it knows from entries before a head that is about to be read: repair has given up their own head. */
    default void beforeHead() {}

    /** Is told when all records of a head have been read. */
    default void afterHead() {}

    /** Reads one of its records from a segment's head; false when the record is another part's. */
    default boolean readHead(int type, ByteReader in) {
        return false;
    }

    /**
     * From where on the log has to be kept.
     *
     * @param forOthers from where on the parts before it in the list need it
     * @return the smaller of that and of what this part needs
     */
    default long oldestNeeded(long forOthers) {
        return forOthers;
    }
}
