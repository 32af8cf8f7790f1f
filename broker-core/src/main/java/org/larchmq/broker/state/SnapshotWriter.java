package org.larchmq.broker.state;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.ShardEntry.SnapshotPart;
import org.larchmq.message.ByteWriter;

/**
 * Writes the whole state, without messages and rows, to the head of a log segment: so the log can be read from any
 * segment's beginning once those before it are deleted. It is a sequence of records, each with its type and its length,
 * cut into parts by bytes: a record may go over any number of parts, and no state is too large for the log's entries.
 */
public final class SnapshotWriter {
    static final int RECORD_HEADER_BYTES = 5;
    /** Fits in an entry of the smallest segments. */
    static final int PART_BYTES = 128 * 1024;

    /** Higher record types belong to {@link FeatureLevel#V2}. */
    private static final int LAST_LEVEL_1_RECORD = 8;

    private final ByteWriter buffer = new ByteWriter(4096);
    private Consumer<SnapshotPart> log;
    private boolean first;
    private int recordAt;
    private int featureLevel;
    private boolean omitsRecord;

    /** Writes a head with all records of this release. */
    public void write(ShardState state, Consumer<SnapshotPart> into) {
        write(state, FeatureLevel.LATEST, into);
    }

    /**
     * Shard thread. Ends with the parts appended, not flushed.
     *
     * @param level records of a higher {@link FeatureLevel} are omitted, because a replica stops at a record it does not know
     */
    public void write(ShardState state, int level, Consumer<SnapshotPart> into) {
        write(state.parts(), level, into);
    }

    void write(List<StatePart> parts, int level, Consumer<SnapshotPart> into) {
        featureLevel = level;
        log = into;
        first = true;
        buffer.clear();
        for (StatePart part : parts) part.writeHead(this);
        part(0, buffer.size(), true);
        buffer.clear();
        buffer.shrink(PART_BYTES * 2);
        log = null;
    }

    /** Begins a record; returns what its bytes go to. */
    ByteWriter begin(int type) {
        recordAt = buffer.size();
        omitsRecord = type > LAST_LEVEL_1_RECORD && featureLevel < FeatureLevel.V2;
        return buffer.putByte(type).putInt(0);
    }

    /** What the bytes of all records go to. */
    ByteWriter buffer() {
        return buffer;
    }

    /** Ends the record that was begun. */
    void end() {
        if (omitsRecord) {
            buffer.truncate(recordAt);
            return;
        }
        buffer.patchInt(recordAt + 1, buffer.size() - recordAt - RECORD_HEADER_BYTES);
        int at = 0;
        while (buffer.size() - at > PART_BYTES) {
            part(at, PART_BYTES, false);
            at += PART_BYTES;
        }
        if (at == 0) return;
        byte[] rest = Arrays.copyOfRange(buffer.array(), at, buffer.size());
        buffer.clear();
        buffer.putBytes(rest);
    }

    private void part(int at, int bytes, boolean last) {
        log.accept(new SnapshotPart(first, last, buffer.toByteBuffer(), at, bytes));
        first = false;
    }
}
