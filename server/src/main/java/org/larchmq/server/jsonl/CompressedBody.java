package org.larchmq.server.jsonl;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.compression.BodyCodec;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;

/** Restores a body that its sender has compressed. */
@NullMarked
public final class CompressedBody {
    private CompressedBody() {}

    /** @throws ProtocolException if the body is malformed, or states a size above the limit */
    public static byte[] decompress(BodyCodec codec, byte[] stored, int maxBytes) {
        if (stored.length < MessageLayout.COMPRESSED_PREFIX_BYTES)
            throw ProtocolException.malformed("its compressed body is cut off");
        int size = ByteBuffer.wrap(stored).getInt();
        int from = MessageLayout.COMPRESSED_PREFIX_BYTES;
        try {
            if (size > 0 && size <= maxBytes && codec.canBe(stored, from, stored.length - from, size)) {
                byte[] body = new byte[size];
                if (codec.decompress(stored, from, stored.length - from, body) == size) return body;
            }
        } catch (RuntimeException e) {
            throw ProtocolException.malformed("its body cannot be decompressed: " + e.getMessage());
        }
        throw ProtocolException.malformed("its body does not decompress to the stated " + size + " bytes");
    }
}
