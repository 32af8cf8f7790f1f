package org.larchmq.protocol.rocketmq.remoting;

import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.routing.ReceiptHandle;

/**
 * Fits a {@link ReceiptHandle} into the property POP_CK, whose fields are separated by spaces. The client parses it, and rebuilds
 * it after a change of the invisible time and for a batch, so the handle is in the fields that survive both.
 * <pre>
 * | index | RocketMQ's meaning     | here           |
 * |     0 | start offset           | number         |
 * |  1, 2 | pop and invisible time | the same       |
 * |     3 | revive queue           | holder         |
 * |  4, 5 | retry flag, broker     | 0, broker name |
 * |     6 | queue id               | shard hash     |
 * |     7 | offset                 | number         |
 * </pre>
 */
@NullMarked
final class PopHandles {
    static final String PROPERTY = "POP_CK";
    private static final int HOLDER = 3, SHARD_HASH = 6, NUMBER = 7, FIELDS = 8;
    private static final int MAX_BATCH_HANDLES = 4096;

    private PopHandles() {}

    static String format(ReceiptHandle handle, long popMillis, long invisibleMillis, String brokerName) {
        return handle.number() + " " + popMillis + " " + invisibleMillis + " " + handle.holder() + " 0 " + brokerName
                + " " + handle.shardHash() + " " + handle.number();
    }

    static ReceiptHandle parse(String extraInfo) {
        String[] fields = extraInfo.split(" ", FIELDS + 1);
        if (fields.length < FIELDS) throw ProtocolException.malformed("extraInfo must be the message's " + PROPERTY);
        return new ReceiptHandle(
                (int) SystemProperties.number("the queue id of extraInfo", fields[SHARD_HASH]),
                (int) SystemProperties.number("the revive queue of extraInfo", fields[HOLDER]),
                SystemProperties.number("the offset of extraInfo", fields[NUMBER]));
    }

    /** Each entry of a batch has a start offset, and a set of bits that count from it. */
    static List<ReceiptHandle> parseBatch(Json body) {
        List<ReceiptHandle> handles = new ArrayList<>();
        for (Json entry : body.objects("acks")) {
            bits(entry.text("b")).stream().forEach(bit -> {
                if (handles.size() == MAX_BATCH_HANDLES)
                    throw ProtocolException.malformed("acknowledge at most " + MAX_BATCH_HANDLES + " messages at once");
                handles.add(new ReceiptHandle(
                        (int) entry.number("q", 0), (int) entry.number("rq", 0), entry.number("so", 0) + bit));
            });
        }
        if (handles.isEmpty()) throw ProtocolException.malformed("the batch acknowledges no message");
        return handles;
    }

    private static BitSet bits(String base64) {
        try {
            return BitSet.valueOf(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw ProtocolException.malformed("the bits of a batch must be in Base64");
        }
    }
}
