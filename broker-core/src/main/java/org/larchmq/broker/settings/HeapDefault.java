package org.larchmq.broker.settings;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The settings whose default is lower on a small heap. Those that bound direct memory assume that it is at least 40% of the heap. */
@NullMarked
public enum HeapDefault {
    CONNECTIONS("network.maxConnections", 12_000, 64 << 10),
    DESTINATIONS("limits.maxDestinations", 100_000, 10 << 10),
    SCHEDULED("schedule.max", 10_000_000, 256),
    TRANSACTIONAL("transactional.max", 1_000_000, 2 << 10),
    MQTT_SESSIONS("mqtt.maxSessions", 100_000, 8 << 10),
    MQTT_RETAINED("mqtt.maxRetained", 100_000, 4 << 10),

    TAIL_MEMORY("store.tailMemory", 32 << 20, 14);

    private static final long MIB = 1 << 20;

    private final String setting;
    private final long ceiling;
    private final int heapBytesEach;

    HeapDefault(String setting, long ceiling, int heapBytesEach) {
        this.setting = setting;
        this.ceiling = ceiling;
        this.heapBytesEach = heapBytesEach;
    }

    public static Optional<HeapDefault> of(String setting) {
        return Stream.of(values()).filter(each -> each.setting.equals(setting)).findFirst();
    }

    public long valueFor(long heapBytes) {
        long fitting = heapBytes / heapBytesEach;
        return Math.min(ceiling, isSize() ? Math.max(MIB, fitting / MIB * MIB) : fitting);
    }

    /** The value that brokers compare with each other: two defaults are equal even if the heaps differ. */
    public long comparable(long value, HeapLimit heap) {
        return heap.isEnabled() && value == valueFor(heap.heapBytes()) ? ceiling : value;
    }

    /** As in "one per 8 KiB of heap". */
    public String rule() {
        if (isSize()) return "1/" + heapBytesEach + " of the heap";
        return "one per " + (heapBytesEach < 1024 ? heapBytesEach + " bytes" : heapBytesEach / 1024 + " KiB")
                + " of heap";
    }

    private boolean isSize() {
        return this == TAIL_MEMORY;
    }
}
