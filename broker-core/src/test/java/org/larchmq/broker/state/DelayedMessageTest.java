package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayedMessageTest {
    @ParameterizedTest
    @CsvSource({"0, false, 0", "9, false, 9", "0, true, 16", "9, true, 25"})
    void aRowHasTheDocumentedLayout(int priority, boolean isVolatile, byte place) {
        DelayedMessage message = new DelayedMessage(1L << 41, 2L << 32, -3, 4, 5, -6, 7, priority, isVolatile);
        ByteBuffer expected = ByteBuffer.allocate(3 * 45).position(45);
        expected.putLong(1L << 41).putLong(2L << 32).putLong(-3).putLong(4);
        expected.putInt(5).putInt(-6).putInt(7).put(place);
        ByteBuffer rows = ByteBuffer.allocate(3 * DelayedMessage.BYTES);
        message.write(rows, DelayedMessage.BYTES);
        assertThat(rows.array()).isEqualTo(expected.array());
        assertThat(DelayedMessage.read(expected, 45)).isEqualTo(message);
    }

    @Test
    void theOrderIsTimeThenSequenceThenPlaceWithoutOverflow() {
        long[] values = {Long.MIN_VALUE, 0, 1L << 32, Long.MAX_VALUE};
        List<DelayedMessage> inOrder = new ArrayList<>();
        for (long due : values) {
            for (long sequence : values) {
                for (long place : values) inOrder.add(new DelayedMessage(due, place, 1, sequence, 96, 0, 1, 4, false));
            }
        }
        assertThat(new TreeSet<>(inOrder)).containsExactlyElementsOf(inOrder);
    }
}
