package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.larchmq.broker.journal.SettingEntry;
import org.larchmq.broker.journal.SettingEntry.SettingChanged;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * What administrators have set for destinations while the broker ran, as text: what it means is known above. One record has
 * all of it, since people write it and there is a limit. Shard thread only.
 *
 * <pre>
 * settings: values 4, per value: pattern name, setting name, value name
 * </pre>
 */
public final class RunTimeSettings implements StatePart {
    private static final CatalogKey RECORD = new CatalogKey("settings", 0);
    private static final int HEAD_RECORD = 5;
    private static final int LEAST_BYTES = 6;

    private final Map<String, Map<String, String>> values = new TreeMap<>();
    private final AccessRecords access = new AccessRecords();
    private int size;
    private long changes;
    private long written;
    private String lastChanged;

    /** The values by pattern and setting. Read-only. */
    public Map<String, Map<String, String>> values() {
        return Collections.unmodifiableMap(values);
    }

    /** What was set about users; a part of the state with its own record. */
    public AccessRecords access() {
        return access;
    }

    /** Number of values. */
    public int size() {
        return size;
    }

    /** A number that grows with each change. */
    public long changes() {
        return changes;
    }

    /** Soft: makes those who cache settings by {@link #changes} read them again, because a value from elsewhere has changed. */
    public void invalidate() {
        changes++;
        lastChanged = null;
    }

    /** The changed pattern, if exactly one change was made since {@link #changes} returned this number; otherwise null. */
    public String onlyChangeSince(long changesSeen) {
        return changes == changesSeen + 1 ? lastChanged : null;
    }

    void apply(SettingEntry entry) {
        if (entry instanceof SettingChanged changed) put(changed.pattern(), changed.setting(), changed.value());
        else if (entry instanceof SettingEntry.AccessChanged changed) access.apply(changed);
        else throw ShardState.noRule(entry);
    }

    private void put(String pattern, String setting, String value) {
        changes++;
        lastChanged = pattern;
        Map<String, String> settings = values.computeIfAbsent(pattern, absent -> new TreeMap<>());
        String before = value.isEmpty() ? settings.remove(setting) : settings.put(setting, value);
        if (before != null) size--;
        if (!value.isEmpty()) size++;
        if (settings.isEmpty()) values.remove(pattern);
    }

    // ---- records

    private void write(ByteWriter out) {
        out.putInt(size);
        values.forEach((pattern, settings) -> settings.forEach((setting, value) ->
                out.putShortString(pattern).putShortString(setting).putShortString(value)));
    }

    private void read(ByteReader in) {
        values.clear();
        size = 0;
        for (int left = in.getCount(LEAST_BYTES); left > 0; left--) {
            put(in.getShortString(), in.getShortString(), in.getShortString());
        }
        lastChanged = null; // all were replaced
    }

    @Override
    public Set<String> sections() {
        return Set.of(RECORD.section());
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        if (written == changes) return;
        written = changes;
        ByteWriter out = new ByteWriter(256);
        write(out);
        into.puts().put(RECORD, out.toByteArray());
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(records.get(RECORD)));
        read(in);
        in.end();
        written = changes;
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        if (size == 0) return;
        write(head.begin(HEAD_RECORD));
        head.end();
    }

    @Override
    public void beforeHead() {
        values.clear();
        size = 0;
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        read(in);
        return true;
    }
}
