package org.larchmq.broker.session;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.MessageRef;
import org.larchmq.message.SenderStamp;
import org.larchmq.message.Trail;
import org.larchmq.routing.GroupTopicNames;

/**
 * A message that an operator imports.
 *
 * @param subscriptions  the only durable subscriptions of the topic that receive it; empty for all
 * @param consumed       whether it is pending nowhere, and is only for the destination's retention
 * @param retained       whether the destination's retention keeps it, if there is one
 * @param trail          its history as a dead letter or moved message
 * @param deadLetteredBy the durable subscription to which it is redriven
 * @param isNew          whether it is admitted like a sent message; otherwise it is a copy, which stays unchanged
 * @param storedAtMillis when a broker first stored it; 0 for now
 * @param retainedSinceMillis the start of the retained range that it was exported from; 0 if unknown
 * @param isPublished    for a dead letter: whether its group's dead-letter topic is imported too, and has had it
 */
@NullMarked
public record ImportedMessage(
        boolean isTopic,
        String name,
        List<SubscriptionRef> subscriptions,
        boolean consumed,
        boolean retained,
        @Nullable Trail trail,
        @Nullable SubscriptionRef deadLetteredBy,
        boolean isNew,
        long storedAtMillis,
        long retainedSinceMillis,
        MessageRef content,
        boolean isPublished) {
    /** A message for a queue, or for all subscriptions of a topic. */
    public ImportedMessage(boolean isTopic, String name, MessageRef content) {
        this(isTopic, name, List.of(), false, true, null, null, false, 0, 0, content, false);
    }

    /** Stamps a new message as {@link SenderStamp#apply} does. A copy keeps its original sender. */
    public ImportedMessage sentBy(@Nullable String sender) {
        if (!isNew) return this;
        return new ImportedMessage(
                isTopic,
                name,
                subscriptions,
                consumed,
                retained,
                trail,
                deadLetteredBy,
                true,
                storedAtMillis,
                retainedSinceMillis,
                new SenderStamp().apply(content, sender),
                isPublished);
    }

    /** Whether it returns to particular subscriptions or to retention, instead of being published. */
    public boolean namesHolders() {
        return consumed || !subscriptions.isEmpty();
    }

    /**
     * Whether a full subscription may drop its oldest messages for this one, as it does for a send. That is not so for the backlogs
     * and delayed messages that an export has, which would displace each other.
     */
    public boolean mayDisplace() {
        return !namesHolders() && (isNew || content.deliveryTimeMillis() == 0);
    }

    /**
     * Whether a delivery time in the future delays it. The schedule delivers to a whole destination, and a dead letter or redriven
     * message was available before that time where it was exported, unless it is a retry.
     */
    public boolean canBeDelayed() {
        if (namesHolders()) return false;
        return trail == null || !trail.outlivesExpiration() || (isTopic && GroupTopicNames.isRetry(name));
    }

    /**
     * @param clientId   may be absent if the name is unique on the topic
     * @param isInFlight whether the message may have been sent to the subscription's client
     */
    public record SubscriptionRef(String name, Optional<String> clientId, boolean isInFlight) {
        public SubscriptionRef(String name, Optional<String> clientId) {
            this(name, clientId, false);
        }
    }

    /**
     * The outcome of a batch.
     *
     * @param imported        how many messages at its start were accepted
     * @param rejection       why the next one was not; empty if all were
     * @param maxMessageBytes the broker's limits.maxMessage
     * @param withoutReceiver accepted messages that no subscription selects and no retention keeps
     * @param withoutOrigin   accepted dead letters whose subscription is missing or ambiguous
     * @param duplicates      accepted messages that were dropped for their deduplication ID
     * @param overflow        names a subscription that drops its oldest messages for the accepted ones; empty if none does
     */
    public record Result(
            int imported,
            String rejection,
            int maxMessageBytes,
            int withoutReceiver,
            int withoutOrigin,
            int duplicates,
            String overflow) {
        /** Part of the rejection of a copy that does not fit into a subscription of its topic. */
        public static final String WOULD_DROP = "would drop its oldest messages";
    }
}
