package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * Where the bodies of large messages begin in the log: before their messages, so that the log must be kept from there on
 * for as long as the message is. Durable: in checkpoints, and found again where the log is read. Shard thread only.
 *
 * <pre>
 * large: messages 4, per message: physicalOffset 8, physicalOffset of its first part 8, bytes of its parts 8
 * </pre>
 */
public final class LargeMessages implements StatePart {
    private static final CatalogKey RECORD = new CatalogKey("large", 0);

    private final TreeMap<Long, Body> bodies = new TreeMap<>();
    private boolean changed;

    /** Where a body begins, and what its parts take in the log. */
    private record Body(long firstPart, long logBytes) {}

    LargeMessages() {}

    /** @param message at an index of the buffer */
    void stored(long physicalOffset, ByteBuffer buffer, int message) {
        long logBytes = 0;
        int parts = LargeBody.parts(buffer, message);
        for (int part = 0; part < parts; part++) logBytes += LargeBody.entryBytes(buffer, message, part);
        bodies.put(physicalOffset, new Body(LargeBody.physicalOffset(buffer, message, 0), logBytes));
        changed = true;
    }

    /** What the body of the message at a place takes in the log; 0 when it is not a large one. */
    long logBytes(long physicalOffset) {
        if (bodies.isEmpty()) return 0;
        Body body = bodies.get(physicalOffset);
        return body == null ? 0 : body.logBytes;
    }

    /** Where the message at a place begins in the log: at its first part when it is a large one. */
    public long beginOf(long physicalOffset) {
        Body body = bodies.isEmpty() ? null : bodies.get(physicalOffset);
        return body == null ? physicalOffset : body.firstPart;
    }

    /** Whether the entry of a large message stands from one place to another, both included. */
    boolean hasAnyBetween(long from, long to) {
        Long next = bodies.ceilingKey(from);
        return next != null && next <= to;
    }

    /** Where the last entry stands whose body begins before an offset; -1 for none. A dead letter's is far after its body. */
    public long lastWithBodyBefore(long physicalOffset) {
        for (Map.Entry<Long, Body> each : bodies.descendingMap().entrySet()) {
            if (each.getValue().firstPart < physicalOffset) return each.getKey();
        }
        return -1;
    }

    /** From where on the log is kept while it is needed from an offset on: that offset, or the first part of a body. */
    public long keptFrom(long physicalOffset) {
        long oldest = physicalOffset;
        for (Body body : bodies.tailMap(physicalOffset).values()) oldest = Math.min(oldest, body.firstPart);
        return oldest;
    }

    /** Forgets the bodies of messages that nobody needs, too. */
    @Override
    public long oldestNeeded(long oldestMessage) {
        if (bodies.isEmpty()) return oldestMessage;
        var gone = bodies.headMap(oldestMessage);
        if (!gone.isEmpty()) {
            gone.clear();
            changed = true;
        }
        return keptFrom(oldestMessage);
    }

    // ---- records

    @Override
    public Set<String> sections() {
        return Set.of(RECORD.section());
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        if (!changed) return;
        changed = false;
        ByteWriter out = new ByteWriter(4 + bodies.size() * 24).putInt(bodies.size());
        bodies.forEach(
                (message, body) -> out.putLong(message).putLong(body.firstPart).putLong(body.logBytes));
        into.puts().put(RECORD, out.toByteArray());
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(records.get(RECORD)));
        for (int left = in.getCount(24); left > 0; left--) {
            bodies.put(in.getLong(), new Body(in.getLong(), in.getLong()));
        }
        in.end();
    }
}
