package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.larchmq.message.ByteReader;
import org.larchmq.protocol.rocketmq.message.Json;

/** Makes one remoting request at a time, for one topic and the group "group". */
public final class RawRemotingClient {
    public record Received(String body, Map<String, String> properties, long offset, long token, int reconsumeTimes) {}

    final Socket socket;
    private final String topic;
    private byte[] lastResponse = {};

    public RawRemotingClient(Socket socket, String topic) {
        this.socket = socket;
        this.topic = topic;
    }

    static byte[] frame(boolean isBinary, int code, Map<String, ?> fields, byte[] body) {
        ByteBuf out = Unpooled.buffer();
        Command.encode(out, isBinary, code, 1, 0, "", fields, body.length);
        return ByteBufUtil.getBytes(out.writeBytes(body));
    }

    Command call(int code, Map<String, ?> fields, byte[] body) {
        Map<String, Object> all = new HashMap<>(Map.of("topic", topic, "consumerGroup", "group"));
        all.putAll(fields);
        return exchange(frame(false, code, all, body));
    }

    Command call(int code, Map<String, ?> fields) {
        return call(code, fields, new byte[0]);
    }

    Command exchange(byte[] request) {
        try {
            socket.getOutputStream().write(request);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (true) {
                byte[] frame = new byte[4 + in.readInt()];
                in.readFully(frame, 4, frame.length - 4);
                Command response = Command.decode(ByteBuffer.wrap(frame));
                lastResponse = frame;
                if ((response.flag() & Command.RESPONSE) != 0) return response;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void send(String body, Map<String, String> properties) {
        assertThat(call(
                                RequestCode.SEND_MESSAGE,
                                Map.of("properties", RemotingMessages.formatProperties(properties)),
                                body.getBytes(UTF_8))
                        .code())
                .as(() -> new String(lastResponse, UTF_8))
                .isZero();
    }

    byte[] heartbeat(String tags) {
        return Json.encode(Map.of(
                "clientID",
                "raw",
                "consumerDataSet",
                List.of(Map.of(
                        "groupName",
                        "group",
                        "subscriptionDataSet",
                        List.of(Map.of("topic", topic, "subString", tags))))));
    }

    public RawRemotingClient subscribe(String tags) {
        assertThat(call(RequestCode.HEARTBEAT, Map.of(), heartbeat(tags)).code())
                .isZero();
        return this;
    }

    /** Pulls one message without blocking. */
    Command tryPull(long offset) {
        return call(RequestCode.PULL_MESSAGE, Map.of("queueOffset", offset, "maxMsgNums", 1));
    }

    public Received pull(long offset) {
        Command response;
        do {
            response = call(
                    RequestCode.PULL_MESSAGE,
                    Map.of("queueOffset", offset, "maxMsgNums", 1, "sysFlag", 2, "suspendTimeoutMillis", 1000));
        } while (response.code() == ResponseCode.PULL_NOT_FOUND
                && !Thread.currentThread().isInterrupted());
        assertThat(response.code()).isZero();
        ByteBuffer message = response.body();
        ByteReader in = new ByteReader(message);
        in.skip(84);
        String body = in.getString();
        in.skip(in.getUnsignedByte());
        return new Received(
                body,
                RemotingMessages.parseProperties(in.getShortString()),
                message.getLong(20),
                message.getLong(28),
                message.getInt(72));
    }

    void commit(long offset) {
        assertThat(call(RequestCode.UPDATE_CONSUMER_OFFSET, Map.of("commitOffset", offset))
                        .code())
                .isZero();
    }

    int sendBack(Received message) {
        return call(RequestCode.CONSUMER_SEND_MESSAGE_BACK, Map.of("offset", message.token))
                .code();
    }
}
