package org.larchmq.cluster.member;

import java.util.List;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.link.Vitals;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;

/**
 * How a cluster stands, for the command line: a line for the cluster, then one for each broker, of fields name=value that are
 * separated by tabs. Only the leader knows who is in step.
 */
final class StatusText {
    private final Operator.View view;
    private final Health health;
    private final VoterSet voters;
    private final SharedSettings ofCluster;
    private final StringBuilder text = new StringBuilder();

    private StatusText(Operator.View view, Health health) {
        this.view = view;
        this.health = health;
        this.voters = view.life() == null ? VoterSet.NONE : view.life().quorum().voters();
        this.ofCluster = view.life() == null
                ? SharedSettings.parse("")
                : view.life().replicas().settings();
    }

    static String of(ClusterSettings cluster, Operator.View view, Health health) {
        StatusText status = new StatusText(view, health);
        status.cluster(cluster);
        for (Card card : view.standing().members()) status.broker(card);
        for (ReplicaId voter : status.voters.ids()) status.ifAway(voter);
        return status.text.toString();
    }

    private void cluster(ClusterSettings cluster) {
        Standing standing = view.standing();
        text.append("cluster=").append(cluster.name());
        text.append("\tjoined=").append(standing.clusterId() != 0);
        text.append("\tepoch=").append(standing.epoch());
        text.append("\treplicas=").append(voters.size());
        text.append("\twanted=").append(ofCluster.replicasOr(cluster));
        text.append("\tmajority=").append(voters.majority());
        text.append("\tanswers=").append(view.serves() ? "leader" : "follower");
        text.append("\tleader=")
                .append(standing.leader() == null ? "" : standing.leader().address());
        Life life = view.life();
        if (life != null)
            text.append("\tlogEpoch=").append(life.replicas().logEnd().epoch());
        if (life != null)
            text.append("\tlogEnd=").append(life.replicas().logEnd().offset());
        if (life != null) text.append("\tfeatureLevel=").append(life.replicas().featureLevel());
        if (view.serves()) text.append("\tcommitted=").append(life.quorum().mark());
        boolean isAsync = standing.members().stream().map(SharedSettings::of).anyMatch(SharedSettings::isFlushAsync);
        if (isAsync) text.append("\tflush=async"); // one such broker is enough to weaken a confirmation
        text.append("\tproblem=").append(standing.missing()).append('\n');
    }

    private void broker(Card card) {
        ReplicaId id = card.replica();
        Standing standing = view.standing();
        boolean leads = standing.leader() != null && standing.leader().replica().equals(id);
        boolean isSelf = id.equals(view.self().replica());
        Vitals vitals = isSelf ? health.own(view.life()) : health.of(id);
        text.append("broker=").append(card.address());
        text.append("\trole=").append(leads ? "leader" : voters.contains(id) ? "replica" : "learner");
        text.append("\tstate=").append(state(id));
        text.append("\tclients=")
                .append(card.tlsAddress().isEmpty() ? card.clientAddress() : "tls://" + card.tlsAddress());
        text.append("\tversion=").append(card.release().version());
        text.append("\tfeatureLevel=").append(card.release().featureLevel());
        text.append("\tid=").append(id);
        List<String> differences = ofCluster.differences(SharedSettings.of(card));
        if (!differences.isEmpty()) text.append("\totherSettings=").append(String.join(",", differences));
        if (vitals != null) {
            if (view.serves()) text.append("\tbehindBytes=").append(isSelf ? 0 : health.behindBytes(id));
            text.append("\tfreeBytes=").append(vitals.freeBytes());
            text.append("\tclockAheadMillis=").append(isSelf ? 0 : health.aheadMillis(id));
            text.append("\tdrained=").append(vitals.drained());
        }
        text.append('\n');
    }

    private String state(ReplicaId replica) {
        Life life = view.life();
        if (life == null || !life.quorum().isLeader()) return "connected";
        return life.quorum().isInStep(replica, life.now()) ? "in step" : "behind";
    }

    private void ifAway(ReplicaId voter) {
        boolean isThere = view.standing().members().stream()
                .anyMatch(card -> card.replica().equals(voter));
        if (isThere) return;
        text.append("broker=").append(view.life().replicas().address(voter));
        text.append("\trole=replica\tstate=away\tid=").append(voter).append('\n');
    }
}
