package org.larchmq.broker.send;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.RunTimeSettings;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.VolatileBacklog;
import org.larchmq.message.MessageRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the destination setting {@code persistence}, and warns where non-persistent messages accumulate. It changes the message's
 * own flag, so storage, replication, retention and receivers treat the message like any persistent one. Shard thread only.
 */
@NullMarked
final class PersistenceRule {
    private static final Logger LOG = LoggerFactory.getLogger(PersistenceRule.class);

    /** The backlog is measured once in so many non-persistent messages, or in as many as there are subscriptions to visit. */
    private static final int MESSAGES_PER_CHECK = 64;

    private static final int NOTABLE_BACKLOG = 50;

    private final DestinationPolicy policy;
    private final RunTimeSettings settings;
    private long settingsSeen = -1;
    private boolean isSetAnywhere;

    PersistenceRule(DestinationPolicy policy, RunTimeSettings settings) {
        this.policy = policy;
        this.settings = settings;
    }

    /** Marks the message as persistent if its destination demands that. A temporary destination never outlives a crash. */
    void apply(Destination destination, MessageRef message) {
        if (message.isPersistent() || !isSetAnywhere() || destination.kind().isTemporary()) return;
        if (policy.of(destination, DestinationSettings.PERSISTENCE) != DestinationSettings.Persistence.ALWAYS) return;
        message.makePersistent();
    }

    private boolean isSetAnywhere() {
        if (settingsSeen != settings.changes()) {
            settingsSeen = settings.changes();
            isSetAnywhere =
                    policy.isSet(DestinationSettings.PERSISTENCE) || policy.isSet(DestinationSettings.LAST_VALUE_KEY);
        }
        return isSetAnywhere;
    }

    /**
     * Counts a non-persistent message for a destination or matching pattern. Warns once if a crash would lose a backlog there,
     * unless the operator has chosen {@code as-sent} explicitly.
     *
     * @param isVolatileSchedule whether the message is scheduled and would not survive a crash; only then do scheduled ones count
     */
    void countNonPersistent(Destination holder, Destination sentTo, boolean isVolatileSchedule) {
        int period = Math.max(MESSAGES_PER_CHECK, holder.subscriptions().size());
        if (holder.countNonPersistent() % period != 0 || sentTo.isReportedAsVolatile()) return;
        if (holder.kind().isTemporary()) return;
        long scheduled = isVolatileSchedule ? holder.delayedMessages() : 0;
        long backlog = 0;
        for (Subscription subscription : holder.subscriptions()) {
            if (subscription.isDurable() && subscription.unsettled() + scheduled >= NOTABLE_BACKLOG)
                backlog = Math.max(backlog, VolatileBacklog.atLeast(subscription) + scheduled);
        }
        if (backlog < NOTABLE_BACKLOG) return;
        sentTo.reportedAsVolatile();
        if (!policy.isDefault(sentTo, DestinationSettings.PERSISTENCE)) return;
        String address = Views.address(sentTo.isTopic(), sentTo.name());
        LOG.warn(
                "LMQ222 Non-persistent messages accumulate in {} (backlog {}), and a broker crash would lose them."
                        + " Most AMQP clients send them by default. Remedy: send durable messages, or run `larchmq"
                        + " destination set '{}' persistence always`; the value as-sent accepts the risk",
                address,
                backlog,
                address);
    }
}
