package org.larchmq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.half.HalfFixture.CHECK_AFTER;
import static org.larchmq.broker.half.HalfFixture.EXECUTE_TIMEOUT;
import static org.larchmq.broker.half.HalfFixture.GROUP;
import static org.larchmq.broker.half.HalfFixture.MAX_CHECKS;
import static org.larchmq.broker.half.HalfFixture.id;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.session.HalfCheck;
import org.larchmq.broker.session.HalfRequest.Decide;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.session.HalfRequest.Listen;
import org.larchmq.broker.settings.HalfSettings.Undecided;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.upkeep.Filling;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageRef;

/** Who is asked about a half that nobody has decided, when, and how often. */
class CheckBackTest {
    private static final int STEP = 100;

    private HalfFixture test = new HalfFixture();

    private SimulatedClient member() {
        return test.broker.connectAs("alice");
    }

    /** Lets time pass in small steps; returns after how many ms each question came. */
    private List<Integer> timesOfQuestions(List<HalfCheck> asked, int millis) {
        List<Integer> times = new ArrayList<>();
        for (int passed = STEP; passed <= millis; passed += STEP) {
            int before = asked.size();
            test.broker.advance(STEP);
            for (int i = before; i < asked.size(); i++) times.add(passed);
        }
        return times;
    }

    @Test
    void questionsComeLessAndLessOften() {
        List<HalfCheck> asked = test.listen(member(), GROUP, Knowledge.UNKNOWN);
        test.prepare(1, 1);
        test.sender.disconnect();
        List<Integer> times = timesOfQuestions(asked, 60_000);
        assertThat(times).hasSize(MAX_CHECKS);
        assertThat(times.get(1) - times.get(0)).isBetween(2 * CHECK_AFTER, 2 * CHECK_AFTER + 500);
        assertThat(times.get(2) - times.get(1)).isBetween(4 * CHECK_AFTER, 4 * CHECK_AFTER + 500);
        assertThat(asked).extracting(HalfCheck::checks).containsExactly(0, 1, 2);
    }

    /** A client may repeat an answer, or answer what another connection was asked. */
    @Test
    void anAnswerThatNobodyAskedForIsNoCheck() {
        SimulatedClient member = member();
        test.prepare(1, 1);
        Decide unknown = new Decide(GROUP, id(1), Knowledge.UNKNOWN, true);
        for (int i = 0; i < 2 * MAX_CHECKS; i++)
            assertThat(test.decide(member, unknown)).isEqualTo("undecided");
        assertThat(test.decide(1, Knowledge.COMMITTED)).isEqualTo("committed by sender");
        assertThat(test.delivered()).containsExactly(1L);
    }

    @Test
    void whoLeavesWithoutAnAnswerIsFollowedByTheNext() {
        SimulatedClient silent = member();
        List<HalfCheck> first = test.listen(silent, GROUP, null);
        List<HalfCheck> second = test.listen(member(), GROUP, Knowledge.COMMITTED);
        test.prepare(1, 1);
        test.sender.disconnect();
        test.broker.advance(CHECK_AFTER + 500);
        assertThat(first).hasSize(1);
        assertThat(second).isEmpty();
        silent.disconnect();
        test.broker.advance(1);
        test.broker.advance(1);
        assertThat(second)
                .extracting(HalfCheck::checks)
                .as("no answer is no attempt")
                .containsExactly(0);
        assertThat(test.delivered()).containsExactly(1L);
    }

    @Test
    void whoStaysSilentIsFollowedByTheNextInTime() {
        List<HalfCheck> first = test.listen(member(), GROUP, null);
        List<HalfCheck> second = test.listen(member(), GROUP, Knowledge.ROLLED_BACK);
        test.prepare(1, 1);
        test.sender.disconnect();
        timesOfQuestions(first, CHECK_AFTER + 500 + EXECUTE_TIMEOUT + 500);
        assertThat(first).hasSize(1);
        assertThat(second).hasSize(1);
        assertThat(test.halves().size()).isZero();
    }

