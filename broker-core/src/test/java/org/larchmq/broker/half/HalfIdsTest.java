package org.larchmq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.broker.half.HalfFixture.CHECK_AFTER;
import static org.larchmq.broker.half.HalfFixture.GROUP;
import static org.larchmq.broker.half.HalfFixture.PRODUCER;
import static org.larchmq.broker.half.HalfFixture.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.HalfEntry.HalfStored;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.store.io.StoreException;

/** A half has the numbers of its messages for itself, and may be sent again when its sender does not know whether it came. */
class HalfIdsTest {
    private final HalfFixture test = new HalfFixture();

    @ParameterizedTest
    @CsvSource({"9, 2", "9, 9", "11, 1", "12, 3", "10, 2"})
    void aHalfMayNotTakeNumbersOfAnotherOne(long first, int count) {
        test.prepare(10, 3);
        Reply refused = test.prepare(first, count);
        assertThat(refused.code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertThat(refused.text()).contains("transactional message");
        assertThat(test.halves().size()).isEqualTo(1);
        test.decide(10, Knowledge.COMMITTED);
        assertThat(test.delivered()).containsExactly(10L, 11L, 12L);
    }

    @Test
    void neighboursDoNotDisturbEachOther() {
        test.prepare(10, 3);
        assertThat(test.prepare(13, 1).code()).isEqualTo(ErrorCode.OK);
        assertThat(test.prepare(8, 2).code()).isEqualTo(ErrorCode.OK);
        test.decide(10, Knowledge.ROLLED_BACK);
        test.decide(8, Knowledge.COMMITTED);
        test.decide(13, Knowledge.COMMITTED);
        assertThat(test.delivered()).containsExactly(8L, 9L, 13L);
    }

    /** As much of a half as a crash has left: its sender was never told that it is stored. */
    private void leave(int messages, int of) {
        long now = test.clock.currentTimeMillis();
        HalfTerms terms = new HalfTerms(0, of, now, 0, now + CHECK_AFTER, GROUP, "alice");
        for (int i = 0; i < messages; i++) {
            byte[] message = message(1 + i);
            MessageRef stored = new MessageRef(ByteBuffer.wrap(message), 0, message.length);
            test.broker.journal().append(new HalfStored(test.orders, HalfEntry.NEW, null, terms.at(i), stored));
        }
        int other = test.sender.queue("another");
        test.broker.receipt(then -> test.sender.send(other, message(99), then)); // has all of it written
        test.restartAfterPowerLoss();
    }

    @Test
    void aHalfThatACrashHasCutOffMayBeSentAgain() {
        leave(2, 3);
        assertThat(test.prepare(1, 3).code()).isEqualTo(ErrorCode.OK);
        assertThat(test.decide(1, Knowledge.COMMITTED)).isEqualTo("committed by sender");
        assertThat(test.delivered()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aHalfThatACrashHasCutOffIsNeverCommitted() {
        leave(2, 3);
        assertThat(test.decide(1, Knowledge.COMMITTED)).isEqualTo("rolled_back by sender");
        assertThat(test.delivered()).isEmpty();
    }

    @Test
    void aHalfThatACrashHasCutOffIsRolledBackWhenNobodyComes() {
        leave(2, 3);
        for (int i = 0; i < 3; i++) test.broker.advance(CHECK_AFTER);
        assertThat(test.halves().size()).isZero();
        assertThat(test.halves().decision(PRODUCER, 1).outcome()).isEqualTo(HalfEntry.HalfOutcome.ROLLED_BACK);
    }

    /** The session ends with the exception, and nobody is told that the half is stored. */
    @Test
    void aHalfForWhichTheLogHasNoRoomHalfWayIsRolledBack() {
        List<byte[]> messages = new ArrayList<>();
        for (int i = 1; i <= 8; i++) {
            messages.add(SimulatedClient.message(PRODUCER, i, new byte[200_000], true, 4, 0));
        }
        test.disk.capacity(0); // there is room in the segment that was begun
        assertThatThrownBy(() -> test.sender.prepareHalf(GROUP, test.orders, messages, reply -> {}))
                .isInstanceOf(StoreException.class);
        assertThat(test.halves().find(PRODUCER, 1)).as("some of it is stored").isNotNull();
        test.sender.disconnect();
        test.disk.capacity(1L << 40);
        for (int i = 0; i < 4; i++) test.broker.advance(CHECK_AFTER);
        assertThat(test.halves().size()).isZero();
        assertThat(test.delivered()).isEmpty();
    }
}
