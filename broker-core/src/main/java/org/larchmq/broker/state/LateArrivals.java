package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * When messages entered their lanes, if that was well after they were stored, as with XA and transactional messages. A sample says
 * that no message from its offset on arrived before its time. Derived from the log. Confined to the shard's event loop.
 *
 * <pre>
 * catalog and head, per lane: destinationId 4, priority 1, count 4, per sample: queueOffset 8, time 8
 * </pre>
 */
@NullMarked
final class LateArrivals implements StatePart {
    private static final String SECTION = "arrivals";
    private static final int HEAD_RECORD = 25;
    private static final long RESOLUTION_MILLIS = 1_000;
    private static final int MAX_SAMPLES = 256;

    private final Directory directory;
    private final BooleanSupplier mayCheckpoint;
    private final Map<Lane, TreeMap<Long, Long>> byLane = new LinkedHashMap<>();
    private final Set<Lane> changed = new HashSet<>();

    /** Entries from this offset on are younger than the resolution. */
    private long recentOffset;

    private long recentMillis;

    /** @param mayCheckpoint false while an earlier release must be able to read the catalog */
    LateArrivals(Directory directory, BooleanSupplier mayCheckpoint) {
        this.directory = directory;
        this.mayCheckpoint = mayCheckpoint;
    }

    void beforeEntry(long physicalOffset, long timestampMillis) {
        if (timestampMillis - recentMillis < RESOLUTION_MILLIS) return;
        recentOffset = physicalOffset;
        recentMillis = timestampMillis;
    }

    void arrived(Lane lane, long queueOffset, long storedAtOffset, long nowMillis) {
        if (storedAtOffset >= recentOffset || lane.destination().kind().isTemporary()) return;
        TreeMap<Long, Long> samples = byLane.computeIfAbsent(lane, absent -> new TreeMap<>());
        if (!samples.isEmpty() && nowMillis - samples.lastEntry().getValue() < RESOLUTION_MILLIS) return;
        samples.put(queueOffset, nowMillis);
        if (samples.size() > MAX_SAMPLES) removeLeastUseful(samples);
        changed.add(lane);
    }

    /** Removes the sample that is closest in time to its predecessor. */
    private static void removeLeastUseful(TreeMap<Long, Long> samples) {
        long victim = samples.lastKey();
        long smallestGap = Long.MAX_VALUE;
        long previousMillis = samples.firstEntry().getValue();
        for (Map.Entry<Long, Long> sample :
                samples.tailMap(samples.firstKey(), false).entrySet()) {
            if (sample.getValue() - previousMillis < smallestGap) {
                smallestGap = sample.getValue() - previousMillis;
                victim = sample.getKey();
            }
            previousMillis = sample.getValue();
        }
        samples.remove(victim);
    }

    /** Returns 0 if nothing is known. */
    long notBeforeMillis(Lane lane, long queueOffset) {
        TreeMap<Long, Long> samples = byLane.get(lane);
        Map.Entry<Long, Long> sample = samples == null ? null : samples.floorEntry(queueOffset);
        return sample == null ? 0 : sample.getValue();
    }

    private void dropSettled(Lane lane, TreeMap<Long, Long> samples) {
        int before = samples.size();
        if (lane.destination().isGone() || lane.nextWaiting(0) >= lane.logged().endOffset()) {
            samples.clear();
        } else {
            Long needed = samples.floorKey(lane.nextWaiting(0));
            if (needed != null) samples.headMap(needed).clear();
        }
        if (samples.size() < before) changed.add(lane);
    }

    private static ByteWriter write(Lane lane, Map<Long, Long> samples, ByteWriter out) {
        out.putInt(lane.destination().id()).putByte(lane.priority()).putInt(samples.size());
        samples.forEach((offset, millis) -> out.putLong(offset).putLong(millis));
        return out;
    }

    private Lane read(ByteReader in) {
        Lane lane = directory.find(in.getInt()).lane(in.getByte());
        TreeMap<Long, Long> samples = new TreeMap<>();
        for (int left = in.getCount(16); left > 0; left--) samples.put(in.getLong(), in.getLong());
        byLane.put(lane, samples);
        return lane;
    }

    @Override
    public Set<String> sections() {
        return Set.of(SECTION);
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        byLane.forEach((lane, samples) -> {
            dropSettled(lane, samples);
            if (!changed.remove(lane)) return;
            CatalogKey key =
                    new CatalogKey(SECTION, Queues.idOf(lane.destination().id(), lane.priority()));
            if (samples.isEmpty()) into.deletes().add(key);
            else if (mayCheckpoint.getAsBoolean())
                into.puts().put(key, write(lane, samples, new ByteWriter(64)).toByteArray());
        });
        byLane.values().removeIf(Map::isEmpty);
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        for (byte[] bytes : records.values()) read(new ByteReader(ByteBuffer.wrap(bytes)));
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        byLane.forEach((lane, samples) -> {
            if (lane.destination().isGone()) return;
            write(lane, samples, head.begin(HEAD_RECORD));
            head.end();
        });
    }

    @Override
    public void beforeHead() {
        byLane.clear();
        changed.clear();
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        changed.add(read(in));
        return true;
    }
}