    @Test
    void nobodyIsAskedWhoDoesNotReadOrDoesNotListenAnyMore() {
        SimulatedClient slow = member();
        SimulatedClient former = member();
        List<HalfCheck> askedSlow = test.listen(slow, GROUP, Knowledge.COMMITTED);
        List<HalfCheck> askedFormer = test.listen(former, GROUP, Knowledge.COMMITTED);
        slow.isWritable = false;
        test.broker.answer(then -> former.half(new Listen(GROUP, false), then));
        test.prepare(1, 1);
        test.sender.disconnect();
        timesOfQuestions(askedSlow, 5 * CHECK_AFTER);
        assertThat(askedSlow).isEmpty();
        assertThat(askedFormer).isEmpty();
        slow.isWritable = true;
        assertThat(timesOfQuestions(askedSlow, 2 * CHECK_AFTER)).hasSize(1);
    }

    @Test
    void aSenderWhoseTransactionStillRunsIsLeftAlone() {
        List<HalfCheck> own = test.listen(test.sender, GROUP, Knowledge.RUNNING);
        test.prepare(1, 1);
        List<Integer> times = timesOfQuestions(own, EXECUTE_TIMEOUT + 4 * CHECK_AFTER);
        assertThat(times.get(0)).isGreaterThanOrEqualTo(EXECUTE_TIMEOUT);
        assertThat(times).as("asked again while it runs").hasSizeGreaterThan(2);
        assertThat(own).allSatisfy(check -> assertThat(check.isUrgent()).isTrue());
        assertThat(test.decide(1, Knowledge.COMMITTED)).isEqualTo("committed by sender");
    }

    @Test
    void aSenderThatDoesNotKnowHasOthersAskedAtOnce() {
        List<HalfCheck> other = test.listen(member(), GROUP, Knowledge.COMMITTED);
        test.prepare(1, 1);
        assertThat(test.decide(1, Knowledge.UNKNOWN)).isEqualTo("undecided");
        assertThat(timesOfQuestions(other, EXECUTE_TIMEOUT))
                .singleElement()
                .satisfies(time -> assertThat(time).isLessThan(2 * CHECK_AFTER));
    }

    @Test
    void whatIsUndecidedIsRolledBackOrKeptAsTheSettingSays() {
        for (Undecided undecided : List.of(Undecided.ROLLBACK, Undecided.KEEP)) {
            test = new HalfFixture(undecided);
            SimulatedClient member = member();
            List<HalfCheck> asked = test.listen(member, GROUP, Knowledge.UNKNOWN);
            test.prepare(1, 1);
            test.sender.disconnect();
            assertThat(timesOfQuestions(asked, 60_000)).as("" + undecided).hasSize(MAX_CHECKS);
            boolean isKept = undecided == Undecided.KEEP;
            assertThat(test.decide(member, 1, Knowledge.COMMITTED))
                    .isEqualTo(isKept ? "committed by sender" : "rolled_back by broker");
            assertThat(test.delivered()).hasSize(isKept ? 1 : 0);
        }
    }

    @Test
    void questionsGoOnWhereTheyWereAfterACrash() {
        List<HalfCheck> asked = test.listen(member(), GROUP, Knowledge.UNKNOWN);
        test.prepare(1, 1);
        test.sender.disconnect();
        test.broker.advance(CHECK_AFTER + 500);
        test.restartAfterPowerLoss();
        assertThat(asked).hasSize(1);
        List<HalfCheck> later = test.listen(member(), GROUP, Knowledge.UNKNOWN);
        timesOfQuestions(later, 60_000);
        assertThat(later).extracting(HalfCheck::checks).containsExactly(1, 2);
    }

