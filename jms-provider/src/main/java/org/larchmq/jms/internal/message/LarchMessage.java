package org.larchmq.jms.internal.message;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageNotReadableException;
import jakarta.jms.MessageNotWriteableException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Enumeration;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;

/** A message without a body, and what all kinds of messages share: properties, acknowledgement and read-only states. */
public class LarchMessage extends MessageHeaders {
    static final String DELIVERY_COUNT = "JMSXDeliveryCount";

    private Encoded encodedProperties;
    private Encoded encodedBody;
    private MessageProperties properties;
    private boolean bodyReadOnly;
    private Receipt receipt;
    private Source source;
    private Delivery delivery; // null for a message that was made here
    private ReturnNotes returnNotes;
    private ReturnNotes.Note returnNote = ReturnNotes.Note.NOTHING;
    private int afterLosses;
    private int afterReclaims;
    private long sequence;
    private Integer hash; // null until it is asked for

    /** The session that a message was received in. */
    public interface Receipt {
        /** Acknowledges all messages that the session has received, if its mode is CLIENT_ACKNOWLEDGE. */
        void acknowledge() throws JMSException;
    }

    /** The consumer whose {@code receive} has returned a message. */
    public interface Source {
        /** See {@code Batches.receiveNext}. */
        Message receiveForBatch(long timeoutMillis, int maxDeliveryCount) throws JMSException;
    }

    public LarchMessage() {}

    LarchMessage(Received received) {
        super(received.encoded(), received.destination(), received.delivery().redelivered());
        encodedProperties = received.encoded();
        encodedBody = received.encoded();
        bodyReadOnly = true;
        receipt = received.receipt();
        delivery = received.delivery();
    }

    /** Says which delivery this is, for {@link #noteForReturn}. */
    public final void deliveredAs(ReturnNotes notes, int losses, int reclaims, long itsSequence) {
        returnNotes = notes;
        afterLosses = losses;
        afterReclaims = reclaims;
        sequence = itsSequence;
    }

    /** Replaces the session's receipt, in a mode that acknowledges each message by itself. */
    public final void setReceipt(Receipt own) {
        receipt = own;
    }

    public final void receivedFrom(Source consumer) {
        source = consumer;
    }

    /** Null unless {@code receive} has returned this message. */
    public final Source source() {
        return source;
    }

    /** Whether a consumer has received the message. */
    public final boolean canBeGivenBack() {
        return returnNotes != null;
    }

    /** Returns what {@link #noteForReturn} was told last. */
    public final ReturnNotes.Note returnNote() {
        return returnNote;
    }

    /** Says what is to happen if the message is given back. Call only when it {@link #canBeGivenBack}. */
    public final void noteForReturn(ReturnNotes.Note note) throws JMSException {
        returnNote = note;
        returnNotes.note(afterLosses, afterReclaims, sequence, note);
    }

    /** See {@link ReturnNotes#isRevoked}. */
    public final boolean isRevoked() {
        return returnNotes != null && returnNotes.isRevoked(afterLosses, sequence);
    }

    /** See {@link ReturnNotes#pauseConsumers}. Call only when it {@link #canBeGivenBack}. */
    public final void pauseConsumers(long millis) throws JMSException {
        returnNotes.pauseConsumers(sequence, millis);
        if (returnNote.unlessExcused())
            noteForReturn(new ReturnNotes.Note(returnNote.retryAfterMillis(), "", false, returnNote.cause()));
    }

    // Overridden by the kinds of messages.

    int bodyType() {
        return MessageLayout.BODY_NONE;
    }

    boolean hasNullBody() {
        return false;
    }

    /** Writes a body that the application has set. */
    void writeBody(ByteWriter out) throws JMSException {}

    /** Reads a received body. Called once, when the body is first needed. */
    void readBody(ByteReader in) throws JMSException {}

    void forgetBody() {}

    // The body and its states.

    /** Decodes a received body. Must be called before any access to the body; may be called again after a failure. */
    final void decodeBody() throws JMSException {
        if (encodedBody == null) return;
        try {
            readBody(encodedBody.body());
        } catch (ProtocolException e) {
            throw JmsErrors.withCause(JmsErrors.messageFormat("the body is corrupt: " + e.getMessage()), e);
        }
        encodedBody = null;
    }

