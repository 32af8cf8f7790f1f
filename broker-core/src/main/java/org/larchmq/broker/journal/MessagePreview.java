package org.larchmq.broker.journal;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

/** Copies the head of a stored message and the first bytes of its body, for display. */
@NullMarked
public final class MessagePreview {
    private MessagePreview() {}

    /** The size of the whole body, also of a large message. */
    public static int bodyBytes(MessageRef message) {
        if (message.isLarge()) return LargeBody.bodyBytes(message.buffer(), message.at());
        return message.size() - headBytes(message);
    }

    /** Of a large message only the head is copied. */
    public static ByteBuffer copy(MessageRef message, int maxBodyBytes) {
        int copiedBodyBytes = message.isLarge() ? 0 : Math.min(bodyBytes(message), maxBodyBytes);
        byte[] encoded = new byte[headBytes(message) + copiedBodyBytes];
        message.buffer().get(message.at(), encoded);
        return ByteBuffer.wrap(encoded);
    }

    private static int headBytes(MessageRef message) {
        return MessageLayout.bodyAt(message.buffer(), message.at()) - message.at();
    }
}
