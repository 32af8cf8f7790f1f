package org.larchmq.broker.topology;

import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.SubscriptionTerms;
import org.larchmq.message.Trail;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the messages that are deleted together with their subscription or temporary queue, and words the causes. Each shard reports
 * its own part. Confined to the shard's event loop.
 */
@NullMarked
public final class BacklogDeletion {
    public static final String BY_OPERATOR = "an operator has deleted the subscription";

    private static final Logger LOG = LoggerFactory.getLogger(BacklogDeletion.class);
    private static final int MAX_QUOTED_CHARS = 200;

    private BacklogDeletion() {}

    /** Runs a deletion, and logs the backlog unless that was empty or the deletion throws. Only a durable backlog is worth a warning. */
    static void run(Subscription subscription, String cause, Runnable deletion) {
        long messages = subscription.unsettled();
        deletion.run();
        if (messages == 0) return;
        var destination = subscription.destination();
        if (!destination.isTopic()) LOG.info("LMQ282 Deleted {} of {}: {}", count(messages), destination, cause);
        else if (subscription.isDurable())
            LOG.warn(
                    "LMQ282 Deleted {} of the durable {} on {}: {}",
                    count(messages),
                    SubscriptionName.of(subscription),
                    destination,
                    cause);
        else
            LOG.debug("LMQ282 Deleted {} of a non-durable subscription on {}: {}", count(messages), destination, cause);
    }

    /** Also logs the scheduled messages that a durable subscription misses, except for one that ends with a protocol's session. */
    static void runDurable(ShardState state, Subscription subscription, String cause, Runnable deletion) {
        long scheduled = subscription.terms().isManaged() ? 0 : state.scheduledFor(subscription.destination());
        run(subscription, cause, deletion);
        if (scheduled == 0) return;
        LOG.warn(
                "LMQ282 Deleted the durable {}, which therefore misses what is scheduled on {} ({}): {}",
                SubscriptionName.of(subscription),
                subscription.destination(),
                count(scheduled),
                cause);
    }

    /** A group keeps its backlog, but drops the messages that its new filter rejects as it reads them, so their number is not known yet. */
    public static void filterChanged(Subscription group, String previous, String current) {
        long messages = group.unsettled();
        if (messages == 0 || current.isEmpty()) return;
        LOG.warn(
                "LMQ283 The consumer group '{}' has changed its {}, and skips whatever does not match in its backlog of {}",
                group.terms().name(),
                change("filter", previous, current),
                count(messages));
    }

    /** The cause of a deletion by any protocol's session. An internal session's description includes its purpose. */
    public static String unsubscribedBy(Client client) {
        return "it was unsubscribed by " + client;
    }

    /** The cause of a deletion by a subscriber that uses the same name with other terms (specification 8.3.3). */
    public static String replaced(String oldTopic, SubscriptionTerms old, String newTopic, SubscriptionTerms wanted) {
        var changes = new StringJoiner(" and its ", "it was replaced, because a subscriber has changed its ", "");
        if (!oldTopic.equals(newTopic)) changes.add(change("topic", oldTopic, newTopic));
        if (!Selector.isSame(old.selector(), wanted.selector()))
            changes.add(change("selector", old.selector(), wanted.selector()));
        if (old.noLocal() != wanted.noLocal()) changes.add("noLocal to " + wanted.noLocal());
        return changes.setEmptyValue("it was replaced").toString();
    }

    static String change(String what, String from, String to) {
        return what + " from \"" + Trail.cut(from, MAX_QUOTED_CHARS) + "\" to \"" + Trail.cut(to, MAX_QUOTED_CHARS)
                + "\"";
    }

    private static String count(long messages) {
        return messages == 1 ? "1 message" : messages + " messages";
    }
}
