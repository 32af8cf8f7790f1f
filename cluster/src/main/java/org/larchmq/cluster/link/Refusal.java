package org.larchmq.cluster.link;

import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * Why a broker has no place in another one's cluster.
 *
 * @param why     a sentence with its remedy
 * @param isFinal whether it had a place and was removed, so that it is to stop
 */
public record Refusal(String why, boolean isFinal) {
    void encode(ByteWriter out) {
        out.putByte(isFinal ? 1 : 0).putString(why);
    }

    static Refusal decode(ByteReader in) {
        boolean isFinal = in.getByte() != 0;
        return new Refusal(in.getString().replaceAll("\\p{Cntrl}", " "), isFinal);
    }
}
