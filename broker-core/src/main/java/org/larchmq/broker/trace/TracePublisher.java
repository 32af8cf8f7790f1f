package org.larchmq.broker.trace;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.MessageRef;
import org.larchmq.store.io.StoreException;

/**
 * Buffers trace events and appends them to the trace topic. A batch follows the entries that it describes, so a crash can
 * lose events but cannot leave one about a logged change that was lost.
 */
@NullMarked
public final class TracePublisher {
    private static final int FLUSH_MILLIS = 100;
    private static final int FLUSH_BATCHES = 16;
    private static final int MAX_BATCHES = 512;
    /** What tracing may read from the log for the events of one commit cycle. */
    private static final int MAX_READ_BYTES = 16 << 20;

    private final Foundation shard;
    private final Supplier<Destination> topic;
    private final Deque<TraceBatch> batches = new ArrayDeque<>();
    private boolean isTimerSet;
    private long droppedEvents;
    private long readBytes;
    private long readInBatch;

    /** @param topic returns the trace topic, creating it if necessary */
    public TracePublisher(Foundation shard, Supplier<Destination> topic) {
        this.shard = shard;
        this.topic = topic;
    }

    /** Events that were lost to overload, a full disk or a low feature level since this broker began to lead. */
    public long droppedEvents() {
        return droppedEvents;
    }

    void countDropped() {
        droppedEvents++;
    }

    boolean mayRead(int bytes) {
        if (readInBatch != shard.cycle().batches()) readBytes = 0;
        readInBatch = shard.cycle().batches();
        readBytes += bytes;
        return readBytes <= MAX_READ_BYTES;
    }

    /** Appends nothing to the log, so it may be called while an entry is being appended. */
    void add(TraceEvent.Type type, TracedMessage message, String subscription, String detail) {
        if (shard.cycle().isEnding()) return;
        if (batches.isEmpty() || batches.getLast().isFull()) {
            if (batches.size() == MAX_BATCHES) {
                droppedEvents++;
                return;
            }
            batches.add(new TraceBatch());
            scheduleFlush();
        }
        batches.getLast().add(shard.clock().currentTimeMillis(), type, message, subscription, detail);
    }

    private void scheduleFlush() {
        if (batches.size() == FLUSH_BATCHES) shard.cycle().later(this::flush);
        if (isTimerSet) return;
        isTimerSet = true;
        shard.cycle().runLater(FLUSH_MILLIS, () -> {
            isTimerSet = false;
            flush();
        });
    }

    /** Appends the buffered events, or drops them if the disk is short of space. */
    public void flush() {
        if (batches.isEmpty() || shard.cycle().isEnding()) return;
        try {
            while (!batches.isEmpty() && tryAppend(batches.getFirst())) batches.removeFirst();
        } catch (StoreException e) {
            if (!e.error().isPassing()) shard.cycle().fail(e);
        }
        for (TraceBatch dropped : batches) droppedEvents += dropped.size();
        batches.clear();
        shard.cycle().schedule();
    }

    private boolean tryAppend(TraceBatch batch) {
        if (!shard.log().acceptsMessages() || shard.log().spacePressure() > 0) return false;
        if (!shard.journal().supports(FeatureLevel.V2)) return false;
        Destination destination = topic.get();
        if (destination.retention() == null) return false;
        long queueOffset = shard.state().nextQueueOffset(destination.id(), TraceBatch.PRIORITY);
        MessageRef message = batch.toMessage(queueOffset, shard.clock().currentTimeMillis());
        shard.journal().appendAccepted(new MessageStored().set(destination.id(), 0, queueOffset, false, null, message));
        return true;
    }
}
