package org.larchmq.protocol.rocketmq.remoting;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.message.BodyEncoding;
import org.larchmq.protocol.rocketmq.message.RocketMessage;

/**
 * A message of a pull response, in the layout of {@link RemotingMessages}. Its content is checked and expanded on demand, so
 * that one invalid message does not hide the others.
 */
@NullMarked
public final class PulledMessage {
    private final int bodyChecksum;
    private final int flag;
    private final long offset;
    private final int systemFlags;
    private final long bornMillis;
    private final byte[] bornAddress;
    private final long storedMillis;
    private final int reconsumeTimes;
    private final ByteBuffer body;
    private final String properties;

    private PulledMessage(ByteBuffer encoded) {
        ByteReader in = new ByteReader(encoded);
        in.skip(Integer.BYTES);
        int magic = in.getInt();
        if (magic != RemotingMessages.MAGIC && magic != RemotingMessages.MAGIC_LONG_TOPIC)
            throw ProtocolException.malformed("a message has an unknown layout");
        bodyChecksum = in.getInt();
        in.skip(Integer.BYTES);
        flag = in.getInt();
        offset = in.getLong();
        in.skip(Long.BYTES);
        systemFlags = in.getInt();
        bornMillis = in.getLong();
        bornAddress = readHost(in, (systemFlags & RemotingMessages.BORN_HOST_V6) != 0);
        storedMillis = in.getLong();
        readHost(in, (systemFlags & RemotingMessages.STORE_HOST_V6) != 0);
        reconsumeTimes = in.getInt();
        in.skip(Long.BYTES);
        body = ByteBuffer.wrap(in.getBytes(in.getSize()));
        in.skip(magic == RemotingMessages.MAGIC ? in.getUnsignedByte() : in.getUnsignedShort());
        properties = in.getShortString();
    }

    private static byte[] readHost(ByteReader in, boolean isVersion6) {
        byte[] address = in.getBytes(isVersion6 ? 16 : 4);
        in.skip(Integer.BYTES);
        return address;
    }

    /** @throws ProtocolException if the response is malformed */
    public static List<PulledMessage> decodeAll(ByteBuffer response) {
        List<PulledMessage> messages = new ArrayList<>();
        for (int at = 0; at < response.limit(); ) {
            int left = response.limit() - at;
            int size = left < Integer.BYTES ? 0 : response.getInt(at);
            if (size <= 0 || size > left) throw ProtocolException.malformed("a message exceeds its response");
            messages.add(new PulledMessage(response.slice(at, size)));
            at += size;
        }
        return messages;
    }

    public long offset() {
        return offset;
    }

    public long storedMillis() {
        return storedMillis;
    }

    public int reconsumeTimes() {
        return reconsumeTimes;
    }

    /** @throws ProtocolException if they are malformed or too large */
    public Map<String, String> properties() {
        return RemotingMessages.parseProperties(properties);
    }

    /**
     * Returns the message for a queue of ours. It is not delayed, since RocketMQ has released it.
     *
     * @throws ProtocolException if it is corrupt or too large
     */
    public RocketMessage decode(int queueId) {
        CRC32 checksum = new CRC32();
        checksum.update(body.duplicate());
        if (bodyChecksum != 0 && bodyChecksum != ((int) checksum.getValue() & Integer.MAX_VALUE))
            throw ProtocolException.malformed("its body does not match its checksum");
        BodyEncoding encoding = SendRequest.encoding(systemFlags);
        ByteBuffer plain = encoding.decode(body.duplicate(), RocketMessage.MAX_BODY_BYTES);
        return new RocketMessage(
                properties(), plain, flag, queueId, ByteBuffer.wrap(bornAddress), bornMillis, storedMillis, 0);
    }
}
