package org.larchmq.protocol.routing;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The slots of the latest messages that this broker has routed by queue number. A RocketMQ remoting producer retries with another
 * number, often on a new connection, and the resend must meet its original to be deduplicated.
 */
@NullMarked
public final class ResendSlots {
    /** About 100 bytes each. */
    private static final int MAX_MESSAGES = 50_000;

    private record Key(String destination, UUID idHash) {}

    private final Map<Key, Integer> slots = new LinkedHashMap<>();

    /** Returns the slot of the first send with this id, which is {@code slot} if there was none. */
    int firstSlot(String destination, byte[] id, int slot) {
        Integer first = slots.putIfAbsent(new Key(destination, UUID.nameUUIDFromBytes(id)), slot);
        if (slots.size() > MAX_MESSAGES) slots.remove(slots.keySet().iterator().next());
        return first != null ? first : slot;
    }
}
