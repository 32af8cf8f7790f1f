package org.larchmq.broker.session;

import java.util.Objects;
import java.util.Optional;

/**
 * Which messages of a queue an administrator means. Empty texts let all through.
 *
 * @param selector as a consumer has it; knows what the sender has set
 * @param origin   queue or topic that a message was taken out of, such as {@code queue://orders}
 * @param about    text in the reason or the cause of a dead letter
 * @param cause    the whole cause of a dead letter, or its whole reason if it has no cause
 * @param time     when a message was first stored, or its delivery time if that is later
 * @param reason   the whole reason of a dead letter
 * @param exception the {@link RootCause#exception} of a dead letter
 * @param originSubscription if present, the name of the subscription that failed; an empty text selects those without a name
 * @param originClient if present, the client ID of that subscription, which must be durable and still exist; may be empty
 * @param orphaned whether that subscription must be deleted, not durable, or on another broker
 */
public record MessageFilter(
        String selector,
        String origin,
        String about,
        String cause,
        TimeRange time,
        String reason,
        String exception,
        Optional<String> originSubscription,
        Optional<String> originClient,
        boolean orphaned) {
    public static final MessageFilter ALL = new MessageFilter("", "", "", "");

    public MessageFilter {
        Objects.requireNonNull(selector, "selector");
        Objects.requireNonNull(origin, "origin");
        Objects.requireNonNull(about, "about");
        Objects.requireNonNull(cause, "cause");
    }

    /** A filter for any subscription of the origin. */
    public MessageFilter(
            String selector,
            String origin,
            String about,
            String cause,
            TimeRange time,
            String reason,
            String exception) {
        this(selector, origin, about, cause, time, reason, exception, Optional.empty(), Optional.empty(), false);
    }

    /** A filter for any reason and exception. */
    public MessageFilter(String selector, String origin, String about, String cause, TimeRange time) {
        this(selector, origin, about, cause, time, "", "");
    }

    /** A filter for messages of any time. */
    public MessageFilter(String selector, String origin, String about, String cause) {
        this(selector, origin, about, cause, TimeRange.ALL);
    }

    /** Whether it asks for what only a message's trail says. */
    public boolean asksForTrail() {
        return !origin.isEmpty()
                || !about.isEmpty()
                || !cause.isEmpty()
                || !reason.isEmpty()
                || !exception.isEmpty()
                || asksForSubscription();
    }

    /** Whether it selects dead letters by the subscription that failed. */
    public boolean asksForSubscription() {
        return originSubscription.isPresent() || originClient.isPresent() || orphaned;
    }
}
