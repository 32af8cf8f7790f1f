package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.larchmq.broker.journal.SettingEntry;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * Text records by key: users, roles, who has created what, queue locks, and the last configuration. The guard, group and policy
 * packages interpret them. Shard thread only.
 *
 * <pre>
 * access: records 4, per record: key name, value string
 * </pre>
 */
public final class AccessRecords implements StatePart {
    private static final CatalogKey RECORD = new CatalogKey("access", 0);
    private static final int HEAD_RECORD = 7;
    private static final int LEAST_BYTES = 6;

    private final TreeMap<String, String> values = new TreeMap<>();
    private long changes;
    private boolean isCheckpointed = true;

    /** Returns a read-only view of the records whose keys begin with a prefix. */
    public Map<String, String> under(String prefix) {
        return Collections.unmodifiableMap(values.subMap(prefix, prefix + Character.MAX_VALUE));
    }

    /** Returns a number that grows with each change. */
    public long changes() {
        return changes;
    }

    void apply(SettingEntry.AccessChanged entry) {
        if (entry.value().isEmpty()) values.remove(entry.key());
        else values.put(entry.key(), entry.value());
        changes++;
        isCheckpointed = false;
    }

    private ByteWriter write(ByteWriter out) {
        out.putInt(values.size());
        values.forEach((key, value) -> out.putShortString(key).putString(value));
        return out;
    }

    private void read(ByteReader in) {
        for (int left = in.getCount(LEAST_BYTES); left > 0; left--)
            apply(new SettingEntry.AccessChanged(in.getShortString(), in.getString()));
    }

    @Override
    public Set<String> sections() {
        return Set.of(RECORD.section());
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        if (!isCheckpointed) into.puts().put(RECORD, write(new ByteWriter(256)).toByteArray());
        isCheckpointed = true;
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(records.get(RECORD)));
        read(in);
        in.end();
        isCheckpointed = true;
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        if (values.isEmpty()) return;
        write(head.begin(HEAD_RECORD));
        head.end();
    }

    @Override
    public void beforeHead() {
        values.clear();
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type == HEAD_RECORD) read(in);
        return type == HEAD_RECORD;
    }
}
