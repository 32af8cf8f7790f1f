package org.larchmq.protocol.amqp;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Role;
import org.jspecify.annotations.NullMarked;

/** Numbers the deliveries that a session sends, and finds the unsettled ones that a disposition names (specification 2.7.6). */
@NullMarked
final class SentDeliveries {
    private final Transactions transactions;
    /** The ids do not wrap; a frame carries their lower 32 bits. */
    private final NavigableMap<Long, Settlement> unsettled = new TreeMap<>();

    private long nextId;
    private long lastRevokedId = -1;

    SentDeliveries(Transactions transactions) {
        this.transactions = transactions;
    }

    static long onTheWire(long id) {
        return id & 0xFFFF_FFFFL;
    }

    long nextId() {
        return nextId++;
    }

    void add(long id, Settlement settlement) {
        unsettled.put(id, settlement);
    }

    void remove(long id) {
        unsettled.remove(id);
    }

    /** Notes that a message was requeued although the client has not settled it. */
    void revoked(long id) {
        lastRevokedId = Math.max(lastRevokedId, id);
    }

    void update(Disposition disposition) {
        if (disposition.getRole() == Role.SENDER) return; // the broker settles what it receives by itself
        int span = disposition.hasLast() ? (int) (disposition.getLast() - disposition.getFirst()) : 0;
        if (span < 0) throw Violation.ofSession(AmqpError.INVALID_FIELD, "a disposition's last precedes its first");
        long first = nextId + (int) (disposition.getFirst() - nextId);
        if (namesRevoked(Math.max(0, first), Math.min(first + span, lastRevokedId))) {
            transactions.failIfNamed(
                    disposition.getState(),
                    "it settles a message whose link was detached before, which has requeued the message");
        }
        if (span == 0) {
            Settlement only = unsettled.get(first);
            if (only != null) only.update(disposition.getState(), disposition.getSettled());
            return;
        }
        for (Settlement settlement :
                List.copyOf(unsettled.subMap(first, true, first + span, true).values()))
            settlement.update(disposition.getState(), disposition.getSettled());
    }

    /** Up to the last revoked delivery, one that is missing counts as revoked. */
    private boolean namesRevoked(long first, long last) {
        return first <= last && unsettled.subMap(first, true, last, true).size() <= last - first;
    }
}
