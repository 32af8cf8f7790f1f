package org.larchmq.store.log;

import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Remembers the first failure of a log, which is final: from then on the log refuses everything. Safe from any thread.
 */
final class LogFailure {
    private final String log;
    private volatile StoreException first;

    /** @param log absolute path of the log's directory, for messages */
    LogFailure(String log) {
        this.log = log;
    }

    /** Ends the log; later failures change nothing. */
    synchronized void set(StoreException failure) {
        if (first == null) first = failure;
    }

    /** Ends the log for a reason that is not the store's. */
    void set(String detail, RuntimeException cause) {
        set(cause instanceof StoreException known ? known : stopped(detail, cause));
    }

    boolean isSet() {
        return first != null;
    }

    /** @throws StoreException STOPPED with the first failure as its cause, when there was one */
    void check() {
        StoreException failure = first;
        if (failure == null) return;
        throw new StoreException(
                StoreError.STOPPED,
                failure.file(),
                failure.offset(),
                failure.error().name(),
                failure);
    }

    /** Makes the exception of a log that does not go on. */
    StoreException stopped(String detail, RuntimeException cause) {
        return new StoreException(StoreError.STOPPED, log, StoreException.NO_OFFSET, detail, cause);
    }

    /** Refuses an entry that is too large, which does not end the log. @throws StoreException ENTRY_TOO_LARGE */
    void checkSize(int payloadSizeBytes, int maxEntryBytes) {
        if (payloadSizeBytes >= 0 && payloadSizeBytes <= maxEntryBytes - EntryFormat.HEADER_BYTES) return;
        String detail = "payload of " + payloadSizeBytes + " bytes, entries hold up to " + maxEntryBytes
                + " with a header of " + EntryFormat.HEADER_BYTES;
        throw new StoreException(StoreError.ENTRY_TOO_LARGE, log, StoreException.NO_OFFSET, detail, null);
    }

    /** The refusal after an entry whose application has failed. */
    StoreException notApplied() {
        return stopped(
                "an entry was appended that could not be applied to the state; it is not written, and nothing of its batch is"
                        + " confirmed",
                null);
    }
}