    @Test
    void aHalfThatNobodyCouldDecideDoesNotExpireAmongTheDeadLetters() {
        SimulatedClient member = member();
        test.listen(member, GROUP, Knowledge.UNKNOWN);
        long expiration = test.clock.currentTimeMillis() + 5_000;
        byte[] message = SimulatedClient.message(HalfFixture.PRODUCER, 1, new byte[1], true, 4, expiration);
        test.broker.answer(then -> test.sender.prepareHalf(GROUP, test.orders, List.of(message), then));
        test.sender.disconnect();
        for (int i = 0; i < 100; i++) test.broker.advance(CHECK_AFTER);
        Filling.fill(test.broker, member, 8 << 20, 60_000);
        assertThat(test.broker.shard.log().startOffset()).as("it was moved").isPositive();

        member.consume(1, DestinationKind.QUEUE, "DLQ", "", 10, reply -> {});
        test.broker.run();
        assertThat(member.deliveries).hasSize(1);
        assertThat(member.deliveries.get(0).trail().outlivesExpiration()).isTrue();
    }

    @Test
    void aHalfThatIsCommittedExpiresLikeAnyMessage() {
        long expiration = test.clock.currentTimeMillis() + 5_000;
        byte[] message = SimulatedClient.message(HalfFixture.PRODUCER, 1, new byte[1], true, 4, expiration);
        test.broker.answer(then -> test.sender.prepareHalf(GROUP, test.orders, List.of(message), then));
        test.decide(1, Knowledge.COMMITTED);
        test.broker.advance(6_000);
        assertThat(test.delivered()).isEmpty();
    }

    @Test
    void aSenderThatIsSilentOrDoesNotKnowIsFollowedByOthers() {
        for (Knowledge ofSender : new Knowledge[] {null, Knowledge.UNKNOWN}) {
            test = new HalfFixture();
            test.listen(test.sender, GROUP, ofSender);
            List<HalfCheck> other = test.listen(member(), GROUP, Knowledge.COMMITTED);
            test.prepare(1, 1);
            timesOfQuestions(other, 5 * EXECUTE_TIMEOUT);
            assertThat(test.delivered()).as("the sender says " + ofSender).containsExactly(1L);
        }
    }

    @Test
    void aBacklogIsAskedAboutAsFastAsItIsAnswered() {
        SimulatedClient member = member();
        List<HalfCheck> asked = test.listen(member, GROUP, null);
        test.prepare(1_000, 1);
        long now = test.clock.currentTimeMillis();
        HalfTerms terms = new HalfTerms(0, 1, now, 0, now + CHECK_AFTER, GROUP, "alice");
        for (int i = 0; i < 640; i++) {
            byte[] bytes = HalfFixture.message(i);
            MessageRef message = new MessageRef(ByteBuffer.wrap(bytes), 0, bytes.length);
            test.broker.journal().append(new HalfEntry.HalfStored(test.orders, HalfEntry.NEW, null, terms, message));
        }
        test.sender.disconnect();
        for (int millis = 0, answered = 0; millis < 4 * CHECK_AFTER; millis++) {
            test.broker.advance(1);
            if (answered == asked.size()) continue;
            member.half(new Decide(GROUP, asked.get(answered++).half(), Knowledge.ROLLED_BACK, true), reply -> {});
        }
        assertThat(test.halves().size()).isZero();
    }

    @Test
    void anUndecidedHalfWhoseQueueIsGoneSurvivesAMove() {
        SimulatedClient member = member();
        test.listen(member, GROUP, Knowledge.UNKNOWN);
        long expiration = test.clock.currentTimeMillis() + 5_000;
        byte[] message = SimulatedClient.message(HalfFixture.PRODUCER, 1, new byte[1], true, 4, expiration);
        test.broker.answer(then -> test.sender.prepareHalf(GROUP, test.orders, List.of(message), then));
        test.sender.disconnect();
        for (int i = 0; i < 100; i++) test.broker.advance(CHECK_AFTER);
        test.broker.administer(admin -> admin.changes().delete(false, "orders", false));
        member.queue("archive");
        test.broker.answer(then -> member.admin("change move\t9\tbegin\tDLQ\tarchive", then));
        member.consume(1, DestinationKind.QUEUE, "archive", "", 10, reply -> {});
        test.broker.run();
        assertThat(member.deliveries).hasSize(1);
    }
}
