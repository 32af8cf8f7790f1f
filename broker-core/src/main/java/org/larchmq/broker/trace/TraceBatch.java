package org.larchmq.broker.trace;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;

/**
 * Trace events as the body of one bytes message with the producer id {@link #PRODUCER_ID}. Big-endian.
 *
 * <pre>
 * body:  events 2, size of the texts 4, texts (each a name), events
 * event: producerId 8, sequence 8, keys 1, hash 8 per key, time 8, type 1, destination kind 1,
 *        then the index 2 of a text for each of: destination, subscription, consumer, detail, traceparent
 * </pre>
 */
@NullMarked
public final class TraceBatch {
    /** "LMQTRAC1": identifies this layout. */
    private static final long PRODUCER_ID = 0x4C4D515452414331L;

    static final int PRIORITY = 4;
    private static final int MAX_EVENTS = 256;
    private static final int MAX_BYTES = 32 << 10;
    private static final int BYTES_AFTER_KEYS = 20;
    private static final List<TraceEvent.Type> TYPES = List.of(TraceEvent.Type.values());

    private final ByteWriter events = new ByteWriter(4096);
    private final ByteWriter texts = new ByteWriter(256);
    private final Map<String, Integer> textIndexes = new HashMap<>();
    private int count;

    TraceBatch() {}

    void add(long timeMillis, TraceEvent.Type type, TracedMessage message, String subscription, String detail) {
        events.putLong(message.producerId).putLong(message.sequence).putByte(message.keyHashes.length);
        for (long hash : message.keyHashes) events.putLong(hash);
        events.putLong(timeMillis)
                .putByte(TYPES.indexOf(type))
                .putByte(message.destination.kind().number());
        putText(message.destination.name());
        putText(subscription);
        putText(message.consumer);
        putText(detail);
        putText(message.traceparent);
        count++;
    }

    private void putText(String text) {
        Integer index = textIndexes.get(text);
        if (index == null) {
            index = textIndexes.size();
            textIndexes.put(text, index);
            texts.putShortText(text);
        }
        events.putShort(index);
    }

    int size() {
        return count;
    }

    boolean isFull() {
        return count == MAX_EVENTS || events.size() + texts.size() >= MAX_BYTES;
    }

    MessageRef toMessage(long sequence, long nowMillis) {
        int bodyBytes = Short.BYTES + Integer.BYTES + texts.size() + events.size();
        ByteWriter out = new ByteWriter(2 * MessageLayout.FIXED_BYTES + bodyBytes);
        out.putByte(MessageLayout.CURRENT_VERSION).putByte(MessageLayout.BODY_BYTES);
        out.putByte(MessageLayout.FLAG_PERSISTENT).putByte(PRIORITY);
        out.putLong(nowMillis).putLong(0).putLong(0).putLong(PRODUCER_ID).putLong(sequence);
        out.putInt(0).putInt(1).putInt(Short.BYTES).putInt(bodyBytes);
        out.putByte(0).putShort(0); // no headers, no properties
        out.putShort(count).putInt(texts.size());
        out.putBytes(texts.array(), 0, texts.size()).putBytes(events.array(), 0, events.size());
        return new MessageRef(out.toByteBuffer(), 0, out.size());
    }

    public static boolean isBatch(ByteBuffer message, int at) {
        return MessageLayout.producerId(message, at) == PRODUCER_ID;
    }

    /** Reports the {@link MessageKeys} hashes of the traced messages. Returns false if the batch is malformed. */
    public static boolean forEachHash(ByteBuffer message, int at, LongConsumer hashes) {
        try {
            ByteReader in = new ByteReader().reset(message, MessageLayout.bodyAt(message, at), message.limit());
            int count = Math.min(MAX_EVENTS, in.getUnsignedShort());
            in.skip(in.getSize());
            for (int i = 0; i < count; i++) {
                hashes.accept(MessageKeys.hashOfId(in.getLong(), in.getLong()));
                for (int keys = in.getUnsignedByte(); keys > 0; keys--) hashes.accept(in.getLong());
                in.skip(BYTES_AFTER_KEYS);
            }
            return true;
        } catch (ProtocolException malformed) {
            return false;
        }
    }

    /** Decodes the events of messages whose id or key has a wanted hash. Skips the types of later releases. */
    public static List<TraceEvent> read(ByteBuffer message, int at, LongPredicate isWanted) {
        ByteReader in = new ByteReader().reset(message, MessageLayout.bodyAt(message, at), message.limit());
        int count = in.getUnsignedShort();
        int textsEnd = in.getSize() + in.position();
        List<String> texts = new ArrayList<>();
        while (in.position() < textsEnd) texts.add(in.getShortString());
        Supplier<String> text = () -> texts.get(in.getUnsignedShort());
        List<TraceEvent> found = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long producerId = in.getLong();
            long sequence = in.getLong();
            boolean matches = isWanted.test(MessageKeys.hashOfId(producerId, sequence));
            for (int keys = in.getUnsignedByte(); keys > 0; keys--) matches |= isWanted.test(in.getLong());
            long timeMillis = in.getLong();
            int type = in.getUnsignedByte();
            if (!matches || type >= TYPES.size()) {
                in.skip(BYTES_AFTER_KEYS - Long.BYTES - 1);
                continue;
            }
            found.add(new TraceEvent(
                    timeMillis,
                    TYPES.get(type),
                    MessageLayout.messageId(producerId, sequence),
                    DestinationKind.of(in.getUnsignedByte()),
                    text.get(),
                    text.get(),
                    text.get(),
                    text.get(),
                    text.get()));
        }
        return found;
    }
}
