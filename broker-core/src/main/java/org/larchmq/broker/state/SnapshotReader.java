package org.larchmq.broker.state;

import org.larchmq.broker.journal.ShardEntry.SnapshotPart;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Restores the state from the parts that {@link SnapshotWriter} wrote, when the last of them has come: a snapshot that a
 * crash has cut off changes nothing.
 */
final class SnapshotReader {
    private final ShardState state;
    private ByteWriter parts;

    SnapshotReader(ShardState state) {
        this.state = state;
    }

    void read(SnapshotPart read) {
        if (read.first()) parts = new ByteWriter(read.bulkBytes());
        if (parts == null) return; // its beginning is not in the log
        byte[] part = new byte[read.bulkBytes()];
        read.bulk().get(read.bulkAt(), part);
        parts.putBytes(part);
        if (!read.last()) return;
        state.parts().forEach(StatePart::beforeHead);
        restore(new ByteReader().reset(parts.toByteBuffer(), 0, parts.size()));
        state.parts().forEach(StatePart::afterHead);
        parts = null;
    }

    private void restore(ByteReader in) {
        while (in.remaining() > 0) {
            int type = in.getByte();
            int end = in.getInt() + in.position();
            readRecord(type, in);
            if (in.position() != end) {
                throw ProtocolException.malformed("a snapshot record of type " + type + " has another length");
            }
        }
    }

    private void readRecord(int type, ByteReader in) {
        for (StatePart part : state.parts()) if (part.readHead(type, in)) return;
        throw new ProtocolException(ErrorCode.VERSION, "no snapshot record " + type);
    }
}
