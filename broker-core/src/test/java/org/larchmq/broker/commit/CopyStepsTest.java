package org.larchmq.broker.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.settings.BrokerSettings.Flush;

class CopyStepsTest {
    private final SlowCommitment shard = new SlowCommitment(Flush.SYNC);
    private final CopySteps steps = new CopySteps(shard.loop, shard.log, shard.cycle);
    private int copiedMebibytes;
    private int copiedKibibytes;

    @BeforeEach
    void stallTheMajority() {
        shard.majorityHas(shard.committedOffset());
    }

    private void copy(int mebibytes) {
        steps.execute(() -> {
            shard.append(1024);
            copiedMebibytes++;
            if (mebibytes > 1) copy(mebibytes - 1);
        });
    }

    private void copyForEver() {
        steps.execute(() -> {
            shard.append(64);
            copiedKibibytes += 64;
            copyForEver();
        });
    }

    /** Has clients append so many KiB before each commitment, and returns what was copied after each. */
    private List<Integer> kibibytesCopiedBeside(int... clientKibibytes) {
        List<Integer> copied = new ArrayList<>();
        shard.pass(2);
        for (int kibibytes : clientKibibytes) {
            copiedKibibytes = 0;
            shard.majorityHas(shard.log.endOffset());
            shard.append(kibibytes);
            shard.pass(2); // so short that the log appends no mark of an idle time
            copied.add(copiedKibibytes);
        }
        return copied;
    }

    private void commitEverything() {
        shard.majorityHas(Long.MAX_VALUE);
        shard.pass(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachJobRunsEightMebibytesAheadAndThenWaits(int jobs) {
        for (int i = 0; i < jobs; i++) copy(13);
        shard.pass(100);
        assertThat(copiedMebibytes).isBetween(8, 8 * jobs);
        commitEverything();
        assertThat(copiedMebibytes).isEqualTo(13 * jobs);
    }

    @Test
    void whatAStepAppendedBeforeItGaveUpIsWritten() {
        shard.pass(100);
        steps.execute(() -> {
            shard.log.begin((byte) 1, 1024, 0);
            shard.log.end();
        });
        shard.pass(2);
        assertThat(shard.log.writtenOffset()).isEqualTo(shard.log.endOffset());
    }

    @Test
    void whatClientsAppendDoesNotHoldTheCopiesBack() {
        copy(2);
        shard.append(9 * 1024);
        shard.pass(10);
        assertThat(copiedMebibytes).isEqualTo(2);
    }

    @Test
    void besideLightSendersACommitmentCarriesAQuarterMebibyteOfCopies() {
        copyForEver();
        assertThat(kibibytesCopiedBeside(10, 10, 10)).containsExactly(256, 256, 256);
    }

    @Test
    void besideHeavySendersTheCopiesGrowToTwiceTheirBytes() {
        copyForEver();
        assertThat(kibibytesCopiedBeside(10, 950, 950, 950, 950)).containsExactly(256, 512, 1024, 1920, 1920);
    }

    @Test
    void whenSendersAreGoneTheCopiesGrowToEightMebibytesAgain() {
        copyForEver();
        assertThat(kibibytesCopiedBeside(10, 0, 0, 0, 0, 0, 0)) // the entries' headers count too
                .containsExactly(256, 512, 1024, 1984, 3904, 7808, 7808);
    }

    @Test
    void copiesThatHurryDoNotShrinkForSenders() {
        copyForEver();
        steps.hurry(true);
        assertThat(kibibytesCopiedBeside(10, 10)).containsExactly(7808, 7808);
    }

    @Test
    void aStepThatIsQueuedAtAStopNeverRuns() {
        copy(1);
        shard.cycle.quiesce();
        commitEverything();
        assertThat(copiedMebibytes).isZero();
    }
}
