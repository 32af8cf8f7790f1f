package org.larchmq.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the keys by which an encoded message can be found: its JMSCorrelationID, its foreign id and the words of {@value #PROPERTY}. The
 * hashes are stored in index files and trace events, so they must not change. Reusable; not thread safe.
 */
@NullMarked
public final class MessageKeys {
    public static final String PROPERTY = "JMS_LARCH_KEYS";
    /** Further words of the property are ignored. */
    public static final int MAX_WORDS = 16;
    /** Continues a full {@link #PROPERTY}. RocketMQ's trace messages have the ids of a whole batch as their keys. */
    public static final String OVERFLOW_PROPERTY = "JMS_LARCH_MORE_KEYS";

    public static final int MAX_OVERFLOW_WORDS = 1024;
    /** Longer keys and correlation ids are ignored. */
    public static final int MAX_KEY_BYTES = 1024;

    private static final byte[] NAME = PROPERTY.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] OVERFLOW_NAME = OVERFLOW_PROPERTY.getBytes(StandardCharsets.US_ASCII);

    private final ByteReader in = new ByteReader();

    /** Receives the UTF-8 bytes of a key. */
    public interface Visitor {
        void key(ByteBuffer buffer, int at, int length);
    }

    /** Visits the keys of a message. Returns false if it stopped at a malformed part. */
    public boolean forEach(ByteBuffer message, int at, Visitor visitor) {
        return visit(message, at, false, visitor);
    }

    /** Like {@link #forEach}, with the words of {@link #OVERFLOW_PROPERTY}, for which a trace event has no room. */
    public boolean forEachWithOverflow(ByteBuffer message, int at, Visitor visitor) {
        return visit(message, at, true, visitor);
    }

    private boolean visit(ByteBuffer message, int at, boolean withOverflow, Visitor visitor) {
        try {
            in.reset(message, MessageLayout.headersAt(at), MessageLayout.propertiesAt(message, at));
            if ((in.getUnsignedByte() & MessageLayout.HAS_CORRELATION_ID) != 0) {
                int length = in.getSize();
                if (length > 0 && length <= MAX_KEY_BYTES) visitor.key(message, in.position(), length);
            }
            if (OptionalHeaders.find(message, at, MessageLayout.HAS_FOREIGN_ID, in)) {
                int length = in.getSize();
                if (length > 0 && length <= MAX_KEY_BYTES) visitor.key(message, in.position(), length);
            }
            int words = forEachWord(message, at, NAME, MAX_WORDS, visitor);
            if (withOverflow && words == MAX_WORDS)
                forEachWord(message, at, OVERFLOW_NAME, MAX_OVERFLOW_WORDS, visitor);
            return true;
        } catch (ProtocolException malformed) {
            return false;
        }
    }

    /** Returns the number of words. */
    private int forEachWord(ByteBuffer text, int at, byte[] property, int maxWords, Visitor visitor) {
        if (!Values.findProperty(text, at, property, in) || in.getUnsignedByte() != Values.STRING) return 0;
        int length = in.getSize();
        int from = in.position();
        int end = from + length;
        int start = from;
        int words = 0;
        for (int i = from; i <= end && words < maxWords; i++) {
            if (i < end && Byte.toUnsignedInt(text.get(i)) > ' ') continue;
            if (i > start) words++;
            if (i > start && i - start <= MAX_KEY_BYTES) visitor.key(text, start, i - start);
            start = i + 1;
        }
        return words;
    }

    /** 64-bit FNV-1a. */
    public static long hash(ByteBuffer buffer, int at, int length) {
        long hash = 0xCBF29CE484222325L;
        for (int i = at; i < at + length; i++) hash = (hash ^ Byte.toUnsignedInt(buffer.get(i))) * 0x100000001B3L;
        return hash;
    }

    /** Hashes a message id without formatting it. */
    public static long hashOfId(long producerId, long sequence) {
        return (producerId * 0x9E3779B97F4A7C15L + sequence) * 0xBF58476D1CE4E5B9L;
    }
}
