package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.cluster.disk.QuorumFile;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.cluster.quorum.Ballot;
import org.larchmq.cluster.quorum.Identity;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.MemoryDisk;

/** A command or a stop comes while the cluster is in the middle of something else. */
@Tag("slow")
class TwoThingsAtOnceTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    private final List<TestMember> running = new ArrayList<>();

    /** Returns the leader. @param beginsEpoch is told the index of a member, on its loop, while it writes an epoch's start */
    private TestMember start(int count, IntConsumer beginsEpoch) {
        for (int i = 0; i < count; i++) {
            int index = i;
            Disk disk = WatchedDisk.whenUsedBy(
                    new MemoryDisk(1L << 30), LogOfLife.class, "startEpoch", () -> beginsEpoch.accept(index));
            Options options = i == 0 ? Options.first() : Options.joining(running.get(0));
            running.add(members.start(options.on(disk, 0), Extras.NONE));
        }
        return TestMembers.settled(running);
    }

    private record Stop(TestMember member, CompletableFuture<Boolean> kept) {}

    @Test
    void aBrokerThatIsStoppedWhileItTakesOverPassesNonPersistentMessagesOn() throws Exception {
        AtomicBoolean stopsNext = new AtomicBoolean();
        CompletableFuture<Stop> stopping = new CompletableFuture<>();
        TestMember leader = start(3, index -> {
            if (!stopsNext.getAndSet(false)) return;
            stopping.complete(new Stop(running.get(index), running.get(index).leave()));
        });
        leader.send(false);
        stopsNext.set(true);
        TestMember.await("a move begins", () -> leader.answer("move").startsWith("done="));

        Stop stop = stopping.get(60, TimeUnit.SECONDS);
        assertThat(stop.kept().get(60, TimeUnit.SECONDS)).isTrue();
        TestMembers.leaderOf(running); // a broker closes its clients' connections first, which takes time
        stop.member().close();
        running.remove(stop.member());
        TestMembers.leaderOf(running).awaitMessage();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStopWhoseTakeoverFailsReportsALossUnlessAllIsPersistent(boolean persistent) throws Exception {
        AtomicBoolean stopsNext = new AtomicBoolean();
        CompletableFuture<Stop> stopping = new CompletableFuture<>();
        CompletableFuture<Void> isAlone = new CompletableFuture<>();
        TestMember leader = start(2, index -> {
            if (!stopsNext.getAndSet(false)) return;
            running.get(index).clock.slowDown(1_000); // it is still in office when its loop goes on
            stopping.complete(new Stop(running.get(index), running.get(index).leave()));
            isAlone.join();
        });
        leader.send(persistent);
        try (SaidInLog log = new SaidInLog()) {
            stopsNext.set(true);
            TestMember.await("a move begins", () -> leader.answer("move").startsWith("done="));
            Stop stop = stopping.get(60, TimeUnit.SECONDS);
            running.get(1 - running.indexOf(stop.member())).close();
            long reportedBefore = log.count("LMQ504");
            isAlone.complete(null);
            stop.member().answer("status"); // the stop has begun when this is answered
            stop.member().skipSeconds(10);

            assertThat(stop.kept().get(60, TimeUnit.SECONDS)).isEqualTo(persistent);
            assertThat(log.count("LMQ504") - reportedBefore).isEqualTo(persistent ? 0 : 1);
        } finally {
            isAlone.complete(null);
        }
    }

    /** A broker closes the connections of its clients between these two steps of its stop. */
    @Test
    void aFollowerThatHasLeftAndIsNotClosedYetDoesNotTakeOver() throws Exception {
        AtomicBoolean[] hasBegunEpoch = {new AtomicBoolean(), new AtomicBoolean(), new AtomicBoolean()};
        TestMember leader = start(3, index -> hasBegunEpoch[index].set(true));
        int follower = (running.indexOf(leader) + 1) % 3;
        String id = running.get(follower).id();
        assertThat(running.get(follower).leave().get(60, TimeUnit.SECONDS)).isTrue();
        hasBegunEpoch[follower].set(false);

        int epoch = epochOf(leader);
        if (leader.answer("move " + id).startsWith("done=")) { // refused when the leader has missed it already
            TestMember.await("a new epoch begins", () -> epochOf(TestMembers.leaderOf(running)) > epoch);
        }
        assertThat(hasBegunEpoch[follower]).isFalse();
    }

    private static int epochOf(TestMember member) {
        return Integer.parseInt(member.answer("status").replaceAll("(?s).*\tepoch=(\\d+).*", "$1"));
    }

    @Test
    void aRemovalWaitsForAMoveThatIsUnderWay() {
        start(3, index -> {});
        String[] answers = new String[1];
        TestMember.await("a move begins", () -> {
            TestMember leader = TestMembers.leaderOf(running);
            String next = running.get((running.indexOf(leader) + 1) % 3).id();
            answers[0] = leader.answersAfter("move " + next, "remove " + next);
            return !answers[0].isEmpty();
        });
        assertThat(answers[0]).startsWith("again=").contains("\treplicas=3");
    }

    /** It would stop and count as a voter for good: another removal says that it is done already. */
    @Test
    void aLearnerWhoseRemovalIsNotCommittedYetGetsNoVote() {
        TestMember leader = start(2, index -> {});
        TestMember away = running.remove(1 - running.indexOf(leader));
        ReplicaId id = new ReplicaId(7);
        Options options = Options.joining(leader);
        long clusterId =
                QuorumFile.open(leader.options.disk(), "cluster").identity().clusterId();
        options.disk().createDirectories("cluster");
        QuorumFile.create(options.disk(), "cluster", new Identity(clusterId, 0, id), Ballot.NEW);

        away.close();
        assertThat(leader.answer("remove " + id)).startsWith("again=");
        running.add(members.start(options, Extras.NONE));
        TestMember.await(
                "the leader has had its chance",
                () -> !leader.leads() || leader.answer("status").contains("\treplicas=3"));
        running.add(members.start(Options.joining(leader).on(away.options.disk(), 0), Extras.NONE));
        TestMember.await(
                "it is removed",
                () -> TestMembers.leaderOf(running)
                        .answersAfter("remove " + id, "remove " + id)
                        .contains("\treplicas=2"));
    }
}
