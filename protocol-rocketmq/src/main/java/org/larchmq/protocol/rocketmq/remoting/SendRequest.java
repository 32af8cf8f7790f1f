package org.larchmq.protocol.rocketmq.remoting;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.BodyEncoding;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.SystemProperties;

/**
 * Reads a send. Version 2 of its header names the fields by single letters. The body of a batch has, per message: size 4, unused
 * 8, flag 4, body length 4, body, properties length 2, properties.
 */
@NullMarked
record SendRequest(Command command) {
    private static final int COMPRESSED = 1;
    private static final int MAX_BATCH_MESSAGES = 65_536;
    private static final int FIRST_RETRY_LEVEL = 3;
    private static final String CONSUMERS_PRODUCER = "CLIENT_INNER_PRODUCER";

    private String name(String full, String letter) {
        return command.code() == RequestCode.SEND_MESSAGE || command.code() == RequestCode.SEND_REPLY_MESSAGE
                ? full
                : letter;
    }

    private String text(String full, String letter) {
        return command.fields().text(name(full, letter));
    }

    private long number(String full, String letter) {
        return command.fields().number(name(full, letter), 0);
    }

    String producerGroup() {
        return text("producerGroup", "a");
    }

    String topic() {
        return text("topic", "b");
    }

    int queueId() {
        return Math.max(0, (int) number("queueId", "e"));
    }

    Map<String, String> properties() {
        return RemotingMessages.parseProperties(text("properties", "i"));
    }

    boolean isReply() {
        return command.code() == RequestCode.SEND_REPLY_MESSAGE || command.code() == RequestCode.SEND_REPLY_MESSAGE_V2;
    }

    /** For the copy of a failed message: whether the consumer has used up its retries. */
    boolean isExhausted() {
        return number("reconsumeTimes", "j") >= command.fields().number(name("maxReconsumeTimes", "l"), Long.MAX_VALUE);
    }

    /** Whether a push consumer sends it to have a failed message retried, as opposed to an application's producer. */
    boolean isCopyOfFailure() {
        return topic().startsWith(Topics.RETRY) && producerGroup().endsWith(CONSUMERS_PRODUCER);
    }

    /** Older orderly consumers leave the last delivery out of their count, but not out of the delay level that they derive. */
    int failedDeliveries() {
        long byLevel = SystemProperties.time(properties(), SystemProperties.DELAY_LEVEL) - FIRST_RETRY_LEVEL + 1;
        return (int) Math.min(Integer.MAX_VALUE - 1, Math.max(number("reconsumeTimes", "j"), byLevel));
    }

    /** Returns -1 if the request states none. */
    long maxReconsumeTimes() {
        return command.fields().number(name("maxReconsumeTimes", "l"), -1);
    }

    /** Returns at least one message. */
    List<RocketMessage> messages(int maxBodyBytes, ByteBuffer bornAddress, long nowMillis) {
        ByteBuffer body = encoding().decode(command.body(), maxBodyBytes);
        String batch = text("batch", "m");
        if (command.code() != RequestCode.SEND_BATCH_MESSAGE && !batch.equals("true") && !batch.equals("1")) {
            return List.of(message(properties(), body, (int) number("flag", "h"), bornAddress, nowMillis));
        }
        List<RocketMessage> messages = new ArrayList<>();
        ByteReader in = new ByteReader(body);
        do {
            if (messages.size() == MAX_BATCH_MESSAGES)
                throw ProtocolException.malformed("a batch has at most " + MAX_BATCH_MESSAGES + " messages");
            in.skip(12);
            int flag = in.getInt();
            int length = in.getSize();
            ByteBuffer own = body.slice(in.position(), length);
            in.skip(length);
            messages.add(
                    message(RemotingMessages.parseProperties(in.getShortString()), own, flag, bornAddress, nowMillis));
        } while (in.position() < body.limit());
        return messages;
    }

    private RocketMessage message(
            Map<String, String> properties, ByteBuffer body, int flag, ByteBuffer bornAddress, long nowMillis) {
        properties.remove("WAIT", "true"); // the default
        return new RocketMessage(
                properties,
                body,
                flag,
                queueId(),
                bornAddress,
                number("bornTimestamp", "g"),
                nowMillis,
                SystemProperties.deliveryTimeMillis(properties, nowMillis));
    }

    private BodyEncoding encoding() {
        return encoding((int) number("sysFlag", "f"));
    }

    static BodyEncoding encoding(int flags) {
        if ((flags & COMPRESSED) == 0) return BodyEncoding.IDENTITY;
        return switch ((flags >> 8) & 7) {
            case 0, 3 -> BodyEncoding.ZLIB;
            case 1 -> BodyEncoding.LZ4;
            case 2 -> BodyEncoding.ZSTD;
            default ->
                throw new ProtocolException(ErrorCode.UNSUPPORTED, "the compression type must be ZLIB, LZ4 or ZSTD");
        };
    }
}
