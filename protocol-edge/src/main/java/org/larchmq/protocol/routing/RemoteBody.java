package org.larchmq.protocol.routing;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.MessageBodies;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** The body of a large message on another shard, fetched as the client takes it. */
@NullMarked
public final class RemoteBody implements MessageBodies.Body {
    /** One request fetches at least so many bytes, and {@link #isReady} promises them. */
    public static final int READ_AHEAD_BYTES = 256 << 10;

    private final ShardConnection connection;
    private final RouterHost host;
    private final long id;
    private final int sizeBytes;
    private final ArrayDeque<ByteBuffer> parts = new ArrayDeque<>(4);
    private int receivedBytes;
    private int takenBytes;
    private @Nullable Runnable waiting;
    private boolean isCorrupt;

    RemoteBody(ShardConnection connection, RouterHost host, long id, int sizeBytes) {
        this.connection = connection;
        this.host = host;
        this.id = id;
        this.sizeBytes = sizeBytes;
    }

    /** Whether {@link #next} may be called. If not, the task runs when more has arrived. */
    public boolean isReady(Runnable resume) {
        if (isCorrupt || receivedBytes == sizeBytes || receivedBytes - takenBytes >= READ_AHEAD_BYTES) return true;
        if (waiting == null) connection.readBody(id, this::fetched);
        waiting = resume;
        return false;
    }

    private void fetched(Answer answer) {
        isCorrupt = answer instanceof Answer.Refused;
        Runnable resume = waiting;
        waiting = null;
        if (resume != null) resume.run();
    }

    void add(byte[] part) {
        parts.add(ByteBuffer.wrap(part));
        receivedBytes += part.length;
        host.countBuffered(part.length);
    }

    @Override
    public int bytes() {
        return sizeBytes;
    }

    @Override
    public boolean hasNext() {
        return takenBytes < sizeBytes;
    }

    @Override
    public ByteBuffer next() {
        if (isCorrupt) throw new ProtocolException(ErrorCode.INTERNAL, "the stored body cannot be read");
        ByteBuffer part = parts.remove();
        takenBytes += part.limit();
        host.countBuffered(-part.limit());
        return part;
    }

    @Override
    public void close() {
        host.countBuffered(takenBytes - receivedBytes);
        takenBytes = receivedBytes;
        waiting = null;
        connection.closeBody(id);
    }
}
