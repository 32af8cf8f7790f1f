package org.larchmq.broker.retention;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.state.Retention;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.queue.Row;

/** Reads the time of retained messages, and tells when one step on the event loop has read enough. */
@NullMarked
final class RetainedReader {
    private static final int MESSAGES_PER_STEP = 2048;
    private static final int BYTES_PER_STEP = 1 << 20;

    private final CommitLog log;
    private final Row row = new Row();
    private int messages;
    private long bytes;

    RetainedReader(CommitLog log) {
        this.log = log;
    }

    boolean isSpent() {
        return messages >= MESSAGES_PER_STEP || bytes >= BYTES_PER_STEP;
    }

    /** A corrupt message gets the latest time that it can have, so that it is neither trimmed early nor skipped. */
    long timeMillis(Retention retention, int priority, long queueOffset) {
        ByteBuffer payload = read(retention, priority, queueOffset);
        if (payload == null) return retention.blockOf(priority, queueOffset).latestMillis();
        return StoredPayload.timeMillis(payload, payload.position());
    }

    private @Nullable ByteBuffer read(Retention retention, int priority, long queueOffset) {
        retention.destination().lane(priority).logged().read(queueOffset, row);
        messages++;
        bytes += row.sizeBytes();
        try {
            return log.read(row.physicalOffset(), row.sizeBytes());
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
            return null; // delivery and the scrub report corruption
        }
    }
}
