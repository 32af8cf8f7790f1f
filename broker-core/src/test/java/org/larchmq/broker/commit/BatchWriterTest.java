package org.larchmq.broker.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.session.RecordingLink;
import org.larchmq.broker.settings.BrokerSettings.Flush;
import org.larchmq.broker.settings.BrokerSettings.Store;

/** Appends, flushes, timers and a slow majority meet in any order. */
class BatchWriterTest {
    private static final int INTERVAL_MILLIS = Store.DEFAULT.flushIntervalMillis();

    private SlowCommitment shard;
    private int unanswered;

    @ParameterizedTest
    @EnumSource(Flush.class)
    void anyInterleavingEndsFlushedAnsweredAndQuiet(Flush flush) {
        for (int seed = 1; seed <= 100; seed++) {
            String story = "seed " + seed;
            Random random = new Random(seed);
            shard = new SlowCommitment(flush);
            shard.majorityHas(shard.committedOffset());
            for (int step = 0; step < 100; step++) {
                long safeBefore = shard.cycle.safeOffset();
                step(random, story);
                assertThat(shard.cycle.safeOffset())
                        .as(story)
                        .isBetween(safeBefore, Math.min(shard.log.flushedOffset(), shard.committedOffset()));
            }
            long end = shard.log.endOffset();
            shard.majorityHas(Long.MAX_VALUE);
            shard.pass(4 * INTERVAL_MILLIS);
            assertThat(unanswered).as(story).isZero();
            assertThat(shard.log.flushedOffset()).as(story).isGreaterThanOrEqualTo(end);
            assertThat(shard.loop.timers()).as(story).isZero();
        }
    }

    private void step(Random random, String story) {
        switch (random.nextInt(8)) {
            case 0 -> shard.append(random.nextInt(10) == 0 ? 70 : 1);
            case 1 -> awaitCommitment(story);
            case 2 -> shard.majorityHas(shard.log.writtenOffset());
            case 3 -> shard.loop.advance(random.nextInt(INTERVAL_MILLIS));
            case 4 -> Optional.ofNullable(shard.flushes.poll()).ifPresent(Runnable::run);
            default -> shard.loop.runOne();
        }
    }

    private void awaitCommitment(String story) {
        long end = shard.log.endOffset();
        unanswered++;
        shard.cycle.whenCommitted(new RecordingLink(), () -> {
            unanswered--;
            assertThat(shard.committedOffset()).as(story).isGreaterThanOrEqualTo(end);
        });
        shard.cycle.schedule();
    }

    @Test
    void aTrickleThatNobodyAwaitsCostsOneBatchPerInterval() {
        shard = new SlowCommitment(Flush.SYNC);
        for (int i = 0; i < 100; i++) {
            shard.append(1);
            shard.pass(INTERVAL_MILLIS / 10);
        }
        assertThat(shard.cycle.batches()).isBetween(9L, 11L);
    }

    @Test
    void writesDuringALongFlushAreFlushedWithoutAMajority() {
        shard = new SlowCommitment(Flush.ASYNC);
        shard.append(1);
        shard.pass(INTERVAL_MILLIS);
        shard.majorityHas(shard.log.writtenOffset());
        shard.append(1);
        shard.flushes.remove().run();
        shard.loop.runAll();
        shard.loop.advance(INTERVAL_MILLIS); // the timer finds the first flush still under way
        shard.pass(2 * INTERVAL_MILLIS);
        assertThat(shard.log.flushedOffset()).isEqualTo(shard.log.endOffset());
        assertThat(shard.cycle.safeOffset()).isLessThan(shard.log.endOffset());
    }
}
