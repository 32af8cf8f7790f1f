package org.larchmq.server.monitor;

import java.util.List;
import java.util.Optional;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.cluster.status.ReplicaStatus;

/**
 * The brokers of a cluster, as one of them sees them. Only the leader knows who is in step.
 *
 * @param leader  its address for other brokers; empty when nobody leads
 * @param problem why nobody leads; otherwise empty
 */
public record ClusterView(String name, String leader, String problem, int wantedReplicas, List<MemberView> brokers) {
    /** One broker. Figures that are not known, as of a broker that is away, are absent. */
    public record MemberView(
            String broker,
            String role,
            String state,
            String clients,
            String version,
            Optional<Long> behindBytes,
            Optional<Long> diskFreeBytes) {}

    static ClusterView of(ClusterStatus status) {
        List<MemberView> brokers =
                status.brokers().stream().map(ClusterView::of).toList();
        return new ClusterView(status.name(), status.leader(), status.problem(), status.wantedVoters(), brokers);
    }

    private static MemberView of(ReplicaStatus broker) {
        return new MemberView(
                broker.address(),
                broker.role().wireValue(),
                broker.state().wireValue(),
                broker.process().map(ReplicaStatus.ProcessInfo::clientAddress).orElse(""),
                broker.process().map(ReplicaStatus.ProcessInfo::version).orElse(""),
                broker.heartbeat().flatMap(ReplicaStatus.Heartbeat::lagBytes),
                broker.heartbeat().map(ReplicaStatus.Heartbeat::freeBytes));
    }
}
