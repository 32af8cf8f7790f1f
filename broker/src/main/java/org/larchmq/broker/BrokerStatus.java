package org.larchmq.broker;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.broker.session.Budget;
import org.larchmq.broker.session.Views.Backlog;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Shard;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.protocol.edge.Endpoint;

/**
 * What a broker is doing, at one moment.
 *
 * @param outputBytes       bytes that wait until clients read them
 * @param unsettledMessages messages that some subscription has not settled, all destinations together
 * @param deadLetters       of these, messages in queues for what was given up or has expired
 * @param heldOrBlockedKeys values of JMSXGroupID that are held or blocked, all queues and subscriptions together
 * @param keyWarning        names a destination in which no more messages can wait for their keys; empty for none
 * @param acceptsMessages   false while the disk is at its high-water mark
 * @param damageCheck       how far the search for damage in the store has come, and what it found
 * @param budgets           what is bounded, and how much of it is used
 */
public record BrokerStatus(
        String version,
        String brokerId,
        long uptimeMillis,
        int port,
        long outputBytes,
        int queues,
        int topics,
        long unsettledMessages,
        long deadLetters,
        long heldOrBlockedKeys,
        String keyWarning,
        long logStartOffset,
        long logEndOffset,
        long logFlushedOffset,
        BrokerSettings.Flush flush,
        boolean acceptsMessages,
        String damageCheck,
        List<Budget> budgets) {
    public BrokerStatus {
        budgets = List.copyOf(budgets);
    }

    /** Which program this is, and which of its processes. */
    record Name(String version, String brokerId) {}

    /** On the shard's loop. */
    static BrokerStatus of(
            Name name,
            long uptimeMillis,
            BrokerSettings settings,
            Endpoint endpoint,
            ShardRuntime runtime,
            Backlog backlog) {
        Shard shard = runtime.shard();
        List<Budget> budgets = new ArrayList<>(endpoint.budgets());
        budgets.addAll(shard.budgets());
        return new BrokerStatus(
                name.version(),
                name.brokerId(),
                uptimeMillis,
                endpoint.port(),
                endpoint.outputBytes(),
                backlog.queues(),
                backlog.topics(),
                backlog.unsettled(),
                backlog.deadLetters(),
                backlog.heldOrBlockedKeys(),
                backlog.keyWarning(),
                shard.log().startOffset(),
                shard.log().endOffset(),
                shard.log().flushedOffset(),
                settings.store().flush(),
                shard.log().acceptsMessages(),
                runtime.scrub().toText(),
                budgets);
    }
}
