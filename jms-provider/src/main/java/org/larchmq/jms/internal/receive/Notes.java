package org.larchmq.jms.internal.receive;

import java.util.HashMap;
import java.util.Map;
import org.larchmq.jms.internal.error.ApplicationFailures;
import org.larchmq.jms.internal.message.ReturnNotes.Note;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.Trail;
import org.larchmq.wire.FrameType;

/**
 * What an application has said about messages of one consumer for the case that they are given back, and with what its
 * listener has failed. Goes to the broker before they do. Guarded by the inbox's lock.
 */
final class Notes {
    private static final int LEAST_KEPT = 64;

    private final AckRanges delivered;
    private final Map<Long, Note> bySequence = new HashMap<>(0);
    private int mostKept = LEAST_KEPT;

    /** @param delivered what the application holds of the consumer's messages */
    Notes(AckRanges delivered) {
        this.delivered = delivered;
    }

    void put(long sequence, Note note) {
        bySequence.put(sequence, note);
        if (bySequence.size() <= mostKept) return;
        bySequence.keySet().removeIf(each -> each != sequence && !delivered.contains(each));
        mostKept = Math.max(LEAST_KEPT, 2 * bySequence.size());
    }

    /** A listener has thrown. The cause that the application has named itself counts for more. */
    void failed(long sequence, Throwable thrown) {
        Note said = bySequence.getOrDefault(sequence, Note.NOTHING);
        if (!said.cause().isEmpty()) return;
        put(sequence, said.withCause(ApplicationFailures.describeWithRootCause(thrown)));
    }

    /** Writes all of them, and forgets them. The broker passes over messages that were acknowledged meanwhile. */
    void encode(int consumerId, ByteWriter out) {
        if (bySequence.isEmpty()) return;
        bySequence.forEach((sequence, note) -> encode(FrameType.RETURN_SAYING, consumerId, sequence, note, out));
        clear();
    }

    /** Writes those that make a held message a dead letter. The broker passes over them if they are written again. */
    void encodeDeadLetters(int consumerId, ByteWriter out) {
        bySequence.forEach((sequence, note) -> {
            if (!note.deadLetterReason().isEmpty() && delivered.contains(sequence))
                encode(FrameType.RETURN_SAYING, consumerId, sequence, note, out);
        });
    }

    /** Writes those of the held messages for the XA branch that takes them over. They stay, because the branch may refuse. */
    void encodeForBranch(int consumerId, ByteWriter out) {
        bySequence.forEach((sequence, note) -> {
            if (delivered.contains(sequence)) encode(FrameType.BRANCH_NOTE, consumerId, sequence, note, out);
        });
    }

    static void encode(FrameType type, int consumerId, long sequence, Note note, ByteWriter out) {
        int mark = type.begin(out);
        out.putInt(consumerId).putLong(sequence).putLong(note.retryAfterMillis());
        out.putShortString(Trail.cut(note.deadLetterReason(), Trail.REASON_CHARS));
        out.putShortString(Trail.cut(note.cause(), Trail.CAUSE_CHARS));
        if (type == FrameType.BRANCH_NOTE) out.putByte(note.unlessExcused() ? 1 : 0);
        FrameType.end(out, mark);
    }

    /** Whether the application has asked for a delay or a dead letter. */
    boolean overridesRedelivery(long sequence) {
        return bySequence.getOrDefault(sequence, Note.NOTHING).overridesRedelivery();
    }

    /** Like {@link #overridesRedelivery}, for any of the held messages. */
    boolean overridesAnyHeld() {
        return !bySequence.isEmpty()
                && bySequence.keySet().stream().anyMatch(each -> delivered.contains(each) && overridesRedelivery(each));
    }

    /** Forgets the note about a message, and returns its cause; empty for none. */
    String takeCause(long sequence) {
        Note note = bySequence.remove(sequence);
        return note == null ? "" : Trail.cut(note.cause(), Trail.CAUSE_CHARS);
    }

    boolean isEmpty() {
        return bySequence.isEmpty();
    }

    void clear() {
        bySequence.clear();
        mostKept = LEAST_KEPT;
    }
}
