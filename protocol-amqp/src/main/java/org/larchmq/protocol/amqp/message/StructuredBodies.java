package org.larchmq.protocol.amqp.message;

import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Values;

/** Converts between AMQP maps and lists of simple values and the bodies of JMS map and stream messages. */
@NullMarked
final class StructuredBodies {
    private static final int MAX_ELEMENTS = 1 << 18;

    private StructuredBodies() {}

    /** Returns null if JMS cannot represent the elements. */
    static @Nullable ByteBuffer toStored(AmqpReader elements, boolean isMap) {
        if (elements.count() > MAX_ELEMENTS) return null;
        ByteWriter out = new ByteWriter(Integer.BYTES + elements.remaining() + Long.BYTES * elements.count());
        out.putInt(isMap ? elements.count() / 2 : elements.count());
        for (int i = 0; i < elements.count(); i++) {
            if (isMap && i % 2 == 0) {
                if (!(elements.scalar() instanceof String key) || key.isEmpty() || key.length() > 0xFFFF / 3)
                    return null;
                out.putShortText(key);
            } else if (elements.isString() || elements.isBinary()) {
                out.putByte(elements.isString() ? Values.STRING : Values.BYTES);
                ByteBuffer content = elements.content();
                AmqpWriter.append(out.putInt(content.remaining()), content);
            } else {
                Object value = elements.scalar();
                if (value == AmqpReader.UNSUPPORTED) return null;
                Values.write(out, value);
            }
        }
        if (elements.remaining() > 0) throw ProtocolException.malformed("a list or map is longer than its elements");
        return out.toByteBuffer();
    }

    /** Returns the encoded map or list. */
    static ByteBuffer toAmqp(ByteBuffer body, boolean isMap) {
        ByteReader in = new ByteReader(body);
        int count = in.getCount(1);
        AmqpWriter out = new AmqpWriter(body.remaining() + 16);
        int mark = out.begin(isMap ? EncodingCodes.MAP32 : EncodingCodes.LIST32);
        for (int i = 0; i < count; i++) {
            if (isMap) out.value(in.getShortText());
            out.value(Values.read(in));
        }
        out.end(mark, isMap ? 2 * count : count);
        return out.toBuffer();
    }
}
