package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import javax.crypto.Mac;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.protocol.rocketmq.client.RequestAuthenticator;
import org.larchmq.protocol.rocketmq.message.Json;

/** A blocking connection to a RocketMQ name server or broker, for one thread, and for requests that may be repeated. */
@NullMarked
public final class RemotingClient implements Closeable {
    private static final int CONNECT_MILLIS = 5_000, RESPONSE_MILLIS = 30_000;
    private static final int MAX_FRAME_BYTES = 64 << 20;
    private static final int MAX_REMARK_CHARS = 300;

    private final String address;
    private final Security security;
    private final @Nullable Mac mac;
    private @Nullable Socket socket;
    private int lastOpaque;

    /**
     * @param accessKey empty for unsigned requests
     * @param tls null for plain TCP
     */
    public record Security(
            String accessKey, String secretKey, @Nullable SSLContext tls) {
        @Override
        public String toString() {
            return "Security[hidden]";
        }
    }

    /** @param remark the peer's explanation, without the credentials that it may quote */
    public record Response(int code, String remark, Json fields, ByteBuffer body) {}

    /** The peer has answered with an error. */
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        public RefusedException(String message) {
            super(message);
        }
    }

    /** Connects at the first request. */
    public RemotingClient(String address, Security security) {
        if (!isAddress(address)) throw new IllegalArgumentException("a RocketMQ address must be HOST:PORT");
        this.address = address;
        this.security = security;
        this.mac = security.accessKey.isEmpty() ? null : RequestAuthenticator.macOf(security.secretKey);
    }

    public static boolean isAddress(String text) {
        return text.matches("[\\w.:\\[\\]%-]+:\\d{1,5}") && port(text) <= 0xFFFF;
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /**
     * @param purpose completes "refused to"
     * @param alsoAccepted the response codes besides success that the caller handles
     */
    public Response call(String purpose, int code, Map<String, ?> fields, int... alsoAccepted) throws IOException {
        Response response = callWithReconnect(code, fields);
        if (response.code == ResponseCode.SUCCESS) return response;
        for (int accepted : alsoAccepted) if (response.code == accepted) return response;
        throw new RefusedException("RocketMQ at " + address + " refused to " + purpose + " (code " + response.code
                + ": " + response.remark + ")");
    }

    /** RocketMQ closes a connection that has been idle for two minutes. */
    private Response callWithReconnect(int code, Map<String, ?> fields) throws IOException {
        boolean wasConnected = socket != null;
        try {
            return exchange(socket != null ? socket : connect(), code, fields);
        } catch (IOException | ProtocolException e) {
            close();
            if (wasConnected) return callWithReconnect(code, fields);
            throw new IOException("the connection to RocketMQ at " + address + " failed: " + describe(e), e);
        }
    }

    private static String describe(Exception failure) {
        if (failure instanceof ProtocolException) return "its response is not in the remoting protocol";
        if (failure instanceof UnknownHostException) return "the host cannot be resolved";
        return failure instanceof EOFException ? "it was closed" : String.valueOf(failure.getMessage());
    }

    private Socket connect() throws IOException {
        Socket plain = new Socket();
        socket = plain;
        String host = address.substring(0, address.lastIndexOf(':'));
        plain.connect(new InetSocketAddress(host, port(address)), CONNECT_MILLIS);
        plain.setSoTimeout(RESPONSE_MILLIS);
        plain.setTcpNoDelay(true);
        if (security.tls == null) return plain;
        SSLSocket secure = (SSLSocket) security.tls.getSocketFactory().createSocket(plain, host, port(address), true);
        socket = secure;
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        return secure;
    }

    /** A connection without a heartbeat gets no requests from the peer, so the next frame is the response. */
    private Response exchange(Socket connected, int code, Map<String, ?> fields) throws IOException {
        ByteBuf request = Unpooled.buffer();
        Command.encode(request, false, code, ++lastOpaque, 0, "", signed(fields), 0);
        connected.getOutputStream().write(ByteBufUtil.getBytes(request));

        DataInputStream in = new DataInputStream(connected.getInputStream());
        long start = in.readLong();
        ByteBuffer frame = ByteBuffer.allocate(Command.frameBytes(start, MAX_FRAME_BYTES));
        in.readFully(frame.putLong(0, start).array(), Long.BYTES, frame.limit() - Long.BYTES);
        Command response = Command.decode(frame);
        if (response.opaque() != lastOpaque || (response.flag() & Command.RESPONSE) == 0)
            throw new IOException("unexpected frame: " + remark(frame));
        String remark = response.code() == ResponseCode.SUCCESS ? "" : remark(frame);
        return new Response(response.code(), remark, response.fields(), response.body());
    }

    private Map<String, ?> signed(Map<String, ?> fields) {
        if (mac == null) return fields;
        Map<String, Object> all = new HashMap<>(Map.of("AccessKey", security.accessKey));
        fields.forEach((name, value) -> all.put(name, value.toString()));
        all.put("Signature", new String(Command.signature(mac, new Json(all), ByteBuffer.allocate(0)), UTF_8));
        return all;
    }

    private String remark(ByteBuffer frame) {
        String text = Command.remark(frame);
        if (mac != null) text = text.replace(security.secretKey, "***").replace(security.accessKey, "***");
        return Trail.cut(text.lines().findFirst().orElse("").replaceAll("\\p{Cntrl}", " "), MAX_REMARK_CHARS);
    }

    @Override
    public void close() throws IOException {
        Socket open = socket;
        socket = null;
        if (open != null) open.close();
    }
}
