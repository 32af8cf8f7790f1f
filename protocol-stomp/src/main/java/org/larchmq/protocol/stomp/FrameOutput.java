package org.larchmq.protocol.stomp;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.connection.GatheredWrites;
import org.larchmq.protocol.stomp.frame.FrameEncoder;
import org.larchmq.protocol.stomp.frame.StompVersion;

/** Gathers a connection's frames into few writes. While a large frame is streamed, all others must wait. */
@NullMarked
final class FrameOutput {

    private final EdgeConnection connection;
    private final GatheredWrites writes;
    private final Set<Runnable> waiting = new LinkedHashSet<>(0);
    private StompVersion version = StompVersion.V1_0;
    private @Nullable Runnable continuation;
    private boolean isInFrame;

    FrameOutput(EdgeConnection connection) {
        this.connection = connection;
        this.writes = new GatheredWrites(connection);
        // a frame that breaks off must not hold up the client's last requests
        connection.whenClosed(() -> connection.execute(() -> connection.run(this::resumeWaiting)));
    }

    StompVersion version() {
        return version;
    }

    void useVersion(StompVersion negotiated) {
        version = negotiated;
    }

    FrameEncoder frame(String command) {
        return new FrameEncoder(command, version);
    }

    static ByteBuffer errorFrame(StompVersion version, ErrorCode code, String why, @Nullable String receipt) {
        return new FrameEncoder("ERROR", version)
                .header("message", why.replaceAll("\\p{Cntrl}", " "))
                .header("error-code", code.text())
                .header("receipt-id", receipt)
                .header("version", code == ErrorCode.VERSION ? StompVersion.SUPPORTED : null)
                .encode(why);
    }

    boolean isInFrame() {
        return isInFrame;
    }

    /** Returns whether a frame may be written. If not, the task runs once when the current frame is complete. */
    boolean isFree(Runnable retry) {
        boolean isFree = !isInFrame || !connection.channel().isActive();
        if (!isFree) waiting.add(retry);
        return isFree;
    }

    void write(ByteBuffer frame) {
        writePart(frame, true);
    }

    void writePart(ByteBuffer part, boolean isLast) {
        if (connection.isWebSocket())
            connection.writePart(allocate(part.remaining()).writeBytes(part), isLast, isLast);
        else writes.add(part);
        isInFrame = !isLast;
    }

    /**
     * Returns whether the next part of a streamed frame may be written. If not, the task runs when it may. The frame continues while
     * the connection drains, because the last receipts wait behind it.
     */
    boolean hasRoom(Runnable resume) {
        boolean hasRoom = connection.channel().isWritable();
        if (!hasRoom) continuation = resume;
        return hasRoom;
    }

    void writable() {
        Runnable resume = continuation;
        continuation = null;
        if (resume != null) connection.execute(() -> connection.run(resume));
    }

    /** Gives those who waited for a streamed frame their turn. */
    void resumeWaiting() {
        if (waiting.isEmpty()) return;
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }

    private ByteBuf allocate(int bytes) {
        return connection.channel().alloc().directBuffer(bytes);
    }

    /** Passes the gathered bytes to the channel. */
    void flush() {
        writes.flush();
    }
}
