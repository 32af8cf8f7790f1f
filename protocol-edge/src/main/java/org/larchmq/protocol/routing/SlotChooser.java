package org.larchmq.protocol.routing;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.message.ByteReader;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.GroupId;
import org.larchmq.message.ImplicitGroup;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Utf8;
import org.larchmq.message.Values;
import org.larchmq.routing.Route;
import org.larchmq.routing.Slots;

/** Chooses the partition of a session's messages. */
@NullMarked
final class SlotChooser {
    private static final byte[] QUEUE_ID = Utf8.encode(ImplicitGroup.PROPERTY);
    private static final int NONE = -1;

    private final ShardLinks links;
    private final BrokerDoor door;
    private final ResendSlots resends;
    private final GroupId groupIds = new GroupId();
    private final DeduplicationId deduplicationIds = new DeduplicationId();
    private final ByteReader properties = new ByteReader();
    private int sessionSlot = NONE;

    SlotChooser(ShardLinks links, BrokerDoor door, ResendSlots resends) {
        this.door = door;
        this.resends = resends;
        this.links = links;
    }

    /**
     * Returns the owner of the message's group or queue number; else that of its deduplication id, so that a resend meets the original; else that
     * of the session's slot. Returns null while the slot is sealed.
     *
     * @param message null for any owner
     */
    @Nullable
    String ownerOf(
            boolean isTopic, String destination, Route route, @Nullable MessageRef message, boolean isUnordered) {
        if (!route.isPartitioned()) return route.owner(0);
        String local = links.local().shard();
        if (message == null) return route.slotOf(local, 0) >= 0 ? local : route.owner(reachableSlot(route));

        int groupHash = groupIds.hash(message.buffer(), message.at());

        if (groupHash != 0 && !isUnordered) return route.owner(Slots.ofHash(groupHash));

        byte[] id = deduplicationIds.read(message);
        if (!isUnordered && Values.findProperty(message.buffer(), message.at(), QUEUE_ID, properties)) {
            int slot = Slots.of(ImplicitGroup.nameOf(message.buffer(), message.at()));
            int first = id == null ? slot : resends.firstSlot(destination, id, slot);
            // A repeat that will be stored must follow its own queue number, or it would be out of order there.
            boolean isDropped =
                    first != slot && (!deduplicationIds.isReusable() || door.deduplicatesResends(isTopic, destination));
            return route.owner(isDropped ? first : slot);
        }
        if (id != null)
            return route.owner(
                    groupHash != 0 ? Slots.ofHash(groupHash) : Slots.of(new String(id, StandardCharsets.UTF_8)));

        if (sessionSlot == NONE) sessionSlot = reachableSlot(route);
        String owner = route.owner(groupHash != 0 ? Slots.ofHash(groupHash) : sessionSlot);
        return isUnordered && (owner == null || !links.isReachable(owner)) ? route.owner(reachableSlot(route)) : owner;
    }

    /** Sessions take the reachable owners in turn. */
    private int reachableSlot(Route route) {
        long turn = links.local().localClient().number();
        int from = Slots.of(Long.toString(turn));
        int[] slots = route.owners().stream()
                .filter(links::isReachable)
                .mapToInt(shard -> route.slotOf(shard, from))
                .filter(slot -> slot >= 0)
                .toArray();
        return slots.length == 0 ? from : slots[(int) (turn % slots.length)];
    }
}
