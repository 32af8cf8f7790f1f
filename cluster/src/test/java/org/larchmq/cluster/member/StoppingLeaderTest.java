package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;

/** What keeps the pause short when a leader is told to stop. */
@Tag("slow")
class StoppingLeaderTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBrokerThatHasJustComeBackIsPassedOver(boolean isFirstFollower) {
        TestMember leader = members.start(Options.first(), Extras.NONE);
        TestMember first = members.start(Options.joining(leader), Extras.NONE);
        TestMember second = members.start(Options.joining(leader), Extras.NONE);
        leader.awaitInStep(3);
        TestMember restarted = isFirstFollower ? first : second;
        TestMember settled = isFirstFollower ? second : first;

        restarted.close();
        leader.awaitStatus("state=away");
        members.start(restarted.options.on(restarted.options.disk(), restarted.port()), Extras.NONE);
        leader.awaitInStep(3);
        TestMember.await(
                "all have said how they are", () -> leader.answer("status").split("drained=").length == 4);

        assertThat(leader.decided("move")).contains(settled.id());
    }

    @Test
    void itStaysForHalfASecondAfterItHasHandedOver() throws Exception {
        TestMember leader = members.start(Options.first(), Extras.NONE);
        TestMember other = members.start(Options.joining(leader), Extras.NONE);
        TestMembers.settled(List.of(leader, other));
        CompletableFuture<Long> sentOnAtNanos = new CompletableFuture<>();
        leader.whenSendingClientsOn(standing -> sentOnAtNanos.complete(System.nanoTime()));

        assertThat(leader.leave().get(60, TimeUnit.SECONDS)).isTrue();

        assertThat(System.nanoTime() - sentOnAtNanos.join()).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(500));
    }
}
