package org.larchmq.protocol.edge;

import java.nio.ByteBuffer;
import org.larchmq.message.ByteReader;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Values;

/**
 * Checks that no {@value GroupId#PROPERTY} of a message is too long: a list of keys holds hundreds of them in memory.
 * Properties that are malformed are left to their readers.
 */
public final class GroupIdLimit {
    private GroupIdLimit() {}

    /** @throws ProtocolException PROTOCOL when one has more than {@value GroupId#MOST_BYTES} bytes */
    public static void check(ByteBuffer buffer, int at) {
        int propertyBytes = buffer.getInt(at + MessageLayout.PROPERTY_SIZE);
        if (propertyBytes <= GroupId.MOST_BYTES) return; // spares most messages the search
        int from = MessageLayout.propertiesAt(buffer, at);
        int bytes = excessiveLength(new ByteReader().reset(buffer, from, from + propertyBytes));
        if (bytes == 0) return;
        String reason = "a message has a " + GroupId.PROPERTY + " of " + bytes + " bytes, and at most "
                + GroupId.MOST_BYTES + " are allowed; use a shorter one";
        throw ProtocolException.malformed(reason);
    }

    /** Returns the length of the first group id that is too long; 0 for none. A name may be there twice. */
    private static int excessiveLength(ByteReader in) {
        try {
            for (int left = in.getUnsignedShort(); left > 0; left--) {
                int nameBytes = in.getUnsignedShort();
                int nameAt = in.position();
                in.skip(nameBytes);
                int typeAt = in.position();
                Values.skip(in);
                int textBytes = in.position() - typeAt - Byte.BYTES - Integer.BYTES;
                if (textBytes <= GroupId.MOST_BYTES) continue;
                boolean isText = in.buffer().get(typeAt) == Values.STRING;
                if (isText && isGroupId(in.buffer(), nameAt, nameBytes)) return textBytes;
            }
            return 0;
        } catch (ProtocolException malformed) {
            return 0;
        }
    }

    private static boolean isGroupId(ByteBuffer buffer, int at, int length) {
        if (length != GroupId.PROPERTY.length()) return false;
        for (int i = 0; i < length; i++) if (buffer.get(at + i) != GroupId.PROPERTY.charAt(i)) return false;
        return true;
    }
}
