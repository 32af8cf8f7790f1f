package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.log.LogVerifier;

/** A follower starts without the oldest files of its log, in which messages are pending. */
@NullMarked
class MissingOldestSegmentTest {
    private static final int CHECKPOINT_MILLIS = 1_000, PATIENCE_MILLIS = 20_000;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theScrubHasThemCopiedFromAPeer(int files) {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            SimulatedMember damaged = stopWithout(story, files);
            damaged.start();
            story.cluster.runUntil("the log is repaired", PATIENCE_MILLIS, () -> !damaged.isDamaged);
            assertThat(damaged.store().log().startOffset()).isZero();
            letLead(story, damaged);
            story.requireAllThatWasConfirmed();
            assertThat(story.cluster.serving()).isSameAs(damaged);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderThatCannotReadThemHandsOver(boolean hasHeaderCopy) {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            SimulatedMember damaged = stopWithout(story, 1);
            if (!hasHeaderCopy) removeHeaderCopy(damaged);
            damaged.scrubsFromNanos = story.cluster.time.after(10 * PATIENCE_MILLIS);
            damaged.start();
            letLead(story, damaged);
            assertThatThrownBy(story::receive).isInstanceOf(LeaderOfClients.Lost.class);
            story.connect();
            story.requireAllThatWasConfirmed();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutTheHeaderCopyTheStartNamesTheRemedy(boolean isScrubbed) {
        BrokerStory story = new BrokerStory();
        SimulatedMember damaged = stopWithout(story, 1);
        if (!isScrubbed) damaged.scrubsFromNanos = story.cluster.time.after(10 * PATIENCE_MILLIS);
        removeHeaderCopy(damaged);
        try (SaidInLog log = new SaidInLog()) {
            damaged.start();
            story.cluster.run(CHECKPOINT_MILLIS);
            assertThat(log.lines("LMQ130")).singleElement().asString().contains("replace this replica");
            assertThat(log.lines("LMQ113")).isEmpty();
        }
    }

    /** A loss of power may keep the deletion of a segment, and undo that of its header's copy. */
    @Test
    void aDeletedSegmentIsNotMissedAlthoughItsHeaderCopyRemains() {
        BrokerStory story = new BrokerStory();
        story.sendAndWait(100, 2_000, true);
        story.cluster.run(CHECKPOINT_MILLIS);
        SimulatedMember follower = story.follower();
        Map<String, ByteBuffer> copies = new HashMap<>();
        for (String name : follower.machine.disk().list("commitlog")) {
            if (!name.endsWith(".header")) continue;
            try (DiskFile file = follower.machine.disk().open("commitlog/" + name, false)) {
                ByteBuffer header = ByteBuffer.allocate((int) file.size());
                file.read(header, 0);
                copies.put("commitlog/" + name, header.flip());
            }
        }
        story.client.acknowledge(
                true, reply -> {}, new long[] {1, story.receive().get(0).sequence(), 100});
        story.leader.run();
        story.cluster.run(PATIENCE_MILLIS);
        long start = follower.store().log().startOffset();
        assertThat(start).isPositive();
        follower.kill(false);
        copies.forEach((path, header) -> {
            try (DiskFile file = follower.machine.disk().open(path, true)) {
                file.write(header, 0);
            }
        });
        follower.isDamaged = true; // so that it is scrubbed
        try (SaidInLog log = new SaidInLog()) {
            story.end();
            assertThat(follower.store().log().startOffset()).isEqualTo(start);
            assertThat(log.lines("LMQ113")).isEmpty();
            assertThat(log.lines("LMQ130")).isEmpty();
        }
    }

    private static void removeHeaderCopy(SimulatedMember member) {
        member.machine.disk().delete(path(0, "header"));
        member.lacksLogBefore = LogVerifier.startOffset(member.machine.disk(), "commitlog");
    }

    private static SimulatedMember stopWithout(BrokerStory story, int files) {
        story.sendAndWait(100, 2_000, true);
        story.cluster.run(CHECKPOINT_MILLIS);
        SimulatedMember follower = story.follower();
        follower.kill(false);
        for (int i = 0; i < files; i++) {
            long start = LogVerifier.startOffset(follower.machine.disk(), "commitlog");
            follower.machine.disk().delete(path(start, "log"));
        }
        follower.isDamaged = true;
        return follower;
    }

    private static void letLead(BrokerStory story, SimulatedMember next) {
        SimulatedMember leader = story.leader.member;
        story.cluster.runUntil(
                "the next leader is in sync",
                PATIENCE_MILLIS,
                () -> next.isOpen()
                        && leader.quorum().isInStep(next.id, leader.life().now()));
        story.cluster.moveLeader(leader, next.id);
        story.connect();
        assertThat(story.leader.member).isSameAs(next);
    }

    private static String path(long baseOffset, String suffix) {
        return "commitlog/%020d.%s".formatted(baseOffset, suffix);
    }
}