    final void encodeBody(ByteWriter out) throws JMSException {
        if (encodedBody == null) {
            writeBody(out);
            return;
        }
        ByteReader body = encodedBody.body();
        ByteBuffer bytes = body.buffer();
        out.putBytes(bytes.array(), bytes.arrayOffset() + body.position(), body.remaining());
    }

    /** Whether a received body that is not decoded yet is null. */
    final boolean receivedNullBody() {
        return encodedBody != null
                && (encodedBody.frame().get(encodedBody.at() + MessageLayout.FLAGS) & MessageLayout.FLAG_NULL_BODY)
                        != 0;
    }

    final boolean isEncoded() {
        return encodedBody != null;
    }

    final boolean isBodyReadOnly() {
        return bodyReadOnly;
    }

    final void makeBodyReadOnly() {
        bodyReadOnly = true;
    }

    final void checkBodyWriteable() throws MessageNotWriteableException {
        if (bodyReadOnly) {
            throw new MessageNotWriteableException(
                    "the body of a received message is read-only until clearBody()", ClientError.ILLEGAL_STATE.text());
        }
    }

    final void checkBodyReadable() throws MessageNotReadableException {
        if (!bodyReadOnly) {
            throw new MessageNotReadableException(
                    "the body is being written; call reset() before reading it", ClientError.ILLEGAL_STATE.text());
        }
    }

    @Override
    public void clearBody() throws JMSException {
        encodedBody = null;
        bodyReadOnly = false;
        forgetBody();
    }

    /** The body as the type that {@code getBody} returns for this kind of message; null for none. */
    Object bodyObject(Class<?> wanted) throws JMSException {
        return null;
    }

    /** What {@code receiveBody} returns for an empty body; null where an empty body counts as none. */
    public Object emptyBody() {
        return null;
    }

    @Override
    public <T> T getBody(Class<T> wanted) throws JMSException {
        Object body = bodyObject(wanted);
        if (body == null) return null;
        if (wanted.isInstance(body)) return wanted.cast(body);
        throw new MessageFormatException(
                "the body is a " + body.getClass().getName() + ", not a " + wanted.getName(),
                ClientError.MESSAGE_FORMAT.text());
    }

    @Override
    @SuppressWarnings("rawtypes")
    public boolean isBodyAssignableTo(Class wanted) throws JMSException {
        Object body = bodyObject(wanted);
        return body == null || wanted.isInstance(body);
    }

    @Override
    public void acknowledge() throws JMSException {
        if (receipt != null) receipt.acknowledge();
    }

    // Properties.

    final MessageProperties properties() {
        if (properties != null) return properties;
        if (encodedProperties == null) {
            properties = new MessageProperties();
        } else {
            try {
                properties = MessageProperties.decode(encodedProperties.properties());
            } catch (ProtocolException e) {
                if (!delivery.isDeadLetter()) throw damaged("properties", e);
                properties = MessageProperties.unreadable(); // a dead letter still says why it is one
            }
            encodedProperties = null;
            delivery.describe(properties);
        }
        return properties;
    }

    /** Writes the properties without those of an earlier send or delivery, also if they were copied here. */
    final void encodeProperties(ByteWriter out) {
        if (properties == null && encodedProperties == null) {
            out.putShort(0);
            return;
        }
        MessageProperties all = properties();
        if (areAllSent(all)) {
            all.encode(out);
            return;
        }
        MessageProperties own = new MessageProperties();
        for (String name : all.names()) {
            if (isSent(name, all)) own.setByProvider(name, all.get(name));
        }
        own.encode(out);
    }

    private static boolean areAllSent(MessageProperties all) {
        for (String name : all.names()) {
            if (!isSent(name, all)) return false;
        }
        return true;
    }

    private static boolean isSent(String name, MessageProperties all) {
        if (Delivery.describes(name) || all.isInherited(name)) return false;
        return !name.equals(ExtensionRules.CLASSIC_DELAY) || ExtensionRules.delayMillis(all.get(name)) == 0;
    }

    /** See {@link ExtensionRules#CLASSIC_DELAY}; 0 for none. */
    public final long classicDelayMillis() {
        if (properties == null) return 0; // none was set, and a received one is not sent again
        return ExtensionRules.delayMillis(sentProperty(ExtensionRules.CLASSIC_DELAY));
    }

    /** Returns a property as it is sent; null if it is missing or inherited from a received message. */
    public final Object sentProperty(String name) {
        return properties().isInherited(name) ? null : property(name);
    }

