package org.larchmq.cluster.member;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.link.Peers;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;

/**
 * Chooses on the leader who leads next. A leader gives way by itself only to a broker of a better rank, so that two brokers do not
 * hand over to each other in turn. Made for one decision, on the shard's loop.
 */
record Succession(Life life, Card self, Peers links, Health health) {
    /** A broker that has been back for less is still busy with its start, or may fail again. */
    private static final long SETTLED_NANOS = 10_000_000_000L;

    /** The best comes first. */
    private enum Rank {
        FIT,
        /** Its settings are not those in the log. It takes over from a drained leader, or a rolling change could not end. */
        DIFFERS,
        /** It is drained, or something is wrong with its clock or its disk. */
        UNWILLING
    }

    /** Returns the best of the other voters that are in step. */
    Optional<ReplicaId> best() {
        return voters().without(self.replica()).ids().stream()
                .filter(voter -> links.card(voter) != null && life.quorum().isInStep(voter, life.now()))
                .min(Comparator.comparing(this::rankOf).thenComparingLong(this::unsettledNanos));
    }

    private long unsettledNanos(ReplicaId other) {
        return Math.max(0, SETTLED_NANOS - health.connectedNanos(other));
    }

    /** Returns a voter that should lead instead of this broker. @param wantsToGo for another reason than its settings */
    Optional<ReplicaId> better(boolean wantsToGo) {
        Rank own = rank(self, wantsToGo);
        if (own == Rank.FIT) return Optional.empty();
        return best().filter(voter -> rankOf(voter).compareTo(own) < 0);
    }

    /** Whether a leader with other settings would find a broker to give way to. */
    boolean hasFitVoter() {
        return rank(self, health.isUnwilling(voters())) == Rank.FIT
                || best().filter(voter -> rankOf(voter) == Rank.FIT).isPresent();
    }

    /**
     * Returns the names of the settings in which a broker differs from the log. Keeping anonymous clients out does not count:
     * giving way for that would let them in again.
     */
    List<String> differences(Card broker) {
        if (broker.settings().equals(life.replicas().settingsText())) return List.of();
        SharedSettings its = SharedSettings.of(broker);
        return life.replicas().settings().differences(its).stream()
                .filter(name -> !its.demandsLoginBy(name))
                .toList();
    }

    private Rank rankOf(ReplicaId other) {
        return rank(links.card(other), !health.isWilling(other, voters()) || health.wouldHandBack(other, life));
    }

    private Rank rank(Card broker, boolean isUnwilling) {
        if (isUnwilling) return Rank.UNWILLING;
        return differences(broker).isEmpty() ? Rank.FIT : Rank.DIFFERS;
    }

    private VoterSet voters() {
        return life.quorum().voters();
    }
}
