package org.larchmq.cluster.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.upkeep.Scrub;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.link.Vitals;
import org.larchmq.cluster.quorum.QuorumLog;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.cluster.status.ReplicaRole;
import org.larchmq.cluster.status.ReplicaState;
import org.larchmq.cluster.status.ReplicaStatus;
import org.larchmq.cluster.status.ReplicaStore;

/** Assembles the {@link ClusterStatus} from what this broker knows. Confined to the shard's event loop. */
@NullMarked
final class StatusCollector {
    private final ReplicaView view;
    private final Health health;
    private final VoterSet voters;
    private final SharedSettings clusterSettings;

    private StatusCollector(ReplicaView view, Health health) {
        this.view = view;
        this.health = health;
        this.voters = view.membership().voters();
        this.clusterSettings = view.membership().settings();
    }

    static ClusterStatus collect(ClusterSettings cluster, ReplicaView view, Health health) {
        return new StatusCollector(view, health).status(cluster);
    }

    /** Empty while the store is not open. */
    static Optional<ReplicaStore> store(@Nullable Life life) {
        if (life == null || life.isOver()) return Optional.empty();
        int pressure = life.store().pressure();
        Scrub scrub = life.damage().scrub();
        return Optional.of(new ReplicaStore(
                life.store().usableBytes(),
                life.store().reservedBytes(),
                pressure > 0,
                pressure >= QuorumLog.FULL,
                scrub.readBytes(),
                scrub.damagedPlaces()));
    }

    private ClusterStatus status(ClusterSettings cluster) {
        Standing standing = view.standing();
        return new ClusterStatus(
                cluster.name(),
                standing.clusterId() != 0,
                standing.epoch(),
                voters.size(),
                clusterSettings.replicasOr(cluster),
                voters.majority(),
                view.serves(),
                standing.leader() == null ? "" : standing.leader().address(),
                view.membership().log(),
                view.serves() ? Objects.requireNonNull(view.life()).quorum().mark() : 0,
                standing.members().stream().map(SharedSettings::of).anyMatch(SharedSettings::isFlushAsync),
                standing.missing(),
                brokers(),
                health.otherClusters(),
                health.sharedAddress());
    }

    private List<ReplicaStatus> brokers() {
        List<ReplicaStatus> brokers = new ArrayList<>();
        List<ReplicaId> unreachable = new ArrayList<>(voters.ids());
        for (Card card : view.standing().members()) {
            brokers.add(connected(card));
            unreachable.remove(card.replica());
        }
        for (ReplicaId id : unreachable) {
            String address = view.membership().addresses().getOrDefault(id, "");
            brokers.add(new ReplicaStatus(
                    id.toString(),
                    address,
                    ReplicaRole.FOLLOWER,
                    ReplicaState.UNREACHABLE,
                    Optional.empty(),
                    Optional.empty()));
        }
        return brokers;
    }

    private ReplicaStatus connected(Card card) {
        ReplicaId id = card.replica();
        Card leader = view.standing().leader();
        SharedSettings expected =
                leader == null ? clusterSettings : clusterSettings.completedBy(SharedSettings.of(leader));
        var process = new ReplicaStatus.ProcessInfo(
                card.advertised().toClients(),
                card.release().version(),
                card.release().featureLevel(),
                expected.differences(SharedSettings.of(card)));
        return new ReplicaStatus(
                id.toString(), card.address(), role(id), state(id), Optional.of(process), heartbeat(id));
    }

    private ReplicaRole role(ReplicaId id) {
        Card leader = view.standing().leader();
        if (leader != null && leader.replica().equals(id)) return ReplicaRole.LEADER;
        return voters.contains(id) ? ReplicaRole.FOLLOWER : ReplicaRole.LEARNER;
    }

    private ReplicaState state(ReplicaId id) {
        Life life = view.life();
        if (life == null || !life.quorum().isLeader()) return ReplicaState.CONNECTED;
        return life.quorum().isInStep(id, life.now()) ? ReplicaState.IN_SYNC : ReplicaState.LAGGING;
    }

    private Optional<ReplicaStatus.Heartbeat> heartbeat(ReplicaId id) {
        boolean isSelf = id.equals(view.self().replica());
        Vitals vitals = isSelf ? health.own(view.life()) : health.of(id);
        if (vitals == null) return Optional.empty();
        Optional<Long> lagBytes = view.serves() ? Optional.of(isSelf ? 0 : health.behindBytes(id)) : Optional.empty();
        long aheadMillis = isSelf ? 0 : health.aheadMillis(id);
        return Optional.of(new ReplicaStatus.Heartbeat(lagBytes, vitals.freeBytes(), aheadMillis, vitals.drained()));
    }
}
