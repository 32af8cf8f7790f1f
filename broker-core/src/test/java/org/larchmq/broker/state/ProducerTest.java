package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/** A wrong NOT_STORED doubles a message, and a wrong STORED loses one. */
class ProducerTest {
    private Producer producer = new Producer(1);

    private ByteBuffer encoded() {
        ByteWriter out = new ByteWriter(64);
        producer.encode(out);
        return ByteBuffer.wrap(out.toByteArray());
    }

    private void restart() {
        producer = Producer.decode(new ByteReader(encoded()));
    }

    /** Stores 10, 20, 30 and so on. */
    private void useEveryRun() {
        for (int run = 1; run <= Producer.MOST_RUNS; run++) producer.stored(10L * run);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, -40, Long.MIN_VALUE, Long.MAX_VALUE - 79, Long.MAX_VALUE - 40})
    void scatteredSequencesOfAnySizeNeverGetAWrongAnswer(long first) {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            producer = new Producer(1);
            TreeSet<Long> model = new TreeSet<>();
            for (int step = 0; step < 150; step++) {
                long sequence = first + random.nextInt(80);
                producer.stored(sequence);
                model.add(sequence);
                if (random.nextInt(10) == 0) restart();
                assertThat(wrongAnswers(model, first, 80)).as("seed %d", seed).isEmpty();
            }
        }
    }

    private List<Long> wrongAnswers(TreeSet<Long> model, long first, int count) {
        List<Long> wrong = new ArrayList<>();
        for (long asked = first; asked != first + count; asked++) {
            Remembered lie = model.contains(asked) ? Remembered.NOT_STORED : Remembered.STORED;
            boolean hasLater = model.last() > asked;
            if (producer.remembers(asked) == lie || producer.hasStoredLater(asked) != hasLater) wrong.add(asked);
        }
        return wrong;
    }

    @Test
    void oneRunTooManyForgetsOnlyTheOldest() {
        useEveryRun();
        assertThat(producer.isPerhapsKnownAgain()).isFalse();
        producer.stored(15);
        assertThat(producer.remembers(10)).isEqualTo(Remembered.FORGOTTEN);
        assertThat(producer.remembers(11)).isEqualTo(Remembered.NOT_STORED);
        assertThat(producer.remembers(15)).isEqualTo(Remembered.STORED);
    }

    @Test
    void aSequenceOlderThanEveryRunPushesNoneOut() {
        useEveryRun();
        producer.stored(5);
        assertThat(producer.remembers(5)).isEqualTo(Remembered.FORGOTTEN);
        assertThat(producer.remembers(6)).isEqualTo(Remembered.NOT_STORED);
        assertThat(producer.remembers(10)).isEqualTo(Remembered.STORED);
    }

    @Test
    void aFilledHoleMakesRoomForAnotherRun() {
        useEveryRun();
        for (long sequence = 29; sequence > 20; sequence--) producer.stored(sequence);
        producer.stored(1_000);
        assertThat(producer.remembers(10)).isEqualTo(Remembered.STORED);
    }

    @Test
    void doubtAboutAReturningProducerSurvivesARestart() {
        producer.mayHaveBeenForgotten();
        restart();
        assertThat(producer.remembers(101)).isEqualTo(Remembered.FORGOTTEN);
        producer.stored(100);
        producer.stored(50);
        assertThat(producer.remembers(51)).isEqualTo(Remembered.FORGOTTEN);
        assertThat(producer.remembers(101)).isEqualTo(Remembered.NOT_STORED);
    }

    @Test
    void lateNewsNeverTakesBackACommitOrAFence() {
        for (long number : new long[] {7, 3}) {
            producer.committed(number);
            producer.fenced(number + 1);
            producer.heard(number + 2);
            restart();
        }
        assertThat(List.of(producer.committed(), producer.fenced(), producer.lastOffset()))
                .containsExactly(7L, 8L, 9L);
    }

    @ParameterizedTest
    @ValueSource(ints = {Producer.MOST_RUNS + 1, 0xFFFF})
    void aRecordWithTooManyRunsIsRefused(int runs) {
        ByteBuffer record = encoded();
        record.putShort(record.limit() - Short.BYTES, (short) runs);
        assertThatThrownBy(() -> Producer.decode(new ByteReader(record)))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining(runs + " runs");
    }
}
