package org.larchmq.cluster.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.LogEnd;
import org.larchmq.cluster.quorum.Message;
import org.larchmq.cluster.quorum.Message.Answer;
import org.larchmq.cluster.quorum.Message.Fetch;
import org.larchmq.cluster.quorum.Message.Fetched;
import org.larchmq.cluster.quorum.Message.VoteAnswer;
import org.larchmq.cluster.quorum.Message.VoteRequest;
import org.larchmq.cluster.quorum.QuorumLog;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;

/**
 * One story for each rule: with the rule nothing is lost and nobody serves beside another; without it the same story ends in
 * a violation. The stories are what has happened to others.
 */
class QuorumScenariosTest {
    private static final double PATIENCE = 20_000;
    private static final String LOST = "lacks what was committed", TWO = "two replicas serve";

    /** The cluster of a story, with its leader and the two others. */
    private static final class Story {
        final SimulatedCluster cluster;
        SimulatedReplica leader;
        SimulatedReplica second;
        SimulatedReplica third;

        Story(int voters, Supplier<Rules> rules) {
            Random random = new Random(42);
            cluster = new SimulatedCluster(voters, random, rules, () -> new SimulatedLog(1, random), 0);
            cluster.runUntil("a leader serves", PATIENCE, () -> cluster.serving() != null);
            cluster.run(1000);
            leader = cluster.serving();
            second = others(leader).get(0);
            third = others(leader).get(1);
        }

        List<SimulatedReplica> others(SimulatedReplica... except) {
            List<SimulatedReplica> others = new ArrayList<>(cluster.replicas);
            others.removeAll(List.of(except));
            return others;
        }

        void write(SimulatedReplica on, int entries) {
            for (int i = 0; i < entries; i++) cluster.write(on);
        }

        void changeVoters(VoterSet next) {
            cluster.step(
                    leader,
                    () -> assertThat(leader.quorum.changeVoters(next, cluster.clock(leader)))
                            .isEmpty());
        }

        /** The start finds damage at an offset, and cuts the log there. */
        void restartWithLogUpTo(SimulatedReplica replica, long offset) {
            cluster.kill(replica, false);
            numbers(replica).loseFrom(offset);
            replica.ballot = replica.ballot.withRepairing(true);
            cluster.start(replica);
        }

        void requireNoLeaderWithout(SimulatedReplica needed) {
            cluster.heal();
            cluster.isolate(needed);
            cluster.run(8000);
            assertThat(others(needed)).noneMatch(replica -> replica.quorum.isLeader());
        }

        SimulatedReplica awaitLeader(SimulatedReplica... not) {
            List<SimulatedReplica> excluded = List.of(not);
            cluster.runUntil(
                    "another leader", PATIENCE, () -> cluster.leader() != null && !excluded.contains(cluster.leader()));
            return cluster.leader();
        }

        void awaitService() {
            cluster.runUntil("a leader serves", PATIENCE, () -> cluster.serving() != null);
        }

        /** Ends the faults: everything must come to order. */
        void end() {
            cluster.dropped = message -> false;
            cluster.heal();
            for (SimulatedReplica replica : cluster.replicas) {
                replica.hangs = replica.paused = false;
                cluster.start(replica);
            }
            cluster.runUntil("all are in step", PATIENCE, () -> cluster.serving() != null && inStep());
        }

        private boolean inStep() {
            DiskLog log = cluster.serving().log;
            return cluster.replicas.stream()
                    .allMatch(each -> each.log.flushedOffset() == log.endOffset() && !each.ballot.repairing());
        }
    }

    private static SimulatedLog numbers(SimulatedReplica replica) {
        return (SimulatedLog) replica.log;
    }

    private static void guards(Supplier<Rules> without, String otherwise, Consumer<Story> story) {
        guards(3, without, otherwise, story);
    }

    /** @param otherwise what happens without the rule */
    private static void guards(int voters, Supplier<Rules> without, String otherwise, Consumer<Story> story) {
        story.accept(new Story(voters, Rules::new));
        assertThatThrownBy(() -> story.accept(new Story(voters, without))).hasMessageContaining(otherwise);
    }

    // ---- what is committed

