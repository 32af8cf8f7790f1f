package org.larchmq.broker.sharding;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** State outside the metadata that must agree with it after a restore. Called on the shard's event loop. */
@NullMarked
public interface RestoreParticipant {
    /** Runs on main before it answers a shard's poll. It may write metadata. */
    default void beforeCopy() {}

    /** Describes the local data that prevents following a full copy of the metadata, with remedies. */
    default List<String> conflictsWith(Map<String, byte[]> records) {
        return List.of();
    }

    /** Describes what main can neither restore from a full copy nor report later, so that the operator has to accept it now. */
    default List<String> gapsIn(Map<String, byte[]> records) {
        return List.of();
    }

    /**
     * Returns the records that main must write along with the changes that it is about to adopt.
     *
     * @param isContinuation whether the changes continue this store's own history, and it has served no client since
     */
    default Map<String, byte[]> amend(Map<String, byte[]> changes, boolean isContinuation) {
        return Map.of();
    }
}
