package org.larchmq.protocol.edge;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import org.larchmq.message.ErrorCode;

/** Counts the refused requests of all connections. Any thread. */
public final class Tallies {

    private final AtomicLongArray refusals = new AtomicLongArray(ErrorCode.values().length);

    public void refused(ErrorCode why) {
        refusals.incrementAndGet(why.ordinal());
    }

    /** Refusals by reason; reasons that never occurred are left out. */
    public Map<ErrorCode, Long> refusals() {
        Map<ErrorCode, Long> counts = new EnumMap<>(ErrorCode.class);
        for (ErrorCode code : ErrorCode.values()) {
            if (refusals.get(code.ordinal()) > 0) counts.put(code, refusals.get(code.ordinal()));
        }
        return counts;
    }
}
