package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.ShardCrashRun.Mutant;
import org.larchmq.checker.Verdict;
import org.larchmq.store.io.SimulatedDisk.Fault;
import org.larchmq.store.io.StoreException;

/**
 * A whole shard lives through losses of power and deaths of its process while clients send, consume and commit; the
 * checker judges what they saw. System properties: larchmq.shard.runs and larchmq.shard.seed.
 */
class ShardCrashTest {
    private static final int CRASHES_PER_RUN = 6;
    private static final long SWEPT_SEED = 7;
    private static final int SWEEP_STRIDE = Boolean.getBoolean("soak") ? 1 : 5;
    private static final int FEWEST_CHANGES = 50;
    private static final int SEEDS_OF_A_MUTANT = 1500;

    @Test
    void noPromiseIsBrokenInManyCrashes() {
        live(DiskTrouble.NONE);
    }

    /** Beside losses of power: full disks, failed writes and failed flushes, anywhere in the log, pages and catalog. */
    @Test
    @Tag("slow")
    void noPromiseIsBrokenWhenTheDiskFails() {
        CrashCounts counts = live(DiskTrouble.ANYWHERE);
        assertThat(counts.faults()).isGreaterThan(counts.crashes / 5);
    }

    @ParameterizedTest
    @ValueSource(longs = {147, 237, 1032, 3259, 22009, 61908, 120357})
    @Tag("slow")
    void regressionSeedsPass(long seed) {
        for (DiskTrouble trouble : List.of(DiskTrouble.NONE, DiskTrouble.ANYWHERE)) {
            Verdict verdict = run(seed, Mutant.NONE, trouble, new CrashCounts());
            assertThat(verdict.passed()).as(verdict::report).isTrue();
        }
    }

    private static CrashCounts live(DiskTrouble trouble) {
        int runs = Integer.getInteger("larchmq.shard.runs", Boolean.getBoolean("soak") ? 2_000 : 12);
        long firstSeed = Long.getLong("larchmq.shard.seed", 1);
        CrashCounts counts = new CrashCounts();
        for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
            Verdict verdict = run(seed, Mutant.NONE, trouble, counts);
            assertThat(verdict.passed())
                    .as("seed=%d %s", seed, verdict.passed() ? "" : verdict.report())
                    .isTrue();
        }
        System.out.println(counts);
        return counts;
    }

    @Test
    void confirmingBeforeTheFlushIsCaughtByJ1() {
        assertCaught(Mutant.DISK_LIES, "J1");
    }

    @Test
    void aForgottenRedeliveredFlagIsCaughtByJ4() {
        assertCaught(Mutant.NO_REDELIVERED_FLAG, "J4");
    }

    /** One send is one stored message, also when it is sent again after a crash (6.2.12, J6). */
    @Test
    void aMessageThatIsStoredTwiceIsCaught() {
        assertCaught(Mutant.NO_DUPLICATE_DETECTION, "J4");
    }

    @Test
    void aForgottenDelayIsCaughtByJ12() {
        assertCaught(Mutant.DELAY_FORGOTTEN, "J12");
    }

    @Test
    @Tag("soak") // a long search for a seed
    void aCancelThatIsAnsweredBeforeItsFlushIsCaughtByJ20() {
        assertCaught(Mutant.CANCEL_ANSWERED_BEFORE_FLUSH, "J20");
    }

    @Test
    void aSecondDecisionThatWinsIsCaughtByJ15() {
        assertCaught(Mutant.SECOND_DECISION_WINS, "J15");
    }

    @Test
    void aKeyThatIsReleasedAtItsDeliveryIsCaughtByJ14() {
        assertCaught(Mutant.KEYS_NOT_HELD, "J14");
    }

    @Test
    void followersThatAreNotGivenBackAreCaughtByJ14() {
        assertCaught(Mutant.FOLLOWERS_NOT_GIVEN_BACK, "J14");
    }

    /** A fault at every fifth change of a life (each one in the soak tier): the log, space ahead, pages and the catalog all come by. */
    @ParameterizedTest
    @EnumSource(Fault.class)
    @Tag("slow")
    void noPromiseIsBrokenWhereverTheDiskFails(Fault fault) {
        CrashCounts counts = new CrashCounts();
        int life = 1; // the first one has nothing to recover
        long change = 1;
        for (long before = -1; before < counts.faults(); change += SWEEP_STRIDE) {
            before = counts.faults();
            Verdict verdict = run(SWEPT_SEED, Mutant.NONE, DiskTrouble.at(life, change, fault), counts);
            assertThat(verdict.passed())
                    .as("change=%d %s", change, verdict.passed() ? "" : verdict.report())
                    .isTrue();
        }
        System.out.println(fault + " up to change " + change + ": " + counts);
        assertThat(change).isGreaterThan(FEWEST_CHANGES);
    }

    @ParameterizedTest
    @Tag("soak") // a long search for a seed
    @EnumSource(names = {"SWALLOWED_FLUSH_ERROR", "PAGE_FAILURE_AFTER_APPEND", "GOES_ON_AFTER_FAILED_APPLICATION"})
    void aMutantIsCaughtWhenTheDiskFails(Mutant mutant) {
        long seed = 1;
        while (seed <= SEEDS_OF_A_MUTANT && isPassed(seed, mutant)) seed++;
        assertThat(seed).isLessThanOrEqualTo(SEEDS_OF_A_MUTANT);
    }

    private static boolean isPassed(long seed, Mutant mutant) {
        try {
            return run(seed, mutant, DiskTrouble.ANYWHERE, new CrashCounts()).passed();
        } catch (AssertionError refused) {
            return false;
        }
    }

    private static void assertCaught(Mutant mutant, String invariant) {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= SEEDS_OF_A_MUTANT && !seen.contains(invariant); seed++) {
            try {
                seen.addAll(
                        run(seed, mutant, DiskTrouble.NONE, new CrashCounts()).violatedInvariants());
            } catch (AssertionError refused) { // a disk that lied is also found by the store itself
                if (!(refused.getCause() instanceof StoreException)) throw refused;
            }
        }
        assertThat(seen).contains(invariant);
    }

    private static Verdict run(long seed, Mutant mutant, DiskTrouble trouble, CrashCounts counts) {
        try {
            return new ShardCrashRun(seed, mutant, trouble, counts)
                    .run(mutant == Mutant.DISK_LIES ? 1 : CRASHES_PER_RUN);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed=" + seed, e);
        }
    }
}
