package org.larchmq.protocol.larch;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.wire.ClientIdentity;

/** The producers that a client has declared on its connection: nobody else can send as one of them. Shard thread only. */
final class Producers {
    private static final int LIMIT = 65_536;

    private final ClientIdentity identity;
    private final IntConsumer reserve;
    private final Map<Integer, Long> idByIndex = new HashMap<>(4);
    private final Set<Long> ids = new HashSet<>(4);
    private LongConsumer onClose = id -> {};
    private long lastChecked; // 0: none

    /** @param reserve told how many producers there are about to be; it throws to refuse the new one */
    Producers(ClientIdentity identity, IntConsumer reserve) {
        this.identity = identity;
        this.reserve = reserve;
    }

    /**
     * The client sends as this producer from now on.
     *
     * @throws ProtocolException LIMIT_REACHED
     */
    void declare(int index) {
        if (idByIndex.containsKey(index)) return; // each half message repeats it, and the id costs a SHA-256
        if (idByIndex.size() >= LIMIT) {
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "a connection has " + LIMIT + " producers; close those that are no longer needed");
        }
        reserve.accept(idByIndex.size() + 1);
        long id = identity.producerId(index);
        idByIndex.put(index, id);
        ids.add(id);
    }

    /** Names who is told the id of each producer that the client closes. */
    void onClose(LongConsumer listener) {
        onClose = listener;
    }

    /** The client sends as this producer no more. */
    void close(int index) {
        Long id = idByIndex.remove(index);
        lastChecked = 0;
        if (id == null) return;
        ids.remove(id);
        onClose.accept(id);
    }

    /** @throws ProtocolException PROTOCOL when the client has not declared the producer on this connection */
    void check(long producerId) {
        if (producerId == lastChecked && producerId != 0) return;
        if (!ids.contains(producerId)) {
            throw new ProtocolException(
                    ErrorCode.PROTOCOL,
                    "producer " + Long.toHexString(producerId) + " was not declared on this connection (PRODUCER)");
        }
        lastChecked = producerId;
    }
}
