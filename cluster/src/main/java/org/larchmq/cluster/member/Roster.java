package org.larchmq.cluster.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;

/**
 * Knows where the other members are reached: the log names the voters with their addresses, and whoever is connected says
 * where it is now. What was heard last counts. On the shard's loop.
 */
final class Roster {

    private final long clusterId;
    private final int knownLevel;
    private final Map<ReplicaId, String> addresses = new HashMap<>();

    /** @param knownLevel the highest feature level that this broker can read */
    Roster(long clusterId, int knownLevel) {
        this.clusterId = clusterId;
        this.knownLevel = knownLevel;
    }

    int knownLevel() {
        return knownLevel;
    }

    void met(Card card) {
        addresses.put(card.replica(), card.address());
    }

    /** The voters that an entry names. @throws CannotJoin when this broker cannot read what may follow the entry */
    VoterSet read(ClusterChanged cluster) {
        if (cluster.featureLevel() > knownLevel) {
            throw new CannotJoin(CannotJoin.tooOld("this broker", knownLevel, cluster.featureLevel()));
        }
        List<ReplicaId> ids = new ArrayList<>();
        for (ClusterChanged.Voter voter : cluster.voters()) {
            ReplicaId id = new ReplicaId(voter.replicaId());
            ids.add(id);
            if (!voter.address().isEmpty()) addresses.put(id, voter.address());
        }
        return VoterSet.of(ids);
    }

    /** The entry that names voters, who is none any more, and the settings of the cluster. */
    ClusterChanged write(VoterSet voters, List<Long> removed, int featureLevel, String settings) {
        List<ClusterChanged.Voter> named = new ArrayList<>();
        for (ReplicaId id : voters.ids()) named.add(new ClusterChanged.Voter(id.bits(), address(id)));
        return new ClusterChanged(clusterId, featureLevel, named, removed, settings);
    }

    /** Whether an entry names each of its voters at the address that is known here. */
    boolean agreesWith(ClusterChanged cluster) {
        return cluster.voters().stream()
                .allMatch(voter -> voter.address().equals(address(new ReplicaId(voter.replicaId()))));
    }

    /** Empty when it is not known. */
    String address(ReplicaId id) {
        return addresses.getOrDefault(id, "");
    }

    List<String> addresses(VoterSet voters) {
        return voters.ids().stream()
                .map(this::address)
                .filter(address -> !address.isEmpty())
                .toList();
    }
}
