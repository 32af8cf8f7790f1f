package org.larchmq.broker.journal;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * The part of a message's entry that serves wildcard subscriptions: length 2, topic name, list of {@link FirstOffset}. A
 * relocated copy keeps it unchanged, because consume queue entries record the entry's size.
 *
 * @param topic the name of the message's topic, which may be deleted before the message is delivered
 * @param offsets the message's offset in each matching pattern; empty if a later entry makes the message visible
 */
@NullMarked
public record FanOut(String topic, List<FirstOffset> offsets) {
    void encode(ByteWriter out) {
        int lengthAt = out.size();
        FirstOffset.encode(offsets, out.putShort(0).putShortString(topic));
        out.patchShort(lengthAt, out.size() - lengthAt - Short.BYTES);
    }

    static FanOut decode(ByteReader in) {
        in.skip(Short.BYTES);
        return new FanOut(in.getShortString(), FirstOffset.decode(in));
    }
}
