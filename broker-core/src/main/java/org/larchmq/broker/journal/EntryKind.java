package org.larchmq.broker.journal;

import org.larchmq.message.ByteReader;

/**
 * A type of log entry.
 *
 * @param number  in the log; never changes its meaning
 * @param name    in the documentation
 * @param payload its layout, big-endian: names of the fields with their bytes
 * @param decoder reads a payload back
 * @param featureLevel a cluster writes such entries only when its feature level is at least this. A type that is added after a
 *                release gets a higher level than all types of that release
 */
public record EntryKind(byte number, String name, String payload, Decoder decoder, int featureLevel) {
    /** Reads payloads of one type. */
    public interface Decoder {
        /**
         * @param in from the payload's first byte to its last; bulk bytes are referred to, not copied
         * @throws org.larchmq.message.ProtocolException when the payload does not have the layout
         */
        Entry decode(ByteReader in);
    }

    EntryKind(int number, String name, String payload, Decoder decoder) {
        this((byte) number, name, payload, decoder, 1);
    }

    /** Returns this type, restricted to clusters that have reached a {@link FeatureLevel}. */
    EntryKind since(int level) {
        return new EntryKind(number, name, payload, decoder, level);
    }
}
