package org.larchmq.protocol.amqp.message;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/**
 * What it takes to restore an AMQP message from its stored form. This is the opaque header of protocol 1, big-endian:
 * <pre>
 * | field                 | layout            | meaning                                              |
 * | form                  | 1                 | ordinal of {@link BodyForm}                          |
 * | priority              | 1                 | 0 to 255                                             |
 * | annotations           | length 4, bytes   | the encoded section; empty if absent                 |
 * | properties            | length 4, bytes   | the same                                             |
 * | applicationProperties | length 4, bytes   | the same                                             |
 * | dataSizes             | length 4, 4 each  | the sizes of all data sections but the last          |
 * | tail                  | length 4, bytes   | encoded sections that follow the stored body         |
 * </pre>
 */
@NullMarked
record OriginalSections(
        BodyForm form,
        int priority,
        ByteBuffer annotations,
        ByteBuffer properties,
        ByteBuffer applicationProperties,
        ByteBuffer dataSizes,
        ByteBuffer tail) {
    /** How the stored body becomes sections. The order is part of the data format. */
    enum BodyForm {
        /** The body is absent, or in the tail. */
        NONE,
        DATA,
        STRING,
        BINARY,
        MAP,
        LIST,
        SEQUENCE,
        /** The stored body is the encoded sections. */
        ENCODED
    }

    private static final BodyForm[] FORMS = BodyForm.values();

    byte[] encode() {
        ByteWriter out = new ByteWriter(256).putByte(form.ordinal()).putByte(priority);
        for (ByteBuffer field : List.of(annotations, properties, applicationProperties, dataSizes, tail))
            AmqpWriter.append(out.putInt(field.remaining()), field);
        return out.toByteArray();
    }

    static OriginalSections decode(ByteBuffer opaque) {
        ByteReader in = new ByteReader(opaque);
        int form = in.getUnsignedByte();
        if (form >= FORMS.length) throw ProtocolException.malformed("unknown AMQP body form " + form);
        return new OriginalSections(
                FORMS[form], in.getUnsignedByte(), field(in), field(in), field(in), field(in), field(in));
    }

    private static ByteBuffer field(ByteReader in) {
        int size = in.getSize();
        in.skip(size);
        return in.buffer().slice(in.position() - size, size);
    }
}
