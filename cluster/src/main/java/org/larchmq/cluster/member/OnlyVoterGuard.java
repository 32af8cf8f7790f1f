package org.larchmq.cluster.member;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.ShardEntry;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.broker.state.ShardState;
import org.larchmq.cluster.disk.QuorumFile;
import org.larchmq.cluster.quorum.Ballot;
import org.larchmq.message.ByteReader;
import org.larchmq.store.log.EntryVisitor;
import org.larchmq.store.log.LogLoss;

/**
 * Keeps the only voter of a shard from truncating its log at corruption: no leader can be elected from which it could fetch
 * the entries again. If the corruption hides who votes, a replica keeps the valid entries after it when it last voted for
 * itself, as an only voter always has.
 *
 * @param configuredReplicas with 1, a replica that cannot tell who votes never truncates
 */
@NullMarked
record OnlyVoterGuard(QuorumFile membership, int configuredReplicas, Path directory) {
    /** The ballot may count the padding of an entry as part of it. */
    private static final int MAX_PADDING_BYTES = 7;

    /** @throws CannotJoin if this replica is the only voter, or probably is */
    void check(ShardState state, LogLoss loss) {
        Ballot ballot = membership.read();
        // a repairing replica is copying the log, and what it has so far may name the voters of long ago
        if (ballot.repairing()) return;
        var valid = new ValidEntries(state.cluster(), loss.visitedEnd());
        loss.unvisited().accept(valid);
        ClusterChanged last = valid.lastChange;
        long confirmedChangeEnd = ballot.votersEnd().offset();
        if (last != null && valid.lastChangeEnd >= confirmedChangeEnd) {
            if (namesOnlySelf(last))
                throw refusal(
                        loss,
                        "This replica is the only voter of its shard, so it cannot fetch the entries from another one");
            return;
        }
        boolean electedItself = membership.identity().replica().equals(ballot.votedFor());
        if (configuredReplicas == 1 || (electedItself && valid.lastOffset >= confirmedChangeEnd))
            throw refusal(
                    loss, "The list of voters is corrupt too, and this replica may be the only voter of its shard");
    }

    private boolean namesOnlySelf(ClusterChanged change) {
        List<ClusterChanged.Voter> voters = change.voters();
        return change.clusterId() == membership.identity().clusterId()
                && voters.size() == 1
                && voters.getFirst().replicaId()
                        == membership.identity().replica().bits();
    }

    private CannotJoin refusal(LogLoss loss, String reason) {
        return new CannotJoin(loss.finding() + ". " + reason
                + "; its log was not truncated. Remedy: if another broker has the log, start this one with an empty data"
                + " directory and --seed, and run the 'larchmq cluster replace' command that 'larchmq cluster status' prints."
                + " Otherwise put intact segment files back, or restore a backup. Or discard"
                + " only the corrupt ranges, which 'larchmq verify' lists: run 'larchmq repair --accept-loss --data "
                + directory + "' and then 'larchmq cluster recover --accept-loss --data " + directory
                + "'. See docs/operate/disaster-recovery.md");
    }

    /** What the entries that recovery has not applied add to the state. */
    private static final class ValidEntries implements EntryVisitor {
        private @Nullable ClusterChanged lastChange;
        private long lastChangeEnd;
        private long lastOffset = -1;

        ValidEntries(@Nullable ClusterChanged applied, long appliedEnd) {
            lastChange = applied;
            lastChangeEnd = appliedEnd;
        }

        @Override
        public void onEntry(
                long offset, int sizeBytes, byte type, int epoch, long timestampMillis, ByteBuffer payload) {
            lastOffset = offset;
            if (type != ShardEntry.CLUSTER_CHANGED.number()) return;
            lastChange = ClusterChanged.decode(new ByteReader(payload));
            lastChangeEnd = offset + sizeBytes + MAX_PADDING_BYTES;
        }
    }
}
