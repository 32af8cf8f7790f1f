package org.larchmq.jms.internal.message;

import jakarta.jms.JMSException;

/** Takes what an application says about messages that it has received, for the case that they are given back. */
public interface ReturnNotes {
    /** In place of a wait: the one that is set for the destination. */
    long AS_SET = -1;

    /**
     * What is to happen then.
     *
     * @param retryAfterMillis how long the message waits before it is delivered again
     * @param deadLetterReason why it is to be given up at once; empty when it is not
     * @param cause            what has failed; empty for nothing
     * @param unlessExcused whether the dead letter is wanted only if the failure uses up an attempt
     */
    record Note(long retryAfterMillis, String deadLetterReason, boolean unlessExcused, String cause) {
        public static final Note NOTHING = new Note(AS_SET, "", false, "");

        public Note withCause(String other) {
            return new Note(retryAfterMillis, deadLetterReason, unlessExcused, other);
        }

        /** Whether it asks for a delay or a dead letter. */
        public boolean overridesRedelivery() {
            return retryAfterMillis != AS_SET || !deadLetterReason.isEmpty();
        }
    }

    /**
     * Remembers a note until the message is settled; an earlier one about it is forgotten.
     *
     * @param afterLosses connections that were lost before the message was handed over: after another one it has gone back
     * @param afterReclaims how often its consumer had reclaimed messages by then: a reclaimed one keeps its sequence
     * @param sequence    of its delivery
     * @throws JMSException if an XA branch may hold the message, and the broker does not confirm the note
     */
    void note(int afterLosses, int afterReclaims, long sequence, Note note) throws JMSException;

    /** Whether the delivery was lost with its connection, or has run into the consumer timeout. See {@link #note}. */
    boolean isRevoked(int afterLosses, long sequence);

    /**
     * Pauses the consumer's queue or subscription on all shards. What it has received until now uses up no attempt if it fails.
     *
     * @param sequence of the delivery that the application has named
     * @throws JMSException if the pause could not take effect
     */
    void pauseConsumers(long sequence, long millis) throws JMSException;
}
