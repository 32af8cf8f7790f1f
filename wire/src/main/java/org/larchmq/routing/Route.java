package org.larchmq.routing;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A placement rule as it applies to one destination, or to all of the rule's destinations together. */
@NullMarked
public final class Route {
    static final int ANY_NAME = -1;

    private final PlacementRule rule;
    private final int nameSlot;

    /** Some slots pass from one shard to another. */
    public record Move(String from, String to) {}

    Route(PlacementRule rule, int nameSlot) {
        this.rule = rule;
        this.nameSlot = nameSlot;
    }

    public PlacementRule rule() {
        return rule;
    }

    /** The version that a sender opens its handle with; 0 if no rule has ever applied. */
    public long version() {
        return rule.version();
    }

    /** Whether {@link #owner} may depend on the slot. */
    public boolean isPartitioned() {
        return isPartitioned(rule.from()) || isPartitioned(rule.to());
    }

    private static boolean isPartitioned(SlotTable table) {
        return table.by() == SlotTable.By.KEY && table.shards().size() > 1;
    }

    /** Returns the shard that takes the sends of a slot; null while the slot is sealed. */
    public @Nullable String owner(int slot) {
        String owner = ownerIn(current(), slot);
        return rule.phase() == PlacementRule.Phase.SEALING && !owner.equals(ownerIn(rule.to(), slot)) ? null : owner;
    }

    /** Returns the owners of a slot before and after the current change. Without one, they are the same. */
    public Move ownersOf(int slot) {
        return new Move(ownerIn(rule.from(), slot), ownerIn(rule.to(), slot));
    }

    /** The shards that own slots now, sealed slots included. Never empty. */
    public List<String> owners() {
        return ownersIn(current());
    }

    /** The shards that own slots when the current change is complete. */
    public List<String> finalOwners() {
        return ownersIn(rule.to());
    }

    /** Returns the first slot that a shard takes sends for, searching cyclically from {@code from}; -1 if there is none. */
    public int slotOf(String shard, int from) {
        for (int i = 0; i < Slots.COUNT; i++) {
            int slot = Slots.ofHash(from + i);
            if (shard.equals(owner(slot))) return slot;
        }
        return -1;
    }

    /** The moves of the current change; empty without one. */
    public Set<Move> moves() {
        Set<Move> moves = new LinkedHashSet<>();
        if (!rule.isChanging()) return moves;
        if (rule.from().by() == rule.to().by() && !isWhole(rule.to()))
            return rule.from().movesTo(rule.to());
        for (String from : ownersIn(rule.from())) finalOwners().forEach(to -> moves.add(new Move(from, to)));
        moves.removeIf(move -> move.from().equals(move.to()));
        return moves;
    }

    /** The shards that give away slots in the current change. */
    public List<String> givers() {
        return moves().stream().map(Move::from).distinct().toList();
    }

    /** The shards that gain slots in the current change. */
    public List<String> takers() {
        return moves().stream().map(Move::to).distinct().toList();
    }

    void addReaders(Set<String> readers) {
        readers.addAll(ownersIn(rule.from()));
        readers.addAll(ownersIn(rule.to()));
        for (String shard : rule.former().shards())
            if (nameSlot == ANY_NAME || rule.former().includes(shard, nameSlot)) readers.add(shard);
    }

    private SlotTable current() {
        return rule.phase() == PlacementRule.Phase.RELEASING ? rule.to() : rule.from();
    }

    private String ownerIn(SlotTable table, int slot) {
        return table.owner(isWhole(table) ? nameSlot : slot);
    }

    private List<String> ownersIn(SlotTable table) {
        return isWhole(table) ? List.of(table.owner(nameSlot)) : table.shards();
    }

    private boolean isWhole(SlotTable table) {
        return table.by() == SlotTable.By.NAME && nameSlot != ANY_NAME;
    }
}
