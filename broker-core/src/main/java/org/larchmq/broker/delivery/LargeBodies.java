package org.larchmq.broker.delivery;

import java.nio.ByteBuffer;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.session.MessageBodies;
import org.larchmq.broker.state.LogPins;
import org.larchmq.message.MessageRef;
import org.larchmq.store.log.CommitLog;

/** Reads the bodies of large messages from the log, part by part. Shard thread only. */
public final class LargeBodies implements MessageBodies {
    private final CommitLog log;
    private final LogPins pins;

    public LargeBodies(CommitLog log, LogPins pins) {
        this.log = log;
        this.pins = pins;
    }

    /** The log is kept for the body until it is closed. */
    @Override
    public Body open(MessageRef message) {
        return new StoredBody(message.buffer(), message.at());
    }

    private final class StoredBody implements Body, LogPins.Transfer {
        private final int bytes;
        private final long[] physicalOffset;
        private final int[] entryBytes;
        private int next;

        private StoredBody(ByteBuffer message, int at) {
            bytes = LargeBody.bodyBytes(message, at);
            int parts = LargeBody.parts(message, at);
            physicalOffset = new long[parts];
            entryBytes = new int[parts];
            for (int i = 0; i < parts; i++) {
                physicalOffset[i] = LargeBody.physicalOffset(message, at, i);
                entryBytes[i] = LargeBody.entryBytes(message, at, i);
            }
            pins.pin(physicalOffset[0], this);
        }

        @Override
        public String description() {
            return "large message that a client is reading";
        }

        @Override
        public int bytes() {
            return bytes;
        }

        @Override
        public boolean hasNext() {
            return next < physicalOffset.length;
        }

        @Override
        public ByteBuffer next() {
            int part = next++;
            return log.read(physicalOffset[part], entryBytes[part]);
        }

        @Override
        public void close() {
            pins.unpin(this);
        }
    }
}
