package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import jakarta.jms.TransactionRolledBackException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.send.Batch;
import org.larchmq.jms.internal.send.BatchMessage;
import org.larchmq.jms.internal.send.MessageSender;
import org.larchmq.jms.internal.send.TransactedSends;

/**
 * Sends several messages at once, all or none of them: as part of the session's transaction, or else as a transaction of
 * their own. There is one per session and shard. Belongs to the session's thread.
 */
public final class BatchSender {
    /** How often a batch is begun, when its connection is lost and restored each time before the broker has all of it. */
    private static final int MOST_ATTEMPTS = 5;

    private final MessageSender sender;
    private final TransactedSends session;
    private final Supplier<Transaction> transactions;
    private final int timeoutMillis;
    private Transaction own;

    /** @param transactions makes the transaction for batches that are part of no other */
    public BatchSender(
            MessageSender sender, TransactedSends session, Supplier<Transaction> transactions, int timeoutMillis) {
        this.sender = sender;
        this.session = session;
        this.transactions = transactions;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Returns when the broker has confirmed all messages, or, in a transaction, when they are part of it.
     *
     * @param shards for each message, the sender of its shard
     * @throws JMSException that names the message at fault, if it is one; then none is sent
     */
    public static void send(List<BatchMessage> messages, List<BatchSender> shards) throws JMSException {
        Map<BatchSender, Batch> batches = new LinkedHashMap<>();
        for (BatchSender shard : shards) batches.computeIfAbsent(shard, absent -> new Batch());
        boolean inTransaction = false;
        for (BatchSender shard : batches.keySet()) inTransaction |= shard.session.takesSends();
        for (int i = 0; i < messages.size(); i++) {
            try {
                shards.get(i).sender.encode(messages.get(i), batches.get(shards.get(i)));
            } catch (JMSException e) {
                throw JmsErrors.atIndex(i, e);
            }
        }
        if (!inTransaction) commit(batches);
        else
            for (Map.Entry<BatchSender, Batch> each : batches.entrySet())
                each.getKey().addToSession(each.getValue());
    }

    private void addToSession(Batch batch) throws JMSException {
        sender.exclusively(() -> {
            batch.addTo(session);
            return null;
        });
    }

    private Transaction own() {
        if (own == null) own = transactions.get();
        return own;
    }

    private static void commit(Map<BatchSender, Batch> batches) throws JMSException {
        List<Transaction> all = batches.keySet().stream().map(BatchSender::own).toList();
        for (int attempt = 1; ; attempt++) {
            try {
                for (Map.Entry<BatchSender, Batch> each : batches.entrySet())
                    each.getValue().addTo(each.getKey().own);
                LocalCommit.commit(all);
                return;
            } catch (TransactionRolledBackException e) { // nothing is stored, and nothing will be
                batches.keySet().forEach(shard -> shard.rollback(e));
                if (attempt == MOST_ATTEMPTS) throw lostTooOften(e);
            } catch (JMSException | RuntimeException e) {
                batches.keySet().forEach(shard -> shard.rollback(e));
                throw e;
            }
        }
    }

    private static JMSException lostTooOften(TransactionRolledBackException last) {
        return JmsErrors.failed(
                ClientError.CONNECTION_LOST,
                "the batch is not sent: in " + MOST_ATTEMPTS
                        + " attempts, the broker did not get all of it; send it again. The last attempt failed with: "
                        + last.getMessage(),
                last);
    }

    private void rollback(Exception because) {
        try {
            own.rollback(timeoutMillis);
        } catch (JMSException e) {
            because.addSuppressed(e);
        }
    }
}
