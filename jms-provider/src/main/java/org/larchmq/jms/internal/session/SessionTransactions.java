package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.send.BatchMessage;

/** Commits and rolls back a session's local transaction, and sends its batches. Confined to the session's thread. */
@NullMarked
final class SessionTransactions {
    private final SessionCore session;

    SessionTransactions(SessionCore session) {
        this.session = session;
    }

    void commit() throws JMSException {
        List<SessionParts> used = session.shards().all();
        if (used.size() > 1) {
            rollback();
            throw JmsErrors.rolledBack("the session uses several shards");
        }
        for (SessionParts parts : used) parts.transaction().commitOrRollBack(session::rollback);
    }

    void rollback() throws JMSException {
        int timeoutMillis = session.connection().options().requestTimeoutMillis();
        session.shards().forEach(parts -> {
            parts.transaction().rollback(timeoutMillis);
            parts.redelivery().returnAll();
        });
    }

    void sendBatch(List<BatchMessage> messages) throws JMSException {
        if (messages.isEmpty()) return;
        List<RoutingSender.Routed> routed = session.sender().route(messages);
        RoutingSender.onlyShard(routed, "a batch")
                .batches()
                .send(routed.stream().map(RoutingSender.Routed::message).toList());
    }
}
