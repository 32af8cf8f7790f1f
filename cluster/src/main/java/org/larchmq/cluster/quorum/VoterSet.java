package org.larchmq.cluster.quorum;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Names the replicas whose votes and flushes count. Each replica goes by the last set in its own log, committed or not. */
public record VoterSet(List<ReplicaId> ids) {
    /** A majority of more than seven is slow, and loses no fewer messages. */
    public static final int MOST = 7;

    public VoterSet {
        ids = ids.stream().sorted().distinct().toList();
        if (ids.size() > MOST) throw new IllegalArgumentException("a shard has at most 7 voters: " + ids.size());
    }

    /** A replica that has no log yet knows no voters. */
    public static final VoterSet NONE = new VoterSet(List.of());

    public static VoterSet of(Collection<ReplicaId> ids) {
        return new VoterSet(List.copyOf(ids));
    }

    public boolean contains(ReplicaId id) {
        return ids.contains(id);
    }

    public int size() {
        return ids.size();
    }

    /** The smallest number of voters of which any two such groups have one in common. */
    public int majority() {
        return ids.size() / 2 + 1;
    }

    /** Returns why other voters cannot follow these now; empty when they can. */
    public Optional<String> refusalOf(VoterSet next, Predicate<ReplicaId> isInStep) {
        List<ReplicaId> added = next.ids.stream().filter(id -> !contains(id)).toList();
        long removed = ids.stream().filter(id -> !next.contains(id)).count();
        if (added.size() + removed != 1 || next.size() == 0) {
            return Optional.of("Voters change one at a time: " + added.size() + " would come and " + removed + " go");
        }
        if (!added.stream().allMatch(isInStep)) {
            return Optional.of("Replica " + added.get(0) + " has not caught up yet. Wait until it is in sync");
        }
        long inStep = next.ids.stream().filter(isInStep).count();
        if (inStep >= next.majority()) return Optional.empty();
        return Optional.of("Only " + inStep + " of the " + next.size() + " voters would be in sync, and "
                + next.majority() + " are needed. Start the others first");
    }

    public VoterSet with(ReplicaId added) {
        List<ReplicaId> more = new ArrayList<>(ids);
        more.add(added);
        return new VoterSet(more);
    }

    public VoterSet without(ReplicaId removed) {
        return new VoterSet(ids.stream().filter(id -> !id.equals(removed)).toList());
    }
}
