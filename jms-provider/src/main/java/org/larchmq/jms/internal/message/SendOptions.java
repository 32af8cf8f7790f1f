package org.larchmq.jms.internal.message;

import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.message.ExtensionRules;

/**
 * How a producer sends a message.
 *
 * @param deliveryMode one of {@link DeliveryMode}
 * @param priority     from 0 to 9
 * @param ttlMillis    time to live; 0 for no expiry
 * @param delayMillis  delivery delay; 0 for none
 * @param messageId    whether the message gets a message id
 * @param timestamp    whether the message gets a timestamp
 */
public record SendOptions(
        int deliveryMode, int priority, long ttlMillis, long delayMillis, boolean messageId, boolean timestamp) {

    /** What a new producer has. */
    public static final SendOptions DEFAULTS =
            new SendOptions(Message.DEFAULT_DELIVERY_MODE, Message.DEFAULT_PRIORITY, 0, 0, true, true);

    public static void checkDeliveryMode(int mode) throws JMSException {
        if (mode != DeliveryMode.PERSISTENT && mode != DeliveryMode.NON_PERSISTENT) {
            throw JmsErrors.illegalArgument(
                    "invalid delivery mode " + mode + "; use PERSISTENT (2) or NON_PERSISTENT (1)");
        }
    }

    public static void checkPriority(int priority) throws JMSException {
        if (priority < 0 || priority > 9) {
            throw JmsErrors.illegalArgument("priority must be from 0 to 9, is " + priority);
        }
    }

    public static void checkNotNegative(String what, long millis) throws JMSException {
        if (millis < 0) throw JmsErrors.illegalArgument(what + " must not be negative, is " + millis + " ms");
    }

    /**
     * These options with a delay that lasts at least until an instant. One that has passed is a delay, too, of a millisecond: the
     * broker remembers what became of messages with a delivery time only, and somebody may ask to cancel this one.
     *
     * @param instantMillis since 1970; 0 for none
     */
    public SendOptions notBefore(long instantMillis, long nowMillis) {
        if (instantMillis == 0) return this;
        long untilThen = Math.max(1, instantMillis - nowMillis);
        if (untilThen <= delayMillis) return this;
        return new SendOptions(deliveryMode, priority, ttlMillis, untilThen, messageId, timestamp);
    }

    /** These options with at least the given delay, which does not count against the time to live. */
    public SendOptions postponedBy(long millis) {
        if (millis == 0) return this;
        return new SendOptions(
                deliveryMode,
                priority,
                ExtensionRules.postponed(ttlMillis, millis),
                Math.max(delayMillis, millis),
                messageId,
                timestamp);
    }

    /** These options with other values for one send. @throws JMSException when a value is not allowed */
    public SendOptions with(int mode, int changedPriority, long ttl) throws JMSException {
        checkDeliveryMode(mode);
        checkPriority(changedPriority);
        checkNotNegative("the time to live", ttl);
        return new SendOptions(mode, changedPriority, ttl, delayMillis, messageId, timestamp);
    }
}
