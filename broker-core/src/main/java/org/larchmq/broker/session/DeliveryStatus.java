package org.larchmq.broker.session;

import org.jspecify.annotations.NullMarked;

/**
 * The state of one message in one subscription. A queue has one subscription, with an empty name.
 *
 * @param attempts failed deliveries so far; 0 once it is settled
 * @param holder client id and address of the consumer that has not acknowledged it; otherwise empty
 */
@NullMarked
public record DeliveryStatus(String name, String client, Progress state, int attempts, String holder) {
    /** {@code PARKED}: its attempts are used up, and it blocks its group until an administrator decides. */
    public enum Progress {
        READY,
        UNACKNOWLEDGED,
        RETRYING,
        PARKED,
        SETTLED
    }
}
