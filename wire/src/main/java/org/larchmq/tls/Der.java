package org.larchmq.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One ASN.1 element in DER encoding (ITU-T X.690): a tag, a length and the content. Covers only the envelopes of private
 * keys, for which Java 17 has no public API; a library would add a dependency to every client. Malformed input throws
 * {@link IllegalArgumentException}.
 */
@NullMarked
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;
    private static final int LONG_FORM = 0x80;
    private static final int MAX_LENGTH_BYTES = 3;

    private final int tag;
    private final byte[] content;

    Der(int tag, byte[] content) {
        this.tag = tag;
        this.content = content;
    }

    static Der parse(byte[] encoded) {
        return next(ByteBuffer.wrap(encoded));
    }

    static Der sequence(Der... children) {
        var out = new ByteArrayOutputStream();
        for (Der child : children) out.writeBytes(child.encoded());
        return new Der(SEQUENCE, out.toByteArray());
    }

    private static Der next(ByteBuffer in) {
        if (in.remaining() < 2) throw malformed();
        int tag = in.get() & 0xFF;
        int length = in.get() & 0xFF;
        if (length >= LONG_FORM) {
            int lengthBytes = length - LONG_FORM;
            if (lengthBytes > Math.min(MAX_LENGTH_BYTES, in.remaining())) throw malformed();
            length = 0;
            for (int i = 0; i < lengthBytes; i++) length = length << 8 | (in.get() & 0xFF);
        }
        if (length > in.remaining()) throw malformed();
        byte[] content = new byte[length];
        in.get(content);
        return new Der(tag, content);
    }

    int tag() {
        return tag;
    }

    byte[] content() {
        return content;
    }

    /** Returns the content in hexadecimal, the form in which object identifiers are compared. */
    String hex() {
        return HexFormat.of().formatHex(content);
    }

    List<Der> children() {
        if (tag != SEQUENCE) throw malformed();
        List<Der> children = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(content);
        while (in.hasRemaining()) children.add(next(in));
        return children;
    }

    Der child(int index) {
        List<Der> children = children();
        if (index >= children.size()) throw malformed();
        return children.get(index);
    }

    byte[] encoded() {
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < LONG_FORM) {
            out.write(content.length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / 8;
            out.write(LONG_FORM + lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) out.write(content.length >> (8 * i));
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static IllegalArgumentException malformed() {
        return new IllegalArgumentException("has no valid private key in PKCS#8, PKCS#1 or SEC 1 format");
    }
}
