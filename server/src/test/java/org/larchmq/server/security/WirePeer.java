package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.wire.FrameType;

/** One end of a connection that speaks frame by frame. */
final class WirePeer implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;

    record Frame(FrameType type, ByteReader body) {}

    WirePeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(SecuredBroker.PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    void write(Consumer<ByteWriter> frames) {
        ByteWriter out = new ByteWriter(256);
        frames.accept(out);
        try {
            socket.getOutputStream().write(out.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void write(FrameType type, Consumer<ByteWriter> body) {
        write(out -> {
            int mark = type.begin(out);
            body.accept(out);
            FrameType.end(out, mark);
        });
    }

    Frame read() {
        try {
            ByteReader body = new ByteReader(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            return new Frame(FrameType.of(body.getUnsignedByte()), body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ByteReader read(FrameType expected) {
        Frame frame = read();
        assertThat(frame.type)
                .as(() -> frame.type == FrameType.FATAL ? reason(frame.body) : "the frame's type")
                .isEqualTo(expected);
        return frame.body;
    }

    /** Reads why the broker ends the connection. */
    String fatal() {
        return reason(read(FrameType.FATAL));
    }

    private static String reason(ByteReader body) {
        body.getUnsignedShort();
        return body.getString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