    /** The earliest time of delivery that the message itself asks for, in milliseconds since 1970; 0 for none. */
    public final long deliverAtMillis() throws JMSException {
        if (properties == null && encodedProperties == null) return 0;
        return ExtensionProperties.requestedDeliveryMillis(
                sentProperty(ExtensionProperties.DELIVER_AT), sentProperty(ExtensionProperties.ARTEMIS_DELIVER_AT));
    }

    /** Sets a property as other protocols can: under any name, and also to a character or bytes. */
    public final void setForeignProperty(String name, Object value) throws JMSException {
        ExtensionProperties.check(name, value);
        properties().setUnchecked(name, value);
    }

    /** Removes a property, even if properties are read-only. */
    public final void removeProperty(String name) {
        properties().remove(name);
    }

    final Object property(String name) {
        return properties().get(name);
    }

    /** Returns a property that the application has asked for. */
    private Object requested(String name) {
        Object value = property(name);
        if (value == null) leniency().propertyIsMissing(name);
        return value;
    }

    @Override
    public void clearProperties() {
        properties().clear();
    }

    @Override
    public boolean propertyExists(String name) {
        return requested(name) != null || properties().contains(name);
    }

    @Override
    public Enumeration<?> getPropertyNames() {
        return Collections.enumeration(properties().listNames());
    }

    @Override
    public boolean getBooleanProperty(String name) throws JMSException {
        return Conversions.toBoolean(requested(name));
    }

    @Override
    public byte getByteProperty(String name) throws JMSException {
        return Conversions.toByte(requested(name));
    }

    @Override
    public short getShortProperty(String name) throws JMSException {
        return Conversions.toShort(requested(name));
    }

    @Override
    public int getIntProperty(String name) throws JMSException {
        return Conversions.toInt(requested(name));
    }

    @Override
    public long getLongProperty(String name) throws JMSException {
        return Conversions.toLong(requested(name));
    }

    @Override
    public float getFloatProperty(String name) throws JMSException {
        return Conversions.toFloat(requested(name));
    }

    @Override
    public double getDoubleProperty(String name) throws JMSException {
        return Conversions.toDouble(requested(name));
    }

    @Override
    public String getStringProperty(String name) throws JMSException {
        return Conversions.toText(requested(name));
    }

    @Override
    public Object getObjectProperty(String name) {
        return ExtensionProperties.MESSAGE.equals(name) ? this : requested(name);
    }

    @Override
    public void setBooleanProperty(String name, boolean value) throws JMSException {
        properties().set(name, value, leniency());
    }

    @Override
    public void setByteProperty(String name, byte value) throws JMSException {
        properties().set(name, value, leniency());
    }

    @Override
    public void setShortProperty(String name, short value) throws JMSException {
        properties().set(name, value, leniency());
    }

    @Override
    public void setIntProperty(String name, int value) throws JMSException {
        properties().set(name, value, leniency());
    }

    @Override
    public void setLongProperty(String name, long value) throws JMSException {
        properties().set(name, value, leniency());
    }

    @Override
    public void setFloatProperty(String name, float value) throws JMSException {
        properties().set(name, value, leniency());
    }

    @Override
    public void setDoubleProperty(String name, double value) throws JMSException {
        properties().set(name, value, leniency());
    }

    @Override
    public void setStringProperty(String name, String value) throws JMSException {
        properties().set(name, value, leniency());
    }

    @Override
    public void setObjectProperty(String name, Object value) throws JMSException {
        properties().set(name, value, leniency());
    }

    /** A message is equal only to itself. */
    @Override
    public final boolean equals(Object other) {
        if (this == other) return true;
        String id = leniency().watchesEquality() ? getJMSMessageID() : null;
        if (id != null && other instanceof LarchMessage that && id.equals(that.getJMSMessageID()))
            leniency().sameIdIsUnequal();
        return false;
    }

    /** Never changes. It follows the ID where equality is watched, so that a hash table calls {@link #equals} too. */
    @Override
    public final int hashCode() {
        if (hash == null) {
            String id = leniency().watchesEquality() ? getJMSMessageID() : null;
            hash = id == null ? System.identityHashCode(this) : id.hashCode() & Integer.MAX_VALUE;
        }
        return hash;
    }

    /** Shows kind and id only, because a log line must not show, decode or deserialize the contents. */
    @Override
    public String toString() {
        return getClass().getSimpleName() + "[" + getJMSMessageID() + "]";
    }
}
