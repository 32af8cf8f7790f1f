package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** What is remembered of producers is right or said to be forgotten, never wrong, and bounded (6.2.12). */
class ProducersTest {
    @Test
    void sequencesInOrderAreOneRun() {
        Producer producer = new Producer(7);
        for (long sequence = 5; sequence <= 500; sequence++) producer.stored(sequence);
        assertThat(producer.remembers(4)).isEqualTo(Remembered.NOT_STORED);
        assertThat(producer.remembers(5)).isEqualTo(Remembered.STORED);
        assertThat(producer.remembers(500)).isEqualTo(Remembered.STORED);
        assertThat(producer.remembers(501)).isEqualTo(Remembered.NOT_STORED);
        ByteWriter out = new ByteWriter(64);
        producer.encode(out);
        assertThat(out.size()).isLessThan(64);
    }

    @Test
    void aHoleIsNotStoredUntilItIsFilled() {
        Producer producer = new Producer(7);
        for (long sequence : new long[] {1, 2, 4, 5, 7}) producer.stored(sequence);
        assertThat(producer.remembers(3)).isEqualTo(Remembered.NOT_STORED);
        producer.stored(3);
        assertThat(producer.remembers(3)).isEqualTo(Remembered.STORED);
        assertThat(producer.remembers(6)).isEqualTo(Remembered.NOT_STORED);
    }

    /** Against a set; what is beyond the bound may be forgotten, and nothing is ever answered wrongly. */
    @Test
    void anyOrderIsRememberedOrForgottenButNeverWrong() {
        for (long seed = 1; seed <= 60; seed++) {
            Random random = new Random(seed);
            Producer producer = new Producer(1);
            Set<Long> model = new HashSet<>();
            long next = 1;
            for (int i = 0; i < 400; i++) {
                long sequence = random.nextInt(3) > 0 ? next : 1 + random.nextInt((int) next);
                if (sequence == next) next += random.nextInt(4) == 0 ? 2 : 1;
                producer.stored(sequence);
                model.add(sequence);
                if (random.nextInt(20) == 0) producer = again(producer);
                for (long asked = Math.max(1, next - 60); asked <= next; asked++) {
                    Remembered memory = producer.remembers(asked);
                    if (memory == Remembered.FORGOTTEN) continue;
                    assertThat(memory == Remembered.STORED)
                            .as("seed=%d %d", seed, asked)
                            .isEqualTo(model.contains(asked));
                }
                assertThat(producer.remembers(sequence)).isNotEqualTo(Remembered.NOT_STORED);
            }
        }
    }

    private static Producer again(Producer producer) {
        ByteWriter out = new ByteWriter(64);
        producer.encode(out);
        return Producer.decode(new ByteReader(out.toByteBuffer()));
    }

    @Test
    void theLastHeardOfAreKeptAndTheOthersAreSaidToBeForgotten() {
        Producers producers = new Producers(100);
        for (int id = 1; id <= 100; id++) producers.heard(id, id * 10L).stored(1);
        producers.heard(1, 5000).stored(2);
        producers.heard(101, 6000).stored(1);
        assertThat(producers.size()).isBetween(70, 100);
        assertThat(producers.remembers(1, 1, 0)).isEqualTo(Remembered.STORED);
        assertThat(producers.remembers(100, 1, 0)).isEqualTo(Remembered.STORED);
        assertThat(producers.remembers(2, 1, 15)).isEqualTo(Remembered.FORGOTTEN);
        // one that is not known, and was not there before the position, has stored nothing
        assertThat(producers.remembers(2, 1, 5000)).isEqualTo(Remembered.NOT_STORED);
    }

    @Test
    void whoWasForgottenAndComesBackIsNotTakenForNew() {
        Producers producers = new Producers(10);
        for (int id = 1; id <= 11; id++) producers.heard(id, id * 10L).stored(4);
        producers.heard(1, 5000).stored(9);
        assertThat(producers.remembers(1, 4, 0)).isEqualTo(Remembered.FORGOTTEN);
        assertThat(producers.remembers(1, 9, 0)).isEqualTo(Remembered.STORED);
    }

    @Test
    void manyProducersAreFoundAgainAlsoAfterARoundTrip() {
        Producers producers = new Producers(10_000);
        Random random = new Random(3);
        long[] ids = random.longs(5000).toArray();
        for (int i = 0; i < ids.length; i++) producers.heard(ids[i], i + 1).stored(i);
        producers.heard(0, 1).stored(3);
        ByteWriter out = new ByteWriter(64);
        producers.encode(out);
        Producers restored = new Producers(10_000);
        restored.decode(new ByteReader(out.toByteBuffer()));
        for (int i = 0; i < ids.length; i++) {
            assertThat(restored.remembers(ids[i], i, 0)).isEqualTo(Remembered.STORED);
        }
        assertThat(restored.remembers(0, 3, 0)).isEqualTo(Remembered.STORED);
        assertThat(restored.remembers(42, 3, 0)).isEqualTo(Remembered.NOT_STORED);
    }

    /** The ids all fall into one slot of a table that multiplies by the golden ratio, which then takes minutes. */
    @Test
    void idsChosenToCollideDoNotSlowTheTable() {
        long inverse = 0xF1DE83E19937733DL;
        assertThat(inverse * 0x9E3779B97F4A7C15L).isOne();
        Producers producers = new Producers(200_000);
        assertTimeoutPreemptively(Duration.ofSeconds(10), () -> {
            for (int i = 1; i <= 200_000 && !Thread.interrupted(); i++) producers.heard(i * inverse, i);
        });
        assertThat(producers.size()).isEqualTo(200_000);
    }

    @Test
    void aRestoredMemoryWritesTheSameBytesAsOneThatRanOn() {
        long[] ids = new Random(3).longs(500).toArray();
        Producers running = new Producers(100);
        Producers restored = new Producers(100);
        for (int i = 0; i < ids.length; i++) {
            running.heard(ids[i], i + 1).stored(1);
            restored.heard(ids[i], i + 1).stored(1);
            if (i % 70 == 0) restored.decode(new ByteReader(encoded(restored)));
            assertThat(encoded(restored)).isEqualTo(encoded(running));
        }
    }

    private static ByteBuffer encoded(Producers producers) {
        ByteWriter out = new ByteWriter(64);
        producers.encode(out);
        return out.toByteBuffer();
    }
}
