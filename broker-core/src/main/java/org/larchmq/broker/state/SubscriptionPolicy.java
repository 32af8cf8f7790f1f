package org.larchmq.broker.state;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A rule in which a subscription differs from one of Jakarta Messaging. Policies are not stored: they follow from a reserved name,
 * or from the client of an unnamed subscription.
 */
@NullMarked
public enum SubscriptionPolicy {
    /** It has a message limit of its own. Unless that is off, it drops its oldest messages at any limit and never stops senders. */
    BOUNDED,

    /** A delivered message stays in flight while the consumer is away, so no limit drops it. */
    KEEPS_IN_FLIGHT,

    /** A lost connection is no failed attempt: the messages return without a delay, in their original order. */
    DISCONNECT_COUNTS_NO_ATTEMPT,

    /** Its consumer is routinely away, so its bounded backlog is not reported as lag meanwhile. */
    EXPECTS_ABSENCE,

    /** See {@link Subscription#ordersAcrossDeliveryModes}. */
    ORDERS_ACROSS_DELIVERY_MODES,

    /** Listings show its client ID even if it has no name. */
    LISTED_BY_CLIENT_ID;

    static final Set<SubscriptionPolicy> STANDARD =
            Collections.unmodifiableSet(EnumSet.noneOf(SubscriptionPolicy.class));

    /** The policies of a subscription that a protocol manages as part of a client's session. */
    public static final Set<SubscriptionPolicy> MANAGED = Collections.unmodifiableSet(EnumSet.of(
            BOUNDED,
            KEEPS_IN_FLIGHT,
            DISCONNECT_COUNTS_NO_ATTEMPT,
            EXPECTS_ABSENCE,
            ORDERS_ACROSS_DELIVERY_MODES,
            LISTED_BY_CLIENT_ID));
}
