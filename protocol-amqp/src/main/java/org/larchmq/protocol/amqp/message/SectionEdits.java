package org.larchmq.protocol.amqp.message;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Copies encoded sections with small changes. */
@NullMarked
final class SectionEdits {
    private static final int USER_ID_FIELD = 1;
    private static final int EXPIRY_FIELD = 8;

    private SectionEdits() {}

    static ByteBuffer encode(Consumer<AmqpWriter> edit) {
        AmqpWriter out = new AmqpWriter(256);
        edit.accept(out);
        return out.toBuffer();
    }

    /** Clients discard expired messages, and a dead letter or a postponed message must reach them. */
    static void writeWithoutExpiry(AmqpWriter out, ByteBuffer properties) {
        writeWithField(out, properties, EXPIRY_FIELD, null);
    }

    /** Returns the properties section with another user-id. The original may be absent. */
    static ByteBuffer withUserId(ByteBuffer properties, byte @Nullable [] userId) {
        return encode(out -> writeWithField(out, properties, USER_ID_FIELD, userId));
    }

    private static void writeWithField(AmqpWriter out, ByteBuffer properties, int index, @Nullable Object value) {
        int mark = out.section(SectionType.PROPERTIES).begin(EncodingCodes.LIST32);
        int count = 0;
        if (properties.hasRemaining()) {
            AmqpReader in = new AmqpReader(properties);
            in.section();
            for (AmqpReader fields = in.list(); fields.remaining() > 0; count++) {
                ByteBuffer field = fields.raw();
                if (count == index) out.value(value);
                else out.raw(field);
            }
        }
        for (; value != null && count <= index; count++) out.value(count == index ? value : null);
        out.end(mark, count);
    }

    static void writeApplicationProperties(AmqpWriter out, ByteBuffer original, Map<String, ?> added) {
        writeApplicationProperties(out, original, added.keySet(), added);
    }

    static void writeApplicationProperties(
            AmqpWriter out, ByteBuffer original, Set<String> removed, Map<String, ?> added) {
        int mark = out.section(SectionType.APPLICATION_PROPERTIES).begin(EncodingCodes.MAP32);
        int count = added.size();
        if (original.hasRemaining()) {
            AmqpReader in = new AmqpReader(original);
            in.section();
            AmqpReader entries = in.map();
            for (int i = 0; i < entries.count(); i += 2) {
                String name = String.valueOf(entries.scalar());
                ByteBuffer value = entries.raw();
                if (removed.contains(name)) continue;
                out.value(name).raw(value);
                count++;
            }
        }
        added.forEach((name, value) -> out.value(name).value(value));
        out.end(mark, 2 * count);
    }
}
