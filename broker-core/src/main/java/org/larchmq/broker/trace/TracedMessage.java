package org.larchmq.broker.trace;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.ByteReader;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Values;

/** What trace events say about a message. It is kept during a delivery, so that an acknowledgement reads nothing. */
@NullMarked
final class TracedMessage {
    private static final byte[] TRACEPARENT = "traceparent".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_TRACEPARENT_BYTES = 128;
    private static final long[] NO_KEYS = {};

    final Destination destination;
    final long producerId;
    final long sequence;
    long[] keyHashes = NO_KEYS;
    String traceparent = "";
    String consumer = "";
    /** The delivery count while the message may be only prefetched; 0 once its delivery is recorded. */
    int unrecordedAttempt;

    TracedMessage(Destination destination, ByteBuffer message, int at, MessageKeys keys) {
        this.destination = destination;
        this.producerId = MessageLayout.producerId(message, at);
        this.sequence = MessageLayout.sequence(message, at);
        if (keys.forEach(message, at, this::addKey)) traceparent = traceparentOf(message, at);
    }

    private void addKey(ByteBuffer buffer, int at, int length) {
        keyHashes = Arrays.copyOf(keyHashes, keyHashes.length + 1);
        keyHashes[keyHashes.length - 1] = MessageKeys.hash(buffer, at, length);
    }

    private static String traceparentOf(ByteBuffer message, int at) {
        ByteReader in = new ByteReader();
        try {
            if (!Values.findProperty(message, at, TRACEPARENT, in) || in.getUnsignedByte() != Values.STRING) return "";
            int length = in.getSize();
            return length > MAX_TRACEPARENT_BYTES ? "" : new String(in.getBytes(length), StandardCharsets.UTF_8);
        } catch (ProtocolException malformed) {
            return "";
        }
    }
}
