package org.larchmq.jms.internal.receive;

import org.larchmq.message.ByteWriter;
import org.larchmq.wire.FrameType;

/**
 * What a consumer has allowed the broker to send. Guarded by the inbox's lock.
 *
 * <pre>
 * | state     | set by                                             | left by                                        |
 * | granted   | start, or a listener: {@code prefetch} messages    | a lost connection                              |
 * | demanded  | a receiver that waits, with prefetch 0: 1 message  | the message, a drain, or a lost connection     |
 * | wanted    | as demanded, while the connection is stopped       | start                                          |
 * | recalled  | the broker, for consumers that wait elsewhere      | the next grant, when a message is wanted here  |
 * </pre>
 */
final class Credit {
    private final int prefetch;
    private final int prefetchBytes;
    private int consumedMessages;
    private long consumedBytes;
    private boolean granted;
    private boolean demanded;
    private boolean wanted;
    private boolean recalled;

    /** @param prefetch 0 when each message is asked for */
    Credit(int prefetch, int prefetchBytes) {
        this.prefetch = prefetch;
        this.prefetchBytes = prefetchBytes;
    }

    int prefetch() {
        return prefetch;
    }

    int prefetchBytes() {
        return prefetchBytes;
    }

    /** Counts a consumed message, whose credit goes back to the broker. */
    void consumed(int bytes) {
        consumedMessages++;
        consumedBytes += bytes;
    }

    /** Takes {@link #consumed} back for a message that will be handed over again. Its credit may have left already. */
    void notConsumed(int bytes) {
        consumedMessages--;
        consumedBytes -= bytes;
    }

    /**
     * Whether the broker should get credit now: half of what was granted is consumed, or nothing is left after a
     * recall.
     */
    boolean isDue(boolean nothingBuffered) {
        if (recalled) return nothingBuffered;
        if (!granted || consumedMessages <= 0) return false;
        return consumedMessages >= Math.max(1, prefetch / 2) || consumedBytes >= prefetchBytes / 2;
    }

    int dueMessages() {
        return recalled ? Math.max(1, prefetch) : consumedMessages;
    }

    int dueBytes() {
        return recalled ? prefetchBytes : (int) Math.max(0, Math.min(consumedBytes, Integer.MAX_VALUE));
    }

    /** Remembers that the credit which was due has gone to the broker. */
    void returned() {
        recalled = false;
        consumedMessages = 0;
        consumedBytes = 0;
    }

    void connectionLost() {
        returned();
        wanted |= demanded;
        demanded = false;
        granted = false;
    }

    boolean isGranted() {
        return granted;
    }

    void setGranted() {
        granted = true;
    }

    boolean isDemanded() {
        return demanded;
    }

    void setDemanded(boolean isSo) {
        demanded = isSo;
    }

    boolean isWanted() {
        return wanted;
    }

    void setWanted(boolean isSo) {
        wanted = isSo;
    }

    boolean isRecalled() {
        return recalled;
    }

    void setRecalled() {
        recalled = true;
    }

    /** Writes a CREDIT frame. */
    static void encode(int consumerId, int messages, int bytes, ByteWriter out) {
        int mark = FrameType.CREDIT.begin(out);
        out.putInt(consumerId).putInt(messages).putInt(bytes);
        FrameType.end(out, mark);
    }
}
