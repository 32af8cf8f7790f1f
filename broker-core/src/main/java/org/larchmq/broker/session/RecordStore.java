package org.larchmq.broker.session;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ProtocolException;

/**
 * Durable key-value records in the shard's log, for one term of leadership. A change is either refused at once, with no effect, or
 * visible at once. Changes become durable in their order, so a crash loses only the latest ones. Shard thread only.
 */
@NullMarked
public interface RecordStore {

    /** The longest key, in UTF-8. */
    int MAX_KEY_BYTES = 4096;

    /** Is told of the records that its owner has not written itself. It must not change the store within a call. */
    interface Listener {
        /**
         * A record was loaded, imported under an unused key, or sent by a producer. If this throws, the record is reported as unreadable.
         * It stays in the log until it is replaced or deleted.
         */
        void found(String key, byte[] value);

        /** Refuses the import of a record by throwing. */
        default void checkImport(String key, byte[] value) {}
    }

    /** Registers the owner of the keys that start with a prefix. Call it before {@link #load}. */
    void watch(String prefix, Listener listener);

    /** Lets producers write records, from now on through this retainer. */
    void retainWith(Retainer retainer);

    /** Passes all records to their listeners, in key order and in short steps. The methods below may be used once it is done. */
    void load(Runnable done);

    /** Reads a value from the log; null if there is none, or if it is corrupt, which is reported. */
    byte @Nullable [] get(String key);

    /** @throws ProtocolException if {@link #put} would refuse such a record now, or the disk is too full for messages */
    void checkPut(String key, int valueBytes);

    /**
     * May use a part of the disk's reserve, because consumers need records to drain a full disk.
     *
     * @throws ProtocolException if that part is used up, a limit is reached or the leadership has ended
     */
    void put(String key, byte[] value);

    /**
     * Deletes a record, if it exists. Like an acknowledgement, it works when the disk is too full for messages.
     *
     * @throws ProtocolException if even the log's reserve is used up, or the leadership has ended
     */
    void delete(String key);

    /** Runs a task once all changes so far are durable: in order, never within this call, and never if the leadership ends first. */
    void whenDurable(Runnable task);
}
