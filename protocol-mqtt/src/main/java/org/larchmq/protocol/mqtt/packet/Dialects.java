package org.larchmq.protocol.mqtt.packet;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;

/** Rewrites in place what MQTT 3.1 and Mosquitto's bridges may send, so that the checks of MQTT 3.1.1 apply to them. */
@NullMarked
final class Dialects {
    /** A bridge adds this bit to its protocol level. */
    static final int BRIDGE = 0x80;

    private static final int DUP = 8, QOS = 6;

    private Dialects() {}

    static void clearBridgeBit(ByteBuf connect) {
        int at = levelAt(connect);
        connect.setByte(at, connect.getByte(at) & ~BRIDGE);
    }

    /** MQTT 3.1 ignores the flags that a packet does not use, and sets DUP on any packet that it repeats. */
    static void clearUnusedFlags(ByteBuf frame) {
        int firstByte = frame.getUnsignedByte(frame.readerIndex());
        PacketType type = PacketType.of(firstByte);
        if (type != PacketType.PUBLISH) frame.setByte(frame.readerIndex(), type.firstByte());
        else if ((firstByte & QOS) == 0) frame.setByte(frame.readerIndex(), firstByte & ~DUP);
        if (type == PacketType.CONNECT) clearUnusedConnectFlags(frame);
    }

    /** The packet may also end before a user name or password that its flags announce. */
    private static void clearUnusedConnectFlags(ByteBuf connect) {
        int flagsAt = levelAt(connect) + 1;
        if (flagsAt >= connect.writerIndex()) return;
        int flags = connect.getUnsignedByte(flagsAt) & ~1;
        int at = afterString(connect, flagsAt + 3);
        if ((flags & PacketCheck.WILL) == 0) flags &= ~(PacketCheck.WILL_QOS | PacketCheck.WILL_RETAIN);
        else at = afterString(connect, afterString(connect, at));
        if (at == connect.writerIndex()) flags &= ~PacketCheck.USER;
        if (afterString(connect, at) == connect.writerIndex()) flags &= ~PacketCheck.PASSWORD;
        connect.setByte(flagsAt, flags);
    }

    private static int levelAt(ByteBuf connect) {
        int at = connect.readerIndex() + 1;
        while (connect.getByte(at) < 0) at++;
        return afterString(connect, at + 1);
    }

    private static int afterString(ByteBuf frame, int at) {
        return at + 2 > frame.writerIndex() ? at : at + 2 + frame.getUnsignedShort(at);
    }
}
