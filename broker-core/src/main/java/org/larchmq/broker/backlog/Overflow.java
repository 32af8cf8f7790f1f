package org.larchmq.broker.backlog;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.state.Subscription;

/**
 * A subscription that drops its oldest messages if it gets another one.
 *
 * @param limit the name and value of the setting that it has reached
 */
@NullMarked
public record Overflow(Subscription subscription, String limit) {
    /** Explains why the message is not stored. */
    public String refusal() {
        return Backlogs.describe(subscription) + " is at " + limit + " and " + ImportedMessage.Result.WOULD_DROP
                + "; raise the limit with `larchmq destination set`, or let its consumers catch up";
    }

    /** Explains the consequence of storing the message. */
    public String warning() {
        return Backlogs.describe(subscription) + " drops its oldest messages beyond " + limit
                + "; raise the limit with `larchmq destination set` to keep them";
    }
}
