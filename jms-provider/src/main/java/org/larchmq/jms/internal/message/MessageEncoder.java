package org.larchmq.jms.internal.message;

import jakarta.jms.JMSException;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageLayout;

/** Writes a message as {@link MessageLayout} says. */
public final class MessageEncoder {
    private MessageEncoder() {}

    /**
     * Appends the message to {@code out}; on failure {@code out} is as it was.
     *
     * @throws jakarta.jms.MessageFormatException when it cannot be encoded, for example with too long a name
     */
    public static void encode(LarchMessage message, SendHeaders send, ByteWriter out) throws JMSException {
        int at = out.size();
        try {
            write(message, send, out, at);
        } catch (IllegalArgumentException e) {
            out.truncate(at);
            throw JmsErrors.withCause(JmsErrors.messageFormat("the message cannot be encoded: " + e.getMessage()), e);
        } catch (JMSException | RuntimeException e) {
            out.truncate(at);
            throw e;
        }
    }

    private static void write(LarchMessage message, SendHeaders send, ByteWriter out, int at) throws JMSException {
        boolean nullBody = message.receivedNullBody() || message.hasNullBody();
        out.putByte(MessageLayout.CURRENT_VERSION).putByte(message.bodyType());
        int flags = flags(send, nullBody);
        out.putByte(flags).putByte(send.options().priority());
        OriginalHeaders original = message.original();
        if (original == null) out.putLong(send.timestampMillis()).putLong(send.expirationMillis());
        else out.putLong(original.timestampMillis()).putLong(original.expirationMillis());
        out.putLong(send.deliveryTimeMillis());
        out.putLong(send.producerId()).putLong(send.sequence());
        out.putInt(0).putInt(0).putInt(0).putInt(0); // tag hash and three sizes, below
        int headersAt = out.size();
        message.encodeHeaders(out);
        int propertiesAt = out.size();
        message.encodeProperties(out);
        int bodyAt = out.size();
        if (!nullBody) message.encodeBody(out);
        if (propertiesAt + 2 < bodyAt) describeProperties(message, flags, out, at);
        out.patchInt(at + MessageLayout.HEADER_SIZE, propertiesAt - headersAt);
        out.patchInt(at + MessageLayout.PROPERTY_SIZE, bodyAt - propertiesAt);
        out.patchInt(at + MessageLayout.BODY_SIZE, out.size() - bodyAt);
    }

    /** Notes in the head what the broker has to know of the properties. */
    private static void describeProperties(LarchMessage message, int flags, ByteWriter out, int at)
            throws JMSException {
        if (message.property(MessageLayout.TAG_PROPERTY) instanceof String tag) {
            out.patchInt(at + MessageLayout.TAG_HASH, MessageLayout.tagHash(tag));
        }
        Object key = message.property(GroupId.PROPERTY);
        if (key != null) {
            ExtensionProperties.check(GroupId.PROPERTY, key); // that of a received message was never set here
            out.patchByte(at + MessageLayout.FLAGS, flags | MessageLayout.FLAG_KEYED);
        }
    }

    private static int flags(SendHeaders send, boolean nullBody) {
        int flags = send.options().deliveryMode() == jakarta.jms.DeliveryMode.PERSISTENT
                ? MessageLayout.FLAG_PERSISTENT
                : 0;
        if (!send.options().messageId()) flags |= MessageLayout.FLAG_NO_MESSAGE_ID;
        if (send.isTracked()) flags |= MessageLayout.FLAG_TRACKED;
        if (nullBody) flags |= MessageLayout.FLAG_NULL_BODY;
        return flags;
    }
}
