package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.PlacementEntry.PartitionsReleased;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * The partitions that running placement changes have released on this shard, so that a new leader delivers them without
 * asking their previous owners again. Each change has one record in the layout of {@link PartitionsReleased}. Confined to
 * the shard's event loop.
 */
@NullMarked
public final class ReleasedPartitions implements StatePart {
    private static final String SECTION = "released";
    private static final int HEAD_RECORD = 20;

    private final Map<Long, Set<Integer>> idsByFence = new TreeMap<>();
    private final Set<Long> changedFences = new HashSet<>();

    public boolean contains(long fence, Subscription subscription) {
        return idsByFence.getOrDefault(fence, Set.of()).contains(subscription.id());
    }

    /** Identifies the changes that have released something. */
    public List<Long> fences() {
        return List.copyOf(idsByFence.keySet());
    }

    void apply(PartitionsReleased entry) {
        changedFences.add(entry.fence());
        if (entry.subscriptionIds().isEmpty()) idsByFence.remove(entry.fence());
        else
            idsByFence.computeIfAbsent(entry.fence(), absent -> new TreeSet<>()).addAll(entry.subscriptionIds());
    }

    private ByteWriter write(long fence, ByteWriter out) {
        new PartitionsReleased(fence, List.copyOf(idsByFence.getOrDefault(fence, Set.of()))).encode(out);
        return out;
    }

    @Override
    public Set<String> sections() {
        return Set.of(SECTION);
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        for (long fence : changedFences) {
            CatalogKey key = new CatalogKey(SECTION, fence);
            if (idsByFence.containsKey(fence))
                into.puts().put(key, write(fence, new ByteWriter(64)).toByteArray());
            else into.deletes().add(key);
        }
        changedFences.clear();
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        for (byte[] record : records.values())
            apply(PartitionsReleased.decode(new ByteReader(ByteBuffer.wrap(record))));
        changedFences.clear();
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        for (long fence : idsByFence.keySet()) {
            write(fence, head.begin(HEAD_RECORD));
            head.end();
        }
    }

    @Override
    public void beforeHead() {
        idsByFence.clear();
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type == HEAD_RECORD) apply(PartitionsReleased.decode(in));
        return type == HEAD_RECORD;
    }
}
