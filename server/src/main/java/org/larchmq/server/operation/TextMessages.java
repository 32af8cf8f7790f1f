package org.larchmq.server.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Values;
import org.larchmq.server.monitor.AdminError;

/** Encodes the persistent text messages that administrators send; see {@link MessageLayout}. */
final class TextMessages {
    private static final SecureRandom PRODUCER_IDS = new SecureRandom();

    private TextMessages() {}

    /** @throws AdminException BAD_REQUEST for a property that a JMS client could not set */
    static MessageRef encode(String text, Map<String, Object> properties, int priority) {
        ByteWriter encoded = new ByteWriter(256).putShort(properties.size());
        properties.forEach((name, value) -> Values.write(encoded.putShortString(name), checked(name, value)));
        byte[] body = text.getBytes(UTF_8);
        Object tag = properties.get(MessageLayout.TAG_PROPERTY);
        ByteWriter out = new ByteWriter(256 + body.length)
                .putByte(MessageLayout.CURRENT_VERSION)
                .putByte(MessageLayout.BODY_TEXT);
        out.putByte(MessageLayout.FLAG_PERSISTENT
                        | (properties.containsKey(GroupId.PROPERTY) ? MessageLayout.FLAG_KEYED : 0))
                .putByte(priority);
        out.putLong(System.currentTimeMillis())
                .putLong(0)
                .putLong(0)
                .putLong(PRODUCER_IDS.nextLong())
                .putLong(1);
        out.putInt(tag == null ? 0 : MessageLayout.tagHash(tag.toString()))
                .putInt(1)
                .putInt(encoded.size())
                .putInt(body.length);
        out.putByte(0).putBytes(encoded.toByteArray()).putBytes(body);
        return new MessageRef(out.toByteBuffer(), 0, out.size());
    }

    private static Object checked(String name, Object value) {
        if (name.equals(GroupId.PROPERTY) || name.equals(MessageLayout.TAG_PROPERTY)) {
            int bytes = value.toString().getBytes(UTF_8).length;
            if (bytes > 0 && bytes <= GroupId.MOST_BYTES) return value.toString();
            throw AdminError.BAD_REQUEST.because(
                    "the property " + name + " has " + bytes + " bytes", "give 1 to " + GroupId.MOST_BYTES);
        }
        if (name.equals(MessageKeys.PROPERTY)) {
            String[] keys = value.toString().strip().split("\\s+");
            if (keys.length <= MessageKeys.MAX_WORDS
                    && Arrays.stream(keys).allMatch(key -> key.getBytes(UTF_8).length <= GroupId.MOST_BYTES))
                return value.toString();
            throw AdminError.BAD_REQUEST.because(
                    "the property " + name + " has too many keys, or one that is too long",
                    "give up to " + MessageKeys.MAX_WORDS + " keys of up to " + GroupId.MOST_BYTES + " bytes");
        }
        if (name.startsWith("JMS") || !name.matches("\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*")) {
            throw AdminError.BAD_REQUEST.because(
                    "'" + name + "' cannot be the name of a property",
                    "use a Java identifier that does not begin with JMS");
        }
        // JMS lets an application read an int as a long, but not the reverse
        return value instanceof Long number && number == number.intValue() ? (Object) number.intValue() : value;
    }
}
