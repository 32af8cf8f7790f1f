package org.larchmq.message;

import java.nio.ByteBuffer;

/**
 * Checks the parts of a message that {@link MessageLayout#check} does not look into: the optional headers, the
 * properties, and the values of a map or stream. Every text can be read whatever its bytes are, and only the receiver
 * can judge a serialized object. Makes no objects of what it reads. Not thread safe.
 */
public final class MessageParts {
    /** With any other flag the body is compressed, elsewhere or null, and is not looked at. */
    private static final int FLAGS_OF_A_PLAIN_BODY = MessageLayout.FLAG_PERSISTENT
            | MessageLayout.FLAG_NO_MESSAGE_ID
            | MessageLayout.FLAG_TRACKED
            | MessageLayout.FLAG_KEYED;

    private static final int SHORTEST_HEADERS = 1;
    private static final int SHORTEST_PROPERTIES = 2;

    private final ByteReader in = new ByteReader();

    /**
     * Says which part of a message cannot be read, and why; null when every part can.
     *
     * @param size bytes of the message, whose body may be elsewhere
     */
    public String damage(ByteBuffer message, int at, int size) {
        int propertiesAt = MessageLayout.propertiesAt(message, at);
        int bodyAt = MessageLayout.bodyAt(message, at);
        String part = "headers";
        try {
            int headersAt = MessageLayout.headersAt(at);
            if (propertiesAt - headersAt > SHORTEST_HEADERS || message.get(headersAt) != 0) {
                skipHeaders(in.reset(message, headersAt, propertiesAt));
            }
            part = "properties";
            if (bodyAt - propertiesAt > SHORTEST_PROPERTIES || message.getShort(propertiesAt) != 0) {
                skipProperties(in.reset(message, propertiesAt, bodyAt));
            }
            part = "body";
            boolean isPlain = (message.get(at + MessageLayout.FLAGS) & ~FLAGS_OF_A_PLAIN_BODY) == 0;
            if (isPlain) skipBody(message.get(at + MessageLayout.BODY_TYPE), in.reset(message, bodyAt, at + size));
            return null;
        } catch (ProtocolException e) {
            return describe(part, e);
        }
    }

    /** Whether bodies of this type have values that are checked. */
    public static boolean hasValues(int bodyType) {
        return bodyType == MessageLayout.BODY_MAP || bodyType == MessageLayout.BODY_STREAM;
    }

    /** Says why a body cannot be read that was compressed in its message; null when it can. See {@link #damage}. */
    public String bodyDamage(int bodyType, byte[] body) {
        try {
            skipBody(bodyType, in.reset(ByteBuffer.wrap(body), 0, body.length));
            return null;
        } catch (ProtocolException e) {
            return describe("body", e);
        }
    }

    private static String describe(String part, ProtocolException e) {
        return "the " + part + " of the message cannot be read: " + e.getMessage();
    }

    private static void skipHeaders(ByteReader in) {
        int presence = in.getUnsignedByte();
        if ((presence & MessageLayout.HAS_CORRELATION_ID) != 0) in.skip(in.getSize());
        if ((presence & MessageLayout.HAS_REPLY_TO) != 0) {
            DestinationKind.of(in.getUnsignedByte());
            in.skip(in.getUnsignedShort());
        }
        if ((presence & MessageLayout.HAS_TYPE) != 0) in.skip(in.getSize());
        if ((presence & MessageLayout.HAS_OPAQUE) != 0) {
            in.skip(1);
            in.skip(in.getSize());
        }
        if ((presence & MessageLayout.HAS_FOREIGN_ID) != 0) in.skip(in.getSize());
    }

    private static void skipProperties(ByteReader in) {
        for (int left = in.getUnsignedShort(); left > 0; left--) skipNamed(in);
    }

    private static void skipNamed(ByteReader in) {
        in.skip(in.getUnsignedShort());
        Values.skip(in);
    }

    private static void skipBody(int type, ByteReader in) {
        if (type == MessageLayout.BODY_MAP) {
            for (int left = in.getCount(3); left > 0; left--) skipNamed(in);
            in.end();
        } else if (type == MessageLayout.BODY_STREAM) {
            for (int left = in.getCount(1); left > 0; left--) Values.skip(in);
            in.end();
        }
    }
}
