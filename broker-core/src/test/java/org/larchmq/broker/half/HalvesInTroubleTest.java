package org.larchmq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.session.HalfCheck;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.session.HalfRequest.Listen;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.state.HalfMessages.Half;
import org.larchmq.message.ErrorCode;

/** Half messages meet damage, a full log, and clients that ask for too much. */
class HalvesInTroubleTest {
    private final HalfFixture fixture = new HalfFixture();
    private final SimulatedBroker broker = fixture.broker;

    private Reply listen(String group, boolean isListening) {
        return broker.answer(then -> fixture.sender.half(new Listen(group, isListening), then));
    }

    /** Prepares a half of two messages, damages the first, and has the sender leave. */
    private void leaveADamagedHalf() {
        fixture.prepare(1, 2);
        Half half = fixture.halves().find(HalfFixture.PRODUCER, 1);
        broker.damage(fixture.disk, fixture.halves().messagesOf(half).get(0).physicalOffset());
        fixture.sender.disconnect();
    }

    private List<HalfCheck> commitWhenAsked() {
        return fixture.listen(broker.connectAs("alice"), HalfFixture.GROUP, Knowledge.COMMITTED);
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) broker.advance(1_000);
    }

    @Test
    void aDamagedHalfIsGivenUpWholeAndOthersGoOn() {
        fixture.prepare(3, 1);
        leaveADamagedHalf();
        List<HalfCheck> asked = commitWhenAsked();
        passSeconds(3);
        assertThat(asked).extracting(HalfCheck::half).containsExactly(HalfFixture.id(3));
        assertThat(fixture.delivered()).containsExactly(3L);
        assertThat(broker.shard.state().find(false, "DLQ").unsettledMessages()).isEqualTo(2);
    }

    @Test
    void aDamagedHalfWaitsForRoomInTheLog() {
        leaveADamagedHalf();
        commitWhenAsked();
        broker.fillTheLog(fixture.disk, Integer.MAX_VALUE);
        passSeconds(3);
        assertThat(fixture.halves().size()).isPositive();
        fixture.disk.capacity(1L << 40);
        passSeconds(15);
        assertThat(fixture.halves().size()).isZero();
        assertThat(fixture.delivered()).isEmpty();
    }

    @Test
    void aConnectionAnswersForALimitedNumberOfGroups() {
        for (int i = 0; i < Listeners.MOST_GROUPS; i++) listen("g" + i, true);
        assertThat(listen("more", true).code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(listen("g0", true).code()).as("a repetition").isEqualTo(ErrorCode.OK);
        listen("g0", false);
        assertThat(listen("more", true).code()).isEqualTo(ErrorCode.OK);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 257})
    void anEmptyOrOverlongGroupNameIsMalformed(int length) {
        assertThatThrownBy(() -> listen("g".repeat(length), true)).hasMessageContaining("from 1 to 256 characters");
        assertThat(listen("g".repeat(256), true).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aHalfOfTooManyMessagesWritesNothing() {
        long end = broker.shard.log().endOffset();
        assertThat(fixture.prepare(1, HalfTerms.MOST_MESSAGES + 1).text()).contains("at most 1000 messages");
        assertThat(broker.shard.log().endOffset()).isEqualTo(end);
    }
}
