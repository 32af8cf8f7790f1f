package org.larchmq.jms.extension;

import java.time.Duration;
import java.util.Objects;
import org.larchmq.jms.internal.error.ApplicationFailures;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.jms.internal.message.LarchMessage;
import org.larchmq.jms.internal.message.ReturnNotes;

/**
 * Says what happens to a received message if it is given back: by a rollback, by recover, by closing its session, or because
 * its listener throws. Has no effect on a message that is acknowledged or committed. See {@link LarchMessages#onReturn}.
 *
 * <p>Each call adds to what was said about this delivery before, also through another {@code OnReturn}. Of {@link
 * #retryAfter} and {@link #deadLetter} the later one counts. Use it in the thread that has the message.
 *
 * <p>Under XA, a call can be made until the branch completes. Once the branch has been ended or suspended, the call waits for the
 * broker, and throws {@link jakarta.jms.JMSRuntimeException} if it gets no answer.
 */
public final class OnReturn {
    private static final Duration LONGEST = Duration.ofDays(30);

    private final LarchMessage message;

    OnReturn(LarchMessage message) {
        this.message = message;
    }

    /**
     * Has the message wait before it is delivered again, in place of the delay that is set for its queue or topic.
     *
     * @param delay from 0 to 30 days
     */
    public OnReturn retryAfter(Duration delay) {
        if (delay.isNegative() || delay.compareTo(LONGEST) > 0) {
            throw Unchecked.of(JmsErrors.illegalArgument("a redelivery delay must be from 0 to 30 days, not " + delay));
        }
        return say(new ReturnNotes.Note(delay.toMillis(), "", false, said().cause()));
    }

    /**
     * Has the message go to the dead-letter queue at once, whatever attempts are left.
     *
     * @param reason a few words, at most 200 characters: JMS_LARCH_DEAD_LETTER_REASON of the dead letter
     */
    public OnReturn deadLetter(String reason) {
        return deadLetter(reason, false);
    }

    /**
     * Like {@link #deadLetter}, except after {@link LarchMessages#pauseConsumers} with this message, or if an XA branch fails
     * because the broker refuses a send. Neither uses up an attempt. For frameworks that limit deliveries before they call the application.
     */
    public OnReturn deadLetterUnlessExcused(String reason) {
        return deadLetter(reason, true);
    }

    private OnReturn deadLetter(String reason, boolean unlessExcused) {
        if (reason.isBlank()) {
            throw Unchecked.of(
                    JmsErrors.illegalArgument("dead-lettering a message requires a reason; give a short description"));
        }
        return say(new ReturnNotes.Note(said().retryAfterMillis(), reason, unlessExcused, said().cause()));
    }

    /** Says what has failed: JMS_LARCH_DEAD_LETTER_CAUSE, if the message is given up. */
    public OnReturn cause(Throwable thrown) {
        Objects.requireNonNull(thrown, "thrown");
        return say(said().withCause(ApplicationFailures.describeWithRootCause(thrown)));
    }

    /** Like {@link #cause}, but keeps a cause that is already set. For frameworks that catch a listener's exception. */
    public OnReturn causeIfAbsent(Throwable thrown) {
        return said().cause().isEmpty() ? cause(thrown) : this;
    }

    private ReturnNotes.Note said() {
        return message.returnNote();
    }

    private OnReturn say(ReturnNotes.Note changed) {
        Unchecked.run(() -> message.noteForReturn(changed));
        return this;
    }
}
