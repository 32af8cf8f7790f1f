package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.broker.journal.EntryKinds;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged.Voter;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.RecoveredStore;
import org.larchmq.cluster.disk.QuorumFile;
import org.larchmq.cluster.quorum.Ballot;
import org.larchmq.cluster.quorum.LogEnd;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A replica truncates its log at corruption only if it can fetch the entries again. */
@NullMarked
class OnlyVoterGuardTest {
    private static final long CLUSTER = 7;
    private static final int LEVEL = EntryKinds.featureLevel();
    private static final String SEGMENT = "commitlog/00000000000000000000.log";
    private static final Voter SELF = new Voter(1, "a:1"), OTHER = new Voter(2, "b:1");
    private static final List<Voter> ALONE = List.of(SELF), BOTH = List.of(SELF, OTHER);

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final Directory directory = new Directory(
            new Workplace(
                    disk,
                    new SimulatedClock(),
                    new Random(1)::nextLong,
                    new SimulatedLoop(new SimulatedClock()),
                    Runnable::run,
                    Runnable::run,
                    Runnable::run),
            SimulatedBroker.SETTINGS);
    private final QuorumFile membership = found();

    @Test
    void theOnlyVoterRefusesWhateverIsConfigured() {
        corrupt(append(ALONE), append(ALONE));
        assertRefuses(3);
    }

    @Test
    void aVoterThatWasRemovedAfterTheCorruptionDoesNotCount() {
        append(BOTH);
        corrupt(append(BOTH), append(ALONE));
        assertRefuses(3);
    }

    @Test
    void aVoterThatWasAddedAfterTheCorruptionCounts() {
        long corrupt = append(ALONE);
        corrupt(corrupt, append(BOTH));
        assertTruncatesAt(corrupt, 1);
    }

    @Test
    void aLearnerTruncates() {
        long corrupt = append(ALONE);
        corrupt(corrupt, append(List.of(OTHER)));
        assertTruncatesAt(corrupt, 1);
    }

    @Test
    void theSettingDecidesIfNothingFollowsACorruptChangeOfVoters() {
        long corrupt = append(BOTH);
        corrupt(corrupt, corrupt);
        assertRefuses(1);
        assertTruncatesAt(corrupt, 3);
    }

    @Test
    void aReplicaThatElectedItselfKeepsTheEntriesAfterACorruptChangeOfVoters() {
        long corrupt = append(ALONE);
        appendOtherEntries();
        corrupt(corrupt, corrupt);
        assertRefuses(3);

        Ballot ballot = membership.read();
        membership.write(ballot.withVote(ballot.epoch() + 1, new ReplicaId(OTHER.replicaId())));
        assertTruncatesAt(corrupt, 3);
    }

    @Test
    void anEarlierVoterDoesNotCountIfItsRemovalIsCorrupt() {
        append(BOTH);
        long corrupt = append(ALONE);
        appendOtherEntries();
        corrupt(corrupt, corrupt);
        assertRefuses(3);
    }

    @Test
    void theOnlyVoterCutsATornTail() {
        long torn = append(ALONE, false);
        append(ALONE, false);
        disk.flipBit(SEGMENT, (torn + 16) * Byte.SIZE);
        FollowerStore store = directory.openToServe(membership, 1);
        assertThat(store.log().endOffset()).isEqualTo(torn);
        assertThat(store.lostFlushed()).isFalse();
        store.close();
    }

    @Test
    void theOnlyVoterRefusesAlthoughItsProofOfFlushesIsLostToo() {
        long corrupt = append(ALONE, false);
        corrupt(corrupt, append(ALONE, false));
        try (DiskFile proof = disk.open("commitlog/flushed", false)) {
            proof.write(ByteBuffer.allocate((int) proof.size()), 0);
        }
        assertRefuses(1);
    }

    @Test
    void aRepeatedBootstrapRefusesACorruptLog() {
        corrupt(append(ALONE), append(ALONE));
        QuorumFile.delete(disk, "cluster"); // its creation is the last step of a bootstrap
        assertThatThrownBy(this::found).hasMessageContainingAll("DAMAGED_LOG", "valid entries follow");
    }

    private QuorumFile found() {
        return directory.found(new Roster(CLUSTER, LEVEL), CLUSTER, new ReplicaId(SELF.replicaId()));
    }

    private long append(List<Voter> voters) {
        return append(voters, true);
    }

    /** Returns the offset of the entry. Without a proof, the log is left as by a crash. */
    private long append(List<Voter> voters, boolean isProven) {
        FollowerStore store = directory.open();
        RecoveredStore leading = store.lead();
        long offset = leading.log().endOffset();
        leading.journal().append(new ClusterChanged(CLUSTER, LEVEL, voters, List.of(), ""));
        leading.log().write();
        leading.log().force();
        if (isProven) Directory.proveFlushed(leading.log().replica());
        else leading.log().abandon(new IllegalStateException("crash"));
        store.close();
        return offset;
    }

    private void appendOtherEntries() {
        FollowerStore store = directory.open();
        RecoveredStore leading = store.lead(); // appends the start of an epoch
        leading.log().write();
        leading.log().force();
        Directory.proveFlushed(leading.log().replica());
        store.close();
    }

    private void corrupt(long entry, long lastChangeOfVoters) {
        membership.write(membership.read().withVotersEnd(new LogEnd(1, lastChangeOfVoters + 1)));
        disk.flipBit(SEGMENT, (entry + 16) * Byte.SIZE);
    }

    private void assertRefuses(int configuredReplicas) {
        Map<String, Integer> before = hashes();
        assertThatThrownBy(() -> directory.openToServe(membership, configuredReplicas))
                .isInstanceOf(CannotJoin.class)
                .hasMessageContaining("only voter");
        assertThat(hashes()).isEqualTo(before);
    }

    private void assertTruncatesAt(long offset, int configuredReplicas) {
        FollowerStore store = directory.openToServe(membership, configuredReplicas);
        assertThat(store.log().endOffset()).isEqualTo(offset);
        assertThat(membership.read().repairing()).isTrue();
        store.close();
    }

    private Map<String, Integer> hashes() {
        Map<String, Integer> hashes = new TreeMap<>();
        for (String path : disk.paths()) {
            try (DiskFile file = disk.open(path, false)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                file.read(bytes, 0);
                hashes.put(path, Arrays.hashCode(bytes.array()));
            }
        }
        return hashes;
    }
}
