package org.larchmq.cluster.link;

import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * How a broker is, told to the others once a second. On the wire: clockMillis 8, freeBytes 8, logEnd 8, drained 1,
 * groupPort 2.
 *
 * @param clockMillis its wall clock when it said so
 * @param freeBytes   what its disk has left; -1 while that is not known
 * @param logEnd      where its log ends
 * @param drained     whether an operator wants it to lead no more
 * @param groupPort   where its JGroups channel listens; 0 while it has none
 */
public record Vitals(long clockMillis, long freeBytes, long logEnd, boolean drained, int groupPort) {
    void encode(ByteWriter out) {
        out.putLong(clockMillis)
                .putLong(freeBytes)
                .putLong(logEnd)
                .putByte(drained ? 1 : 0)
                .putShort(groupPort);
    }

    static Vitals decode(ByteReader in) {
        return new Vitals(in.getLong(), in.getLong(), in.getLong(), in.getByte() != 0, in.getUnsignedShort());
    }
}
