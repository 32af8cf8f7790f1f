package org.larchmq.protocol.rocketmq.message;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** How a producer has compressed a body. Bodies are expanded on arrival, so that every protocol can read them. */
@NullMarked
public enum BodyEncoding {
    IDENTITY,
    GZIP,
    ZLIB,
    LZ4,
    ZSTD;

    /** Bounds the native memory that a Zstandard frame can ask for. */
    private static final int MAX_WINDOW_LOG = 24;

    /** @throws ProtocolException if the body is corrupt, or larger than the limit when expanded */
    public ByteBuffer decode(ByteBuffer body, int maxBytes) {
        ByteBuffer plain = this == IDENTITY ? body : expand(body, maxBytes + 1);
        if (plain.remaining() <= maxBytes) return plain;
        throw new ProtocolException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the body or batch exceeds rocketmq.maxBody; send less, or raise the limit");
    }

    private ByteBuffer expand(ByteBuffer body, int maxBytes) {
        try (InputStream in =
                open(new ByteArrayInputStream(body.array(), body.arrayOffset() + body.position(), body.remaining()))) {
            return ByteBuffer.wrap(in.readNBytes(maxBytes));
        } catch (IOException | RuntimeException e) {
            throw ProtocolException.malformed("the " + this + " body is corrupt: " + e.getMessage());
        } catch (LinkageError e) {
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED, "the broker cannot load the " + this + " library from client/compression");
        }
    }

    private InputStream open(InputStream in) throws IOException {
        return switch (this) {
            case IDENTITY -> in;
            case GZIP -> new GZIPInputStream(in);
            case ZLIB -> new InflaterInputStream(in);
            case LZ4 -> Lz4.open(in);
            case ZSTD -> Zstd.open(in);
        };
    }

    // Separate classes, so that the optional libraries are loaded only when they are used.
    private static final class Lz4 {
        static InputStream open(InputStream in) throws IOException {
            return new LZ4FrameInputStream(
                    in,
                    LZ4Factory.safeInstance().safeDecompressor(),
                    XXHashFactory.safeInstance().hash32(),
                    true);
        }
    }

    private static final class Zstd {
        static InputStream open(InputStream in) throws IOException {
            return new ZstdInputStreamNoFinalizer(in).setLongMax(MAX_WINDOW_LOG);
        }
    }
}
