package org.larchmq.broker.sharding;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.SettingEntry.MetadataChanged;
import org.larchmq.broker.state.MetadataRecords;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** A version of the metadata in transit: isFull 1, then all records or the changed ones as in {@link MetadataChanged}. */
@NullMarked
record MetadataCopy(boolean isFull, MetadataChanged content) {
    /** What a shard with an older version needs. */
    static MetadataCopy since(MetadataRecords records, long version, long checksum) {
        Optional<Set<String>> changed = records.changedSince(version, checksum);
        SortedMap<String, byte[]> values = new TreeMap<>();
        for (String key : changed.orElseGet(records::keys)) values.put(key, records.get(key));
        return new MetadataCopy(changed.isEmpty(), new MetadataChanged(records.version(), records.checksum(), values));
    }

    static MetadataCopy full(MetadataRecords records) {
        return since(records, 0, 0);
    }

    /** The entry that brings local records to this version. */
    MetadataChanged entryFor(MetadataRecords local) {
        SortedMap<String, byte[]> changes = new TreeMap<>(content.records());
        if (isFull) local.keys().forEach(key -> changes.putIfAbsent(key, new byte[0]));
        changes.entrySet().removeIf(change -> Arrays.equals(change.getValue(), local.get(change.getKey())));
        return new MetadataChanged(content.version(), content.checksum(), changes);
    }

    CallResult toResult() {
        ByteWriter out = new ByteWriter(256).putByte(isFull ? 1 : 0);
        content.encode(out);
        return new CallResult.Answered(out.toByteArray());
    }

    static MetadataCopy decode(byte[] payload) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(payload));
        return new MetadataCopy(in.getByte() != 0, MetadataChanged.decode(in));
    }
}
