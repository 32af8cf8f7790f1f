package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.session.MemoryAccount;

/** Charges the heap of a connection's sessions and links to the memory that all connections share. */
@NullMarked
final class EndpointBudget {
    /** What an endpoint takes besides its decoded performative. */
    private static final int ENDPOINT_BYTES = 4096;

    private static final int FREE_BYTES = 64 << 10;

    private final MemoryAccount memory;
    private final Map<Object, Integer> charges = new HashMap<>();
    private long chargedBytes;

    EndpointBudget(MemoryAccount memory) {
        this.memory = memory;
    }

    /** @throws ProtocolException LIMIT_REACHED */
    void charge(Object endpoint, int frameBytes) {
        int bytes = ENDPOINT_BYTES + 4 * frameBytes;
        long beyondFree = Math.min(bytes, chargedBytes + bytes - FREE_BYTES);
        if (beyondFree > 0 && !memory.tryReserve(beyondFree)) {
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "the broker has no memory for more AMQP sessions and links; close unused ones, or raise -XX:MaxDirectMemorySize");
        }
        chargedBytes += bytes;
        charges.put(endpoint, bytes);
    }

    void refund(Object endpoint) {
        int bytes = requireNonNull(charges.remove(endpoint));
        memory.release(Math.max(0, Math.min(bytes, chargedBytes - FREE_BYTES)));
        chargedBytes -= bytes;
    }
}
