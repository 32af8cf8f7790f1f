package org.larchmq.message;

import java.nio.ByteBuffer;

/**
 * Refers to one encoded message in a buffer that {@link MessageLayout#check} has accepted, and reads its fixed fields.
 * Valid as long as the bytes are, until {@link #set} makes it refer to another message: a reader of many messages needs
 * one of these. Not thread safe.
 */
public final class MessageRef {
    private ByteBuffer buffer;
    private int at;
    private int size;

    /** Refers to nothing yet. */
    public MessageRef() {}

    /** Refers to a message; see {@link #set}. */
    public MessageRef(ByteBuffer buffer, int at, int size) {
        set(buffer, at, size);
    }

    /**
     * Refers to another message from now on.
     *
     * @param at   where the message begins in the buffer, whatever the buffer's position is
     * @param size encoded bytes of the message
     */
    public MessageRef set(ByteBuffer buffer, int at, int size) {
        this.buffer = buffer;
        this.at = at;
        this.size = size;
        return this;
    }

    public ByteBuffer buffer() {
        return buffer;
    }

    /** The place in {@link #buffer} where the message begins. */
    public int at() {
        return at;
    }

    /** The number of encoded bytes of the message. */
    public int size() {
        return size;
    }

    /** The priority that orders the message in its destination; see {@link StoredPriority}. */
    public int priority() {
        return StoredPriority.effective(buffer, at);
    }

    /** The priority that its sender has set, and that its receivers see. */
    public int jmsPriority() {
        return MessageLayout.priority(buffer, at);
    }

    public boolean isPersistent() {
        return MessageLayout.isPersistent(buffer, at);
    }

    /** Sets the flag in the underlying buffer. */
    public void makePersistent() {
        int flagsAt = at + MessageLayout.FLAGS;
        buffer.put(flagsAt, (byte) (buffer.get(flagsAt) | MessageLayout.FLAG_PERSISTENT));
    }

    /** Whether the body is elsewhere in the log; see {@link MessageLayout#FLAG_LARGE}. */
    public boolean isLarge() {
        return MessageLayout.isLarge(buffer, at);
    }

    /** Whether the producer may send it again; see {@link MessageLayout#FLAG_TRACKED}. */
    public boolean isTracked() {
        return MessageLayout.isTracked(buffer, at);
    }

    public boolean isCompressed() {
        return MessageLayout.isCompressed(buffer, at);
    }

    /** How the body of a compressed message is compressed. */
    public Compression compression() {
        return MessageLayout.compression(buffer, at);
    }

    /** The JMSExpiration, ms since 1970; 0 for never. */
    public long expirationMillis() {
        return MessageLayout.expirationMillis(buffer, at);
    }

    /** The JMSDeliveryTime, ms since 1970; 0 for at once. */
    public long deliveryTimeMillis() {
        return MessageLayout.deliveryTimeMillis(buffer, at);
    }

    public long producerId() {
        return MessageLayout.producerId(buffer, at);
    }

    /** The number that the producer gave to the message. */
    public long sequence() {
        return MessageLayout.sequence(buffer, at);
    }

    /** The {@link MessageLayout#tagHash(String)} of the message's tag; 0 without a tag. */
    public int tagHash() {
        return MessageLayout.tagHash(buffer, at);
    }

    @Override
    public String toString() {
        return MessageLayout.messageId(producerId(), sequence()) + " of " + size + " bytes";
    }
}
