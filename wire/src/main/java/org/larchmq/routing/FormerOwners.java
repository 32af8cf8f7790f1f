package org.larchmq.routing;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * The shards that no longer take sends under a rule but may still store messages, each with the name slots concerned.
 * Layout: a list of shard name and a bitmap of 32 bytes.
 */
@NullMarked
public final class FormerOwners {
    public static final FormerOwners NONE = new FormerOwners(Map.of());

    private static final int BITMAP_BYTES = Slots.COUNT / Byte.SIZE;

    private final SortedMap<String, BitSet> nameSlots = new TreeMap<>();

    private FormerOwners(Map<String, BitSet> source) {
        source.forEach((shard, slots) -> {
            if (!slots.isEmpty()) nameSlots.put(shard, (BitSet) slots.clone());
        });
    }

    public List<String> shards() {
        return List.copyOf(nameSlots.keySet());
    }

    boolean includes(String shard, int nameSlot) {
        BitSet slots = nameSlots.get(shard);
        return slots != null && slots.get(nameSlot);
    }

    /** Returns the former owners after a completed change from one table to another. */
    public FormerOwners after(SlotTable from, SlotTable to) {
        Map<String, BitSet> next = union(ownersIn(from)).nameSlots;
        ownersIn(to)
                .nameSlots
                .forEach(
                        (shard, slots) -> next.getOrDefault(shard, new BitSet()).andNot(slots));
        return new FormerOwners(next);
    }

    private static FormerOwners ownersIn(SlotTable table) {
        Map<String, BitSet> owned = new HashMap<>();
        for (int slot = 0; slot < Slots.COUNT; slot++) {
            BitSet slots = owned.computeIfAbsent(table.owner(slot), shard -> new BitSet());
            if (table.by() == SlotTable.By.KEY) slots.set(0, Slots.COUNT);
            else slots.set(slot);
        }
        return new FormerOwners(owned);
    }

    FormerOwners union(FormerOwners other) {
        FormerOwners both = new FormerOwners(nameSlots);
        other.nameSlots.forEach((shard, slots) ->
                both.nameSlots.computeIfAbsent(shard, absent -> new BitSet()).or(slots));
        return both;
    }

    /** Adds a shard for all names. */
    public FormerOwners with(String shard) {
        return union(ownersIn(SlotTable.wholeOn(shard)));
    }

    public FormerOwners without(Collection<String> shards) {
        FormerOwners rest = new FormerOwners(nameSlots);
        shards.forEach(rest.nameSlots::remove);
        return rest;
    }

    void encode(ByteWriter out) {
        out.putInt(nameSlots.size());
        nameSlots.forEach(
                (shard, slots) -> out.putShortString(shard).putBytes(Arrays.copyOf(slots.toByteArray(), BITMAP_BYTES)));
    }

    static FormerOwners decode(ByteReader in) {
        Map<String, BitSet> read = new HashMap<>();
        for (int left = in.getCount(BITMAP_BYTES); left > 0; left--)
            read.put(in.getShortString(), BitSet.valueOf(in.getBytes(BITMAP_BYTES)));
        return new FormerOwners(read);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FormerOwners former && nameSlots.equals(former.nameSlots);
    }

    @Override
    public int hashCode() {
        return nameSlots.hashCode();
    }

    @Override
    public String toString() {
        return shards().toString();
    }
}
