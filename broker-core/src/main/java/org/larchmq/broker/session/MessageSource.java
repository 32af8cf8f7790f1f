package org.larchmq.broker.session;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Names a set of stored messages: the backlog of a queue or durable subscription, or what a destination retains.
 *
 * @param subscription name of a durable subscription of the topic; empty for none
 * @param client the subscription's client id; may be absent if its name is unique on the topic
 */
@NullMarked
public record MessageSource(
        boolean isTopic, String name, String subscription, Optional<String> client, boolean retained) {
    public MessageSource {
        String address = Views.address(isTopic, name);
        if (!isTopic && !subscription.isEmpty()) {
            throw new IllegalArgumentException(
                    address + " is a queue and has no subscriptions; for a topic, write " + Views.address(true, name));
        }
        if (retained && !subscription.isEmpty()) {
            throw new IllegalArgumentException(
                    "retained messages belong to the topic, not to a subscription; give only one of the two");
        }
        if (client.isPresent() && subscription.isEmpty()) {
            throw new IllegalArgumentException("a client id only qualifies a subscription; name the subscription too");
        }
        if (isTopic && !retained && subscription.isEmpty()) {
            throw new IllegalArgumentException(
                    address
                            + " is a topic, whose messages belong to its subscriptions; name a durable subscription with the option 'subscription'");
        }
    }

    /** The pending messages of a queue. */
    public static MessageSource queue(String name) {
        return new MessageSource(false, name, "", Optional.empty(), false);
    }

    public static MessageSource subscription(String topic, String subscription) {
        return new MessageSource(true, topic, subscription, Optional.empty(), false);
    }

    public static MessageSource retained(boolean isTopic, String name) {
        return new MessageSource(isTopic, name, "", Optional.empty(), true);
    }

    public boolean isQueueBacklog() {
        return !isTopic && !retained;
    }

    public String address() {
        return Views.address(isTopic, name);
    }

    @Override
    public String toString() {
        if (retained) return "the retention of " + address();
        return isTopic ? "subscription '" + subscription + "' of " + address() : address();
    }
}