    /** Raft's figure 8: a majority has an old entry, and still somebody is elected who lacks it. */
    @Test
    void anOldEntryIsNotCommittedByCounting() {
        guards(MutantRules::commitsOldEpochsByCounting, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            cluster.isolate(story.leader);
            story.write(story.leader, 1); // nobody else has it
            cluster.run(10);
            cluster.kill(story.leader, false);
            cluster.heal();
            cluster.dropped = message -> message.message() instanceof Answer;
            SimulatedReplica next = story.awaitLeader(story.leader); // nobody else has its first entry
            SimulatedReplica voter = story.others(story.leader, next).get(0);
            cluster.run(10);
            cluster.kill(next, false);

            long old = story.leader.log.endOffset();
            cluster.dropped = message -> message.message() instanceof Fetched answer
                    && answer.entries() != null
                    && answer.entries().endOffset() > old;
            cluster.start(story.leader);
            cluster.runUntil("the old entry is on two disks", PATIENCE, () -> voter.log.flushedOffset() == old);
            cluster.run(50);
            cluster.kill(story.leader, false);
            cluster.start(next);
            story.awaitLeader(story.leader);
            story.end();
        });
    }

    @Test
    void whatIsOnlyWrittenIsNotConfirmed() {
        guards(MutantRules::confirmsWhatIsWritten, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            story.second.hangs = story.third.hangs = true;
            story.write(story.leader, 3);
            cluster.run(100);
            for (SimulatedReplica replica : List.of(story.second, story.third)) {
                cluster.kill(replica, true);
                numbers(replica).loseFrom(replica.log.flushedOffset());
            }
            cluster.kill(story.leader, false);
            cluster.start(story.second);
            cluster.start(story.third);
            story.awaitLeader(story.leader);
            story.end();
        });
    }

    /** A deposed leader has flushed entries of its own: they say nothing of the new leader's at the same place. */
    @Test
    void aFlushCountsOnlyWhenTheLogsAreEqual() {
        guards(MutantRules::countsFlushesBeforeLogsMatch, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            SimulatedReplica deposed = story.leader;
            cluster.isolate(deposed);
            story.write(deposed, 5);
            SimulatedReplica next = story.awaitLeader(deposed);
            SimulatedReplica other = story.others(deposed, next).get(0);
            story.awaitService();
            cluster.run(1000);
            cluster.heal();
            cluster.isolate(other);
            story.write(next, 3);
            cluster.dropped = message -> message.message() instanceof Answer; // it stays as it is
            cluster.runUntil("it follows", PATIENCE, () -> next.id.equals(deposed.quorum.leader()));
            cluster.run(50);
            cluster.kill(next, false);
            cluster.dropped = message -> false;
            cluster.heal();
            story.awaitLeader(next);
            story.end();
        });
    }

    // ---- who is elected

    @Test
    void whoLacksWhatIsCommittedIsNotElected() {
        guards(MutantRules::electsAnyLog, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            cluster.isolate(story.third);
            story.write(story.leader, 3);
            cluster.run(400);
            cluster.kill(story.leader, false);
            cluster.heal();
            SimulatedReplica has = story.second;
            cluster.dropped = message -> message.from().equals(has.id) && message.message() instanceof VoteRequest;
            cluster.run(6000); // only the other one stands
            story.end();
        });
    }

    @Test
    void aVoteOutlivesTheProcess() {
        Consumer<Story> story = it -> {
            SimulatedCluster cluster = it.cluster;
            SimulatedReplica voter = it.third;
            cluster.kill(it.leader, false);
            cluster.isolate(voter);
            cluster.run(2500);
            int epoch = voter.quorum.epoch() + 5;
            for (SimulatedReplica candidate : List.of(it.second, it.leader)) {
                VoteRequest request = new VoteRequest(epoch, false, new LogEnd(99, 99), -1);
                cluster.deliver(voter, new Envelope(SimulatedCluster.CLUSTER, 0, candidate.id, voter.id, request), 0);
                cluster.run(1);
                cluster.restart(voter);
                cluster.run(2001);
            }
            it.end();
        };
        story.accept(new Story(3, Rules::new));
        Story forgetful = new Story(3, Rules::new);
        forgetful.cluster.forgetsVotes = true;
        assertThatThrownBy(() -> story.accept(forgetful)).hasMessageContaining("two votes of one replica");
    }

    /** It has lost what it had confirmed, so that its word for a shorter log is worth nothing. */
    @Test
    void aReplicaThatLostEntriesElectsNobody() {
        guards(MutantRules::letsEverybodyJudge, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            cluster.isolate(story.third);
            story.write(story.leader, 3);
            cluster.run(400);
            cluster.kill(story.second, false);
            numbers(story.second).loseFrom(story.second.log.endOffset() - 3);
            story.second.ballot = story.second.ballot.withRepairing(true);
            cluster.kill(story.leader, false);
            cluster.heal();
            cluster.start(story.second);
            cluster.run(8000);
            assertThat(cluster.leader()).as("there is no majority that knows").isNull();
            story.end();
        });
    }

    /** The confirmation of an earlier process reaches the leader when the replica has lost those entries, and counts again. */
    @Test
    void aReplicaRepairsUntilItHasAllThatItMayHaveConfirmed() {
        guards(MutantRules::repairsUpToTheMark, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            SimulatedReplica damaged = story.second;
            long before = story.leader.log.endOffset();
            cluster.isolate(story.third);
            damaged.hangs = true;
            story.write(story.leader, 3);
            cluster.run(50);
            List<Envelope> late = new ArrayList<>();
            cluster.dropped = message -> message.from().equals(damaged.id) && late.add(message);
            damaged.hangs = false;
            cluster.run(50);
            cluster.dropped = message -> message.message() instanceof Fetched answer && answer.from() > before;
            story.restartWithLogUpTo(damaged, before);
            cluster.runUntil("it has one entry again", PATIENCE, () -> damaged.log.flushedOffset() > before);
            cluster.run(10);
            late.forEach(message -> cluster.deliver(story.leader, message, 0));
            cluster.run(10);
            cluster.kill(story.leader, false);
            cluster.heal();
            cluster.run(8000);
            story.end();
        });
    }

    /** It has fetched again what it had lost, is elected before its flush ends, and loses power. */
    @Test
    void anElectedReplicaRepairsUntilItsLogIsFlushed() {
        guards(MutantRules::repairsWithoutFlush, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            SimulatedReplica first = story.leader;
            SimulatedReplica damaged = story.second;
            long before = first.log.endOffset();
            cluster.dropped = message -> message.to().equals(story.third.id) && message.message() instanceof Answer;
            story.write(first, 3);
            cluster.run(400);
            story.restartWithLogUpTo(damaged, before);
            damaged.hangs = true;
            cluster.runUntil("it has written all again", PATIENCE, () -> damaged.log.endOffset() == before + 3);
            cluster.step(first, () -> first.quorum.handOver(damaged.id, cluster.clock(first)));
            assertThat(story.awaitLeader(first)).isSameAs(damaged);
            cluster.kill(first, false);
            cluster.kill(damaged, false);
            numbers(damaged).loseFrom(damaged.log.flushedOffset());
            cluster.start(damaged);
            cluster.run(8000);
            story.end();
        });
    }

    /** One old voter has missed the entry that adds a voter, and the others have lost it: they take themselves for all. */
    @Test
    void aNewVoterIsNotPassedOverByThoseWhoHaveLostItsEntry() {
        for (int voters : new int[] {3, 5}) {
            guards(voters, MutantRules::forgetsLostVoters, LOST, story -> {
                SimulatedCluster cluster = story.cluster;
                List<SimulatedReplica> others = story.others(story.leader, story.third);
                List<SimulatedReplica> missing = others.subList(0, others.size() / 2 + 1);
                VoterSet all = story.leader.log.voters();
                story.changeVoters(all.without(story.third.id));
                cluster.run(1000);
                long beforeThird = story.leader.log.endOffset();
                for (SimulatedReplica replica : cluster.replicas) numbers(replica).knownCommitted = beforeThird;
                missing.forEach(cluster::isolate);
                story.changeVoters(all);
                story.write(story.leader, 3);
                cluster.run(400);
                for (SimulatedReplica old : story.others(story.third)) {
                    if (!missing.contains(old)) story.restartWithLogUpTo(old, beforeThird);
                }
                story.requireNoLeaderWithout(story.third);
                assertThat(story.leader.quorum.hasLostVoters()).isTrue();
                story.end();
                assertThat(story.leader.quorum.hasLostVoters()).isFalse();
            });
        }
    }

    /** Raft's figure 8 again: a log that is later than the change, but earlier than its commitment, may lack the change. */
    @Test
    void aLostChangeOfVotersCountsWithTheEpochInWhichItWasConfirmed() {
        guards(5, MutantRules::forgetsLostVoters, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            SimulatedReplica first = story.leader;
            SimulatedReplica added = story.third;
            VoterSet all = first.log.voters();
            story.changeVoters(all.without(added.id));
            cluster.run(1000);
            long beforeChange = first.log.endOffset();
            for (SimulatedReplica replica : cluster.replicas) numbers(replica).knownCommitted = beforeChange;
            story.others(first, added).forEach(cluster::isolate);
            story.changeVoters(all);
            cluster.run(400);
            cluster.kill(first, false);
            cluster.kill(added, false);
            cluster.heal();
            cluster.dropped = message -> message.message() instanceof Answer;
            SimulatedReplica next = story.awaitLeader(first); // nobody else gets its first entry
            cluster.run(10);
            cluster.kill(next, false);

            SimulatedReplica witness = story.others(first, added, next).get(0);
            cluster.kill(story.others(first, added, next).get(1), false);
            cluster.dropped = message -> false;
            cluster.start(first);
            cluster.start(added);
            story.awaitService();
            story.restartWithLogUpTo(first, beforeChange);
            story.restartWithLogUpTo(witness, beforeChange);
            story.others(added).forEach(cluster::start);
            story.requireNoLeaderWithout(added);
            story.end();
        });
    }

    /** Only the old leader has the removal. The others go on without it, and all but the removed one lose what they commit. */
    @Test
    void aVoterWhoseRemovalWasNeverCommittedIsNotPassedOver() {
        for (int voters : new int[] {3, 5}) {
            guards(voters, MutantRules::passesOverRemovedVoter, LOST, story -> {
                SimulatedCluster cluster = story.cluster;
                SimulatedReplica removed = story.third;
                List<SimulatedReplica> losing =
                        story.others(story.leader, removed).subList(0, voters / 2);
                long beforeChange = story.leader.log.endOffset();
                for (SimulatedReplica other : story.others(removed)) {
                    if (!losing.contains(other)) cluster.isolate(other);
                }
                story.changeVoters(story.leader.log.voters().without(removed.id));
                story.write(story.awaitLeader(story.leader), 3);
                cluster.run(1000);
                cluster.kill(removed, false);
                for (SimulatedReplica loser : losing) story.restartWithLogUpTo(loser, beforeChange);
                story.requireNoLeaderWithout(removed);
                story.end();
            });
        }
    }

    /** A replica confirms a removal and loses it. It goes on with a leader that never had the removal, and is damaged again. */
    @Test
    void aRemovalThatWasLostAndThenReplacedIsNotClaimed() {
        loseARemovalAndWhatReplacedIt(false);
        assertThatThrownBy(() -> loseARemovalAndWhatReplacedIt(true)).hasMessageContaining(LOST);
    }

    private static void loseARemovalAndWhatReplacedIt(boolean keepsVotersEnd) {
        Story story = new Story(5, Rules::new);
        SimulatedCluster cluster = story.cluster;
        SimulatedReplica first = story.leader, twice = story.second, removed = story.third;
        SimulatedReplica once = story.others(first, twice, removed).get(0);
        SimulatedReplica behind = story.others(first, twice, removed).get(1);
        long beforeChange = first.log.endOffset();
        for (SimulatedReplica other : story.others(first, twice)) {
            cluster.cut(first, other);
            cluster.cut(twice, other);
        }
        cluster.dropped = message -> message.to().equals(behind.id) && message.message() instanceof Answer
                || message.from().equals(behind.id) && message.message() instanceof VoteRequest;
        story.changeVoters(first.log.voters().without(removed.id));
        SimulatedReplica next = story.awaitLeader(first);
        LogEnd removal = twice.ballot.votersEnd();
        cluster.heal();
        cluster.isolate(first);
        story.restartWithLogUpTo(twice, beforeChange);
        story.write(next, 3);
        cluster.runUntil("the others commit", PATIENCE, () -> cluster.committedEnd > beforeChange + 3);
        cluster.kill(removed, false);
        if (keepsVotersEnd) twice.ballot = twice.ballot.withVotersEnd(removal);
        story.restartWithLogUpTo(twice, beforeChange);
        story.restartWithLogUpTo(once, beforeChange);
        story.requireNoLeaderWithout(removed);
        story.end();
    }

    /** The ballot then has the removal's offset with a later epoch, and no log has such an entry. */
    @Test
    void aVoterWhoseRemovalALaterEpochCommittedIsNotWaitedFor() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        long beforeChange = story.leader.log.endOffset();
        cluster.kill(story.third, false);
        cluster.kill(story.second, false);
        story.changeVoters(story.leader.log.voters().without(story.third.id));
        cluster.kill(story.leader, false);
        cluster.start(story.leader);
        cluster.start(story.second);
        story.awaitService();
        cluster.run(1000);
        cluster.kill(story.leader, false);
        story.restartWithLogUpTo(story.second, beforeChange);
        cluster.start(story.leader);
        story.awaitService();
    }

    /** Nobody knows any more that the removal is committed, and one of the two that are left has lost it. */
    @Test
    void aVoterWhoseRemovalWasCommittedIsNotWaitedFor() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        long beforeChange = story.leader.log.endOffset();
        cluster.kill(story.third, false);
        story.changeVoters(story.leader.log.voters().without(story.third.id));
        cluster.run(1000);
        cluster.kill(story.leader, false);
        story.restartWithLogUpTo(story.second, beforeChange);
        cluster.start(story.leader);
        story.awaitService();
    }

    /** Nobody may have that change any more, and nobody needs it. */
    @Test
    void aChangeOfVotersThatWasTakenBackIsNotWaitedFor() {
        Story story = new Story(5, Rules::new);
        SimulatedCluster cluster = story.cluster;
        SimulatedReplica first = story.leader;
        long beforeChange = first.log.endOffset();
        for (SimulatedReplica other : story.others(first, story.second)) {
            cluster.cut(first, other);
            cluster.cut(story.second, other);
        }
        story.changeVoters(first.log.voters().without(story.third.id));
        cluster.run(400);
        assertThat(story.second.ballot.votersEnd().offset()).isGreaterThan(beforeChange);
        story.awaitLeader(first, story.second);
        cluster.heal();
        cluster.run(3000);
        for (SimulatedReplica replica : cluster.replicas) story.restartWithLogUpTo(replica, beforeChange);
        assertThat(cluster.replicas).noneMatch(replica -> replica.quorum.hasLostVoters());
    }

    @Test
    void aLeaderThatLosesAChangeWhichOnlyItHadDoesNotWaitForIt() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        VoterSet all = story.leader.log.voters();
        story.changeVoters(all.without(story.third.id));
        cluster.run(1000);
        long beforeChange = story.leader.log.endOffset();
        cluster.isolate(story.leader);
        story.changeVoters(all);
        cluster.run(400);
        story.restartWithLogUpTo(story.leader, beforeChange);
        story.end();
    }

    /** With {@code store.flush=async} a change that was only written could be gone on all replicas at once. */
    @Test
    void aChangeOfVotersIsNotCommittedBeforeItIsFlushed() {
        guards(MutantRules::confirmsUnflushedVoters, "the change waits", story -> {
            SimulatedReplica leader = story.leader;
            for (SimulatedReplica replica : story.cluster.replicas) replica.hangs = numbers(replica).isAsync = true;
            story.write(leader, 1);
            story.cluster.run(100);
            long beforeChange = leader.log.endOffset();
            story.changeVoters(leader.log.voters().without(story.third.id));
            story.cluster.run(400);
            assertThat(leader.quorum.mark()).as("the change waits").isEqualTo(beforeChange);
            story.end();
        });
    }

    @Test
    void whenAllHaveLostSomethingTheyGoOnWithTheLongestLog() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        story.write(story.leader, 6);
        cluster.run(400);
        for (SimulatedReplica replica : cluster.replicas) cluster.kill(replica, true);
        long longest = story.leader.log.endOffset();
        for (SimulatedReplica replica : cluster.replicas) {
            replica.ballot = replica.ballot.withRepairing(true);
        }
        numbers(story.second).loseFrom(longest - 2);
        numbers(story.third).loseFrom(longest - 4);
        cluster.start(story.second);
        cluster.start(story.third);
        cluster.run(8000);
        assertThat(cluster.leader()).isNull();
        cluster.start(story.leader);
        cluster.runUntil("one of them leads", PATIENCE, () -> cluster.leader() != null);
        assertThat(cluster.leader()).isSameAs(story.leader);
        story.end();
    }

    @Test
    void anEmptiedDiskIsAnotherReplica() {
        for (boolean keepsItsId : new boolean[] {false, true}) {
            Story story = new Story(3, Rules::new);
            SimulatedCluster cluster = story.cluster;
            cluster.isolate(story.third);
            story.write(story.leader, 3);
            cluster.run(400);
            ReplicaId old = story.second.id;
            cluster.kill(story.second, false);
            cluster.keepsIds = keepsItsId;
            cluster.empty(story.second);
            cluster.kill(story.leader, false);
            cluster.heal();
            cluster.start(story.second);
            if (keepsItsId) {
                assertThatThrownBy(() -> cluster.run(8000)).hasMessageContaining("lacks what was committed");
                continue;
            }
            cluster.run(8000);
            assertThat(cluster.leader()).isNull();
            cluster.start(story.leader);
            story.awaitService();
            SimulatedReplica leader = cluster.serving();
            cluster.step(
                    story.second,
                    () -> story.second.quorum.hear(leader.quorum.epoch(), leader.id, cluster.clock(story.second)));
            cluster.run(2000);
            change(cluster, leader, leader.log.voters().without(old));
            cluster.run(500);
            change(cluster, leader, leader.log.voters().with(story.second.id));
            story.end();
        }
    }

    private static void change(SimulatedCluster cluster, SimulatedReplica leader, VoterSet next) {
        cluster.step(
                leader,
                () -> assertThat(leader.quorum.changeVoters(next, cluster.clock(leader)))
                        .isEmpty());
    }

    // ---- whom a follower believes

    /** An old answer says that the logs have parted; since then they were made equal, and more was committed. */
    @Test
    void anAnswerToAnEarlierRequestIsNotTaken() {
        guards(MutantRules::takesAnyAnswer, "would truncate the log", story -> {
            SimulatedCluster cluster = story.cluster;
            SimulatedReplica deposed = story.leader;
            cluster.isolate(deposed);
            story.write(deposed, 5);
            story.awaitLeader(deposed);
            story.awaitService();
            cluster.run(1000);
            List<Envelope> parted = new ArrayList<>();
            cluster.dropped = message -> {
                if (message.message() instanceof Message.Diverged) parted.add(message);
                return false;
            };
            cluster.heal();
            cluster.runUntil(
                    "it is in step",
                    PATIENCE,
                    () -> deposed.log.flushedOffset() == cluster.leader().log.endOffset());
            story.write(cluster.leader(), 3);
            cluster.run(1000);
            cluster.deliver(deposed, parted.get(0), 0);
            cluster.run(100);
            story.end();
        });
    }

    /** Each answer with entries fills the link for four seconds, and whatever is sent later waits behind it. */
    @Test
    void aFollowerBehindASlowLinkCatchesUpAndIsSentNothingTwice() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        SimulatedReplica slow = story.third;
        List<Envelope> brought = new ArrayList<>();
        double[] freeAtMillis = {0};
        cluster.dropped = message -> {
            if (!message.from().equals(story.leader.id) || !message.to().equals(slow.id)) return false;
            if (bringsEntries(message)) brought.add(message);
            double nowMillis = cluster.nowNanos / 1e6;
            freeAtMillis[0] = Math.max(freeAtMillis[0], nowMillis) + (bringsEntries(message) ? 4000 : 1);
            cluster.deliver(slow, message, freeAtMillis[0] - nowMillis);
            return true;
        };
        story.write(story.leader, 3);
        long end = story.leader.log.endOffset();
        cluster.runUntil("it has caught up", 13_000, () -> slow.log.flushedOffset() == end);
        assertThat(brought).hasSize(3);
        assertThat(cluster.serving()).isSameAs(story.leader);
    }

    @Test
    void entriesThatWereLostOnTheirWayComeAgainWithinTheLease() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        long before = cluster.committedEnd;
        cluster.dropped = QuorumScenariosTest::bringsEntries;
        story.write(story.leader, 1);
        cluster.run(10);
        cluster.dropped = message -> false;
        cluster.runUntil("it is committed", 1500, () -> cluster.committedEnd > before);
        assertThat(cluster.serving()).isSameAs(story.leader);
    }

    private static boolean bringsEntries(Envelope envelope) {
        return envelope.message() instanceof Fetched answer && answer.entries() != null;
    }

    @Test
    void anAnswerOfAnEarlierLeaderIsNotTaken() {
        guards(MutantRules::takesAnyAnswerOfAnyLeader, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            List<Envelope> late = new ArrayList<>();
            cluster.dropped = message -> {
                boolean brings = message.message() instanceof Fetched answer && answer.entries() != null;
                if (brings) late.add(message);
                return brings;
            };
            story.write(story.leader, 1);
            cluster.run(5);
            cluster.kill(story.leader, false);
            SimulatedReplica next = story.awaitLeader(story.leader);
            SimulatedReplica follower = story.others(story.leader, next).get(0);
            cluster.runUntil("it follows", PATIENCE, () -> next.id.equals(follower.quorum.leader()));
            cluster.run(50);
            Envelope old = late.stream()
                    .filter(message -> message.to().equals(follower.id))
                    .findFirst()
                    .orElseThrow();
            cluster.dropped = message -> message.message() instanceof Fetch || message.message() instanceof Answer;
            cluster.deliver(follower, old, 0);
            cluster.run(100);
            cluster.kill(next, false);
            cluster.dropped = message -> false;
            cluster.start(story.leader);
            story.awaitLeader(next);
            story.end();
        });
    }

    @Test
    void whatPartsFromTheLeadersLogIsCut() {
        Consumer<Story> story = it -> {
            SimulatedCluster cluster = it.cluster;
            cluster.isolate(it.leader);
            it.write(it.leader, 5);
            it.awaitLeader(it.leader);
            it.end();
        };
        story.accept(new Story(3, Rules::new));
        Story uncut = new Story(3, Rules::new);
        numbers(uncut.leader).isNeverCut = true;
        assertThatThrownBy(() -> story.accept(uncut)).hasMessageContaining("all are in step");
    }

    // ---- who serves

    @Test
    void aPromiseOutlivesTheProcess() {
        guards(MutantRules::forgetsPromisesAtStart, TWO, story -> {
            SimulatedCluster cluster = story.cluster;
            cluster.isolate(story.leader);
            cluster.restart(story.second);
            cluster.restart(story.third);
            story.awaitLeader(story.leader);
            story.awaitService();
            story.end();
        });
    }

    @Test
    void whoHasPromisedSomethingElectsNobodyElse() {
        guards(MutantRules::electsInSpiteOfPromises, TWO, story -> {
            SimulatedCluster cluster = story.cluster;
            cluster.cut(story.leader, story.third);
            cluster.cut(story.third, story.leader);
            cluster.run(4000); // the third one would like to lead, and the second one hears its leader
            story.end();
        });
    }

    /** The vote that it had asked for comes when it has heard its leader again. */
    @Test
    void hearingTheLeaderEndsATrial() {
        guards(MutantRules::standsAfterHearingItsLeader, TWO, story -> {
            SimulatedCluster cluster = story.cluster;
            cluster.isolate(story.leader);
            List<Envelope> votes = new ArrayList<>();
            cluster.dropped = message -> {
                boolean granted = message.message() instanceof VoteAnswer vote && vote.trial() && vote.granted();
                if (granted) votes.add(message);
                return granted;
            };
            cluster.runUntil("a trial", PATIENCE, () -> !votes.isEmpty());
            SimulatedReplica stands = cluster.replicas.stream()
                    .filter(each -> each.id.equals(votes.get(0).to()))
                    .findFirst()
                    .orElseThrow();
            SimulatedReplica voter = story.others(story.leader, stands).get(0);
            cluster.heal();
            cluster.cut(story.leader, voter);
            cluster.cut(voter, story.leader);
            cluster.runUntil("the leader serves again", 3000, () -> cluster.serves(story.leader));
            cluster.isolate(story.leader);
            cluster.deliver(stands, votes.get(0), 0);
            cluster.dropped = message -> false;
            cluster.run(1500);
            story.end();
        });
    }

    @Test
    void aLeaderThatIsCutOffServesNobodyWhenAnotherOneDoes() {
        guards(MutantRules::servesWithoutLease, TWO, story -> {
            story.cluster.isolate(story.leader);
            story.awaitLeader(story.leader);
            story.awaitService();
            story.end();
        });
    }

    /** Before that it does not know what its predecessor has committed, and might deliver again what was acknowledged. */
    @Test
    void aLeaderServesWhenItHasCommittedSomethingItself() {
        guards(MutantRules::servesBeforeItCommits, "serves and knows not all", story -> {
            SimulatedCluster cluster = story.cluster;
            long before = cluster.committedEnd;
            story.write(story.leader, 1);
            cluster.runUntil("it is committed", 100, () -> cluster.committedEnd > before);
            cluster.kill(story.leader, false);
            story.second.hangs = story.third.hangs = true;
            story.awaitLeader(story.leader);
            cluster.run(1500);
            story.end();
        });
    }

    @Test
    void aLeaderWithAHangingDiskMakesRoom() {
        guards(MutantRules::leadsWithAHangingDisk, "not within", story -> {
            story.leader.hangs = true;
            story.write(story.leader, 3);
            story.awaitLeader(story.leader);
            story.end();
        });
    }

    @Test
    void aLeaderWithAFullDiskMakesRoom() {
        guards(MutantRules::leadsWithAFullDisk, "not within", story -> {
            story.leader.log.fill(true);
            SimulatedReplica next = story.awaitLeader(story.leader);
            story.awaitService();
            long before = story.cluster.committedEnd;
            story.write(next, 3);
            story.cluster.run(50);
            assertThat(story.cluster.committedEnd).isEqualTo(before + 3);
            story.leader.log.fill(false);
            story.end();
        });
    }

    /** Its refusals would reach senders whose messages the next leader takes. */
    @Test
    void aLeaderTellsClientsNothingOnceItsDiskIsFull() {
        Story story = new Story(3, Rules::new);
        story.cluster.run(500);
        story.leader.log.fill(true);
        assertThat(story.leader.quorum.mayServe(story.cluster.clock(story.leader)))
                .isFalse();
    }

    /** It cannot write the first entry of its epoch. The one that has room gets from it what it lacks, then leads. */
    @Test
    void whoIsElectedWithAFullDiskGivesItsLogToOneThatHasRoom() {
        guards(MutantRules::leadsWithAFullDisk, "not within", story -> {
            SimulatedCluster cluster = story.cluster;
            cluster.isolate(story.third);
            story.write(story.leader, 3);
            cluster.run(50);
            story.second.log.fill(true);
            cluster.kill(story.leader, false);
            cluster.heal();
            // stepping down and another election would take two more leases
            cluster.runUntil("the one with room leads", 5000, () -> cluster.leader() == story.third);
            cluster.start(story.leader);
            story.awaitService();
            story.second.log.fill(false);
            story.end();
        });
    }

    /** A log cannot go on more than 65,536 epochs above its last entry, and each leader without room uses one up. */
    @Test
    void electionsBecomeRareWhileNoDiskHasRoomForAnEpoch() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        for (SimulatedReplica replica : cluster.replicas) replica.log.fill(true);
        cluster.step(story.leader, () -> story.leader.quorum.handOver(story.second.id, cluster.clock(story.leader)));
        cluster.run(3_000_000);
        int epoch = story.leader.quorum.epoch();

        cluster.run(600_000);

        assertThat(story.leader.quorum.epoch() - epoch).isBetween(1, 29); // rare, but a freed disk gets its turn
        for (SimulatedReplica replica : cluster.replicas) replica.log.fill(false);
        story.end();
    }

    /** Only consumers can free the disks of the others, so somebody has to serve them. */
    @Test
    void whoIsElectedWithAFullDiskGivesWayToDisksThatOnlyRefuseMessages() {
        for (int voters : new int[] {3, 5}) {
            Story story = new Story(voters, Rules::new);
            SimulatedCluster cluster = story.cluster;
            for (SimulatedReplica replica : cluster.replicas) numbers(replica).refusesMessages = true;
            story.second.log.fill(true);
            story.third.log.fill(voters == 5);
            cluster.step(
                    story.leader, () -> story.leader.quorum.handOver(story.second.id, cluster.clock(story.leader)));
            assertThat(story.awaitLeader(story.leader)).isSameAs(story.second);
            story.awaitService();
            for (SimulatedReplica replica : cluster.replicas) replica.log.fill(false);
            story.end();
        }
    }

    @Test
    void fullDisksOfAMinoritySlowNobody() {
        Story story = new Story(5, Rules::new);
        story.second.log.fill(true);
        story.third.log.fill(true);
        for (int i = 0; i < 100; i++) {
            long before = story.cluster.committedEnd;
            story.write(story.leader, 1);
            story.cluster.run(20);
            assertThat(story.cluster.committedEnd).isEqualTo(before + 1);
        }
        assertThat(story.leader.quorum.pressureOfOthers()).isZero();
        story.second.log.fill(false);
        story.third.log.fill(false);
        story.end();
    }

    @Test
    void aNewLeaderThatHasHeardOnlyAFullDiskRefusesNobody() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        cluster.cut(story.third, story.second);
        story.leader.log.fill(true);
        cluster.step(story.leader, () -> story.leader.quorum.handOver(story.second.id, cluster.clock(story.leader)));
        assertThat(story.awaitLeader(story.leader)).isSameAs(story.second);
        for (int i = 0; i < 10; i++) {
            cluster.run(50);
            assertThat(story.second.quorum.pressureOfOthers()).isZero();
        }
        cluster.run(1000);
        assertThat(story.second.quorum.pressureOfOthers())
                .as("when the third replica stays away")
                .isEqualTo(QuorumLog.FULL);
        story.leader.log.fill(false);
        story.end();
    }

    /** The leader stays in office, so that it can refuse senders with a reason; with the disks' room all goes on by itself. */
    @Test
    void fullDisksOfAMajorityAreKnownToTheLeader() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        story.second.log.fill(true);
        story.third.log.fill(true);
        story.write(story.leader, 1);
        cluster.run(1000);
        for (int i = 0; i < 20; i++) {
            assertThat(story.leader.quorum.pressureOfOthers()).isEqualTo(QuorumLog.FULL);
            assertThat(cluster.serving()).isSameAs(story.leader);
            cluster.run(500);
        }
        story.second.log.fill(false);
        long before = cluster.committedEnd;
        cluster.runUntil("it is committed", 1000, () -> cluster.committedEnd > before);
        cluster.kill(story.leader, false);
        SimulatedReplica next = story.awaitLeader(story.leader);
        assertThat(next.quorum.pressureOfOthers())
                .as("before anybody was heard")
                .isZero();
        cluster.start(story.leader);
        story.awaitService();
        cluster.run(500);
        assertThat(cluster.serving().quorum.pressureOfOthers()).isZero();
        story.third.log.fill(false);
        story.end();
    }

    @Test
    void anotherReplicaTakesOverWithinMilliseconds() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        for (int move = 0; move < 20; move++) {
            SimulatedReplica from = cluster.serving();
            SimulatedReplica to = story.others(from).get(move % 2);
            story.write(from, 3);
            cluster.step(
                    from,
                    () -> assertThat(from.quorum.handOver(to.id, cluster.clock(from)))
                            .isEmpty());
            assertThat(cluster.serves(from)).isFalse();
            cluster.runUntil("the other one serves", 200, () -> cluster.serving() == to);
            cluster.run(500);
        }
        story.end();
    }

    // ---- who votes

    @Test
    void votersChangeOneAtATime() {
        guards(MutantRules::changesVotersTwiceAtOnce, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            SimulatedReplica alone = story.leader;
            cluster.isolate(alone);
            for (SimulatedReplica removed : List.of(story.second, story.third)) {
                cluster.step(
                        alone,
                        () -> alone.quorum.changeVoters(alone.log.voters().without(removed.id), cluster.clock(alone)));
            }
            story.write(alone, 1);
            story.awaitLeader(alone);
            story.awaitService();
            cluster.heal();
            cluster.run(5000);
            assertThat(cluster.serving().log.voters().size()).isEqualTo(3);
            story.end();
        });
    }

    /** Two leaders begin a change each; their majorities need not meet (the mistake in Raft's first description). */
    @Test
    void votersChangeAfterSomethingIsCommittedInTheEpoch() {
        guards(4, MutantRules::changesVotersBeforeItCommits, LOST, story -> {
            SimulatedCluster cluster = story.cluster;
            SimulatedReplica first = story.leader;
            SimulatedReplica learner = cluster.add();
            cluster.start(learner);
            cluster.step(learner, () -> learner.quorum.hear(first.quorum.epoch(), first.id, cluster.clock(learner)));
            cluster.run(1000);
            List<SimulatedReplica> three = story.others(first, learner);
            for (SimulatedReplica other : three) {
                for (SimulatedReplica apart : List.of(first, learner)) {
                    cluster.cut(other, apart);
                    cluster.cut(apart, other);
                }
            }
            cluster.step(
                    first,
                    () -> assertThat(first.quorum.changeVoters(
                                    first.log.voters().with(learner.id), cluster.clock(first)))
                            .isEmpty());
            cluster.run(50);
            cluster.elected = () -> { // one of the two others never hears what the new leader writes
                SimulatedReplica left =
                        story.others(first, learner, cluster.leader()).get(1);
                cluster.cut(cluster.leader(), left);
                cluster.cut(left, cluster.leader());
            };
            SimulatedReplica next = story.awaitLeader(first, learner);
            cluster.elected = () -> {};
            List<SimulatedReplica> rest = story.others(first, learner, next);
            SimulatedReplica left = rest.get(1);
            cluster.run(20);
            cluster.step(next, () -> next.quorum.changeVoters(next.log.voters().without(left.id), cluster.clock(next)));
            cluster.run(50);
            cluster.kill(next, false);
            cluster.kill(rest.get(0), false);
            cluster.heal();
            cluster.run(9000);
            cluster.start(next);
            cluster.start(rest.get(0));
            cluster.runUntil("a leader serves", PATIENCE, () -> cluster.serving() != null);
        });
    }

    /** Each replaced disk is another replica, and a leader may stay in office for months. */
    @Test
    void aLeaderTakesANewReplicaHoweverManyHaveGone() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        SimulatedReplica leader = story.leader;
        for (int i = 1; i <= 20; i++) {
            SimulatedReplica added = cluster.add();
            cluster.start(added);
            cluster.step(added, () -> added.quorum.hear(leader.quorum.epoch(), leader.id, cluster.clock(added)));
            Supplier<Boolean> isInStep = () -> leader.quorum.isInStep(added.id, cluster.clock(leader));
            cluster.runUntil("new replica " + i + " is in step", PATIENCE, isInStep);
            cluster.kill(added, false);
        }
        assertThat(cluster.serving()).isSameAs(leader);
    }

    @Test
    void aSpareFollowerThatKeepsUpIsInStepAllTheTime() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        cluster.messageMillis = () -> 0.1;
        cluster.flushMillis = () -> 0.5;
        for (int step = 0; step < 1_000; step++) {
            if (step % 100 == 0) story.write(story.leader, 1);
            cluster.run(0.1);
            for (SimulatedReplica other : story.others(story.leader)) {
                assertThat(story.leader.quorum.isInStep(other.id, cluster.clock(story.leader)))
                        .isTrue();
            }
        }
    }

    @Test
    void aSpareFollowerWaitsOnlyWhileTheNeededOneConfirms() {
        Story story = new Story(3, Rules::new);
        SimulatedCluster cluster = story.cluster;
        cluster.messageMillis = () -> 0.1;
        cluster.flushMillis = () -> 0.5;
        cluster.run(500);
        for (int step = 0; step < 8; step++) {
            story.write(story.leader, 1);
            cluster.run(1.5);
        }
        List<SimulatedReplica> withAll = story.others(story.leader).stream()
                .filter(other -> other.log.endOffset() == story.leader.log.endOffset())
                .toList();
        assertThat(withAll).hasSize(1);

        SimulatedReplica spare = story.others(story.leader).stream()
                .filter(other -> !withAll.contains(other))
                .findFirst()
                .orElseThrow();
        long had = spare.log.endOffset();
        withAll.get(0).hangs = true;
        story.write(story.leader, 1);
        cluster.run(2.5);
        assertThat(spare.log.endOffset()).isGreaterThan(had);
        cluster.run(30); // an answer of this log has only a few entries
        assertThat(story.leader.quorum.mark()).isEqualTo(story.leader.log.endOffset());
    }

    @Test
    void aFollowerThatReachesTheMarkOfAMinuteAgoIsNotInStep() {
        long second = 1_000_000_000L;
        Progress progress = new Progress();
        progress.matched(true);
        progress.answered(1, 0, 1_000);
        progress.answered(2, 60 * second, 1_000_000);
        progress.flushed(1_000, 60 * second); // a Flushed between two fetches
        assertThat(progress.isInStep(59 * second)).isFalse();
    }
}
