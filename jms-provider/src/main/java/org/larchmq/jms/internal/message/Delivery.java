package org.larchmq.jms.internal.message;

import org.larchmq.message.DeliveryDetails;
import org.larchmq.message.DeliveryProperties;
import org.larchmq.message.Trail;

/**
 * What the broker says about a delivery. The properties that tell it to the application are no part of the message: it
 * does not have them any more when it is sent again.
 *
 * @param count JMSXDeliveryCount, 1 for the first attempt
 * @param trail how the message came to its queue; null when it was sent there
 * @param details null unless the consumer has asked for them
 */
public record Delivery(boolean redelivered, int count, Trail trail, DeliveryDetails details) {
    /** Where the message was before, for example {@code queue://orders}. */
    public static final String ORIGIN_PROPERTY = DeliveryProperties.ORIGIN;

    public static final String REASON_PROPERTY = DeliveryProperties.REASON;
    public static final String CAUSE_PROPERTY = DeliveryProperties.CAUSE;
    public static final String ATTEMPTS_PROPERTY = DeliveryProperties.ATTEMPTS;
    /** When it was given up, ms since 1970. */
    public static final String AT_PROPERTY = DeliveryProperties.AT;

    public static final String SUBSCRIPTION_PROPERTY = DeliveryProperties.SUBSCRIPTION;
    public static final String CONSUMER_PROPERTY = DeliveryProperties.CONSUMER;
    /** How often an administrator has brought the message back from a dead-letter queue. */
    public static final String REDRIVEN_PROPERTY = DeliveryProperties.REDRIVEN;

    private static final Delivery FIRST = new Delivery(false, 1, null);

    /** Makes a delivery without details. */
    public Delivery(boolean redelivered, int count, Trail trail) {
        this(redelivered, count, trail, null);
    }

    /** Returns the same object for all ordinary first attempts. */
    public static Delivery of(boolean redelivered, int count, Trail trail, DeliveryDetails details) {
        boolean isFirst = !redelivered && count == 1 && trail == null && details == null;
        return isFirst ? FIRST : new Delivery(redelivered, count, trail, details);
    }

    /** Whether the message was given up before. */
    boolean isDeadLetter() {
        return trail != null && trail.isDeadLetter();
    }

    /** Sets the properties that the provider sets on delivery. */
    void describe(MessageProperties properties) {
        if (count > 0) properties.setByProvider(LarchMessage.DELIVERY_COUNT, count);
        DeliveryProperties.of(trail, details).forEach(properties::setByProvider);
    }

    /** Whether a property is one that {@link #describe} sets for some delivery. */
    static boolean describes(String property) {
        return property.equals(LarchMessage.DELIVERY_COUNT) || DeliveryProperties.NAMES.contains(property);
    }
}
