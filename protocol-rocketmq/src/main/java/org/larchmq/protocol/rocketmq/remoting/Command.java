package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.Mac;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.message.Json;

/**
 * A frame, big-endian.
 * <pre>
 * frame:         length of the rest 4, header format 1 (0 JSON, 1 binary), header length 3, header, body
 * binary header: code 2, language 1, version 2, opaque 4, flag 4, remark length 4, remark, length of the fields 4,
 *                per field: name length 2, name, value length 4, value
 * </pre>
 *
 * @param opaque pairs a response with its request
 * @param readsBinary whether the peer understands binary headers, which are cheaper for both sides
 */
@NullMarked
record Command(
        int code,
        int opaque,
        int flag,
        String language,
        int version,
        boolean readsBinary,
        Json fields,
        ByteBuffer body) {
    static final int RESPONSE = 1, ONE_WAY = 2;
    private static final int JSON = 0, BINARY = 1;
    private static final int MAX_HEADER_BYTES = 256 << 10;
    private static final int MAX_FIELDS = 256;
    private static final int REMARK_AT = 13;
    /** The ordinal of RocketMQ 4.9.0. Clients use SQL92 filters only with a recent enough broker. */
    static final int VERSION = 393;
    /** By their number in a binary header. */
    private static final List<String> LANGUAGES =
            List.of("JAVA CPP DOTNET PYTHON DELPHI ERLANG RUBY OTHER HTTP GO PHP OMS RUST NODE_JS".split(" ", -1));

    /** Returns the size of the frame that starts with these bytes, if it is allowed. */
    static int frameBytes(long firstEightBytes, int maxBytes) {
        long length = firstEightBytes >>> 32;
        int headerBytes = (int) firstEightBytes & 0xFFFFFF;
        if (length > maxBytes)
            throw new ProtocolException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a request of " + length + " bytes exceeds rocketmq.maxBody; send less, or raise the limit");
        if (headerBytes > Math.min(MAX_HEADER_BYTES, length - Integer.BYTES))
            throw ProtocolException.malformed("a header of " + headerBytes + " bytes exceeds its frame, or 256 KiB");
        return Integer.BYTES + (int) length;
    }

    /** @param frame of the size that {@link #frameBytes} has returned */
    static Command decode(ByteBuffer frame) {
        int headerBytes = frame.getInt(Integer.BYTES) & 0xFFFFFF;
        ByteBuffer header = frame.slice(Long.BYTES, headerBytes);
        ByteBuffer body = frame.slice(Long.BYTES + headerBytes, frame.limit() - Long.BYTES - headerBytes);
        return switch (frame.get(Integer.BYTES)) {
            case JSON -> decodeJson(Json.parse(header), body);
            case BINARY -> decodeBinary(new ByteReader(header), body);
            default -> throw ProtocolException.malformed("a header is neither JSON nor binary");
        };
    }

    private static Command decodeJson(Json header, ByteBuffer body) {
        return new Command(
                (int) header.number("code", 0),
                (int) header.number("opaque", 0),
                (int) header.number("flag", 0),
                LANGUAGES.contains(header.text("language")) ? header.text("language") : "OTHER",
                (int) header.number("version", 0),
                header.text("language").equals("JAVA") && header.fields().containsKey("serializeTypeCurrentRPC"),
                header.object("extFields"),
                body);
    }

    private static Command decodeBinary(ByteReader in, ByteBuffer body) {
        int code = in.getUnsignedShort();
        int ordinal = in.getUnsignedByte();
        String language = ordinal < LANGUAGES.size() ? LANGUAGES.get(ordinal) : "OTHER";
        int version = in.getUnsignedShort();
        int opaque = in.getInt();
        int flag = in.getInt();
        in.skip(in.getSize());
        int end = in.getSize() + in.position();
        Map<String, Object> fields = new HashMap<>(32);
        while (in.position() < end) {
            if (fields.size() == MAX_FIELDS)
                throw ProtocolException.malformed("a header has more than " + MAX_FIELDS + " fields");
            fields.put(in.getShortString(), in.getString());
        }
        return new Command(code, opaque, flag, language, version, true, new Json(fields), body);
    }

    /** Writes a frame up to its body, which the caller appends. */
    static void encode(
            ByteBuf out,
            boolean isBinary,
            int code,
            int opaque,
            int flag,
            String remark,
            Map<String, ?> fields,
            int bodyBytes) {
        int start = out.writerIndex();
        out.writeLong(0);
        if (isBinary) {
            out.writeShort(code)
                    .writeByte(0)
                    .writeShort(VERSION)
                    .writeInt(opaque)
                    .writeInt(flag);
            writeString(out, remark);
            int fieldsAt = out.writerIndex();
            out.writeInt(0);
            fields.forEach((name, value) -> {
                ByteBufUtil.writeAscii(out.writeShort(name.length()), name);
                writeString(out, value.toString());
            });
            out.setInt(fieldsAt, out.writerIndex() - fieldsAt - Integer.BYTES);
        } else {
            Map<String, String> texts = new HashMap<>();
            fields.forEach((name, value) -> texts.put(name, value.toString()));
            out.writeBytes(Json.encode(Map.of(
                    "code",
                    code,
                    "language",
                    "JAVA",
                    "version",
                    VERSION,
                    "opaque",
                    opaque,
                    "flag",
                    flag,
                    "remark",
                    remark,
                    "extFields",
                    texts)));
        }
        int headerBytes = out.writerIndex() - start - Long.BYTES;
        out.setInt(start, Integer.BYTES + headerBytes + bodyBytes)
                .setInt(start + Integer.BYTES, ((isBinary ? BINARY : JSON) << 24) | headerBytes);
    }

    private static void writeString(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    /** Returns the remark of a frame that {@link #decode} has accepted. Only responses have one. */
    static String remark(ByteBuffer frame) {
        ByteBuffer header = frame.slice(Long.BYTES, frame.getInt(Integer.BYTES) & 0xFFFFFF);
        if (frame.get(Integer.BYTES) == JSON) return Json.parse(header).text("remark");
        return new ByteReader().reset(header, REMARK_AT, header.limit()).getString();
    }

    boolean isSignedWith(Mac mac) {
        return MessageDigest.isEqual(
                signature(mac, fields, body), fields.text("Signature").getBytes(UTF_8));
    }

    /** The signature covers the values of the other fields, sorted by name, and the body. */
    static byte[] signature(Mac mac, Json fields, ByteBuffer body) {
        for (String name : new TreeMap<>(fields.fields()).keySet()) {
            if (!name.equals("Signature")) mac.update(fields.text(name).getBytes(UTF_8));
        }
        mac.update(body.duplicate());
        return Base64.getEncoder().encode(mac.doFinal());
    }
}
