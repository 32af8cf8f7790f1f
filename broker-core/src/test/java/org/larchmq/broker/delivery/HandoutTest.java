package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.CursorAccess;

class HandoutTest {
    private final Cursor cursor = new Cursor(0);
    private final Handout handout = new Handout(cursor);

    @Test
    void everyMessageIsHandedOutOnceHoweverTheyComeBack() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            Cursor cursor = new Cursor(0);
            Handout handout = new Handout(cursor);
            TreeSet<Long> held = new TreeSet<>();
            long settled = 0;
            long end = 0;
            for (int i = 0; i < 2000; i++) {
                int dice = random.nextInt(12);
                if (dice < 2) end += random.nextInt(200);
                else if (dice < 6) {
                    long offset = handout.takeNext(end);
                    if (offset >= 0)
                        assertThat(held.add(offset)).as("seed %d", seed).isTrue();
                } else if (dice < 8) {
                    long offset = random.nextInt((int) end + 1);
                    if (offset == end || !handout.isAvailable(offset)) continue;
                    handout.take(offset);
                    assertThat(held.add(offset)).as("seed %d", seed).isTrue();
                } else if (!held.isEmpty()) {
                    Long offset = held.floor((long) random.nextInt((int) end + 1));
                    if (offset == null) continue;
                    held.remove(offset);
                    if (dice == 8) {
                        handout.makeReady(offset);
                    } else {
                        CursorAccess.settle(cursor, offset, 1);
                        settled++;
                    }
                }
            }
            for (long offset = handout.takeNext(end); offset >= 0; offset = handout.takeNext(end)) held.add(offset);
            assertThat(held.size() + settled).as("seed %d", seed).isEqualTo(end);
            for (long offset : held) CursorAccess.settle(cursor, offset, 1);
            assertThat(cursor.lowWater()).as("seed %d", seed).isEqualTo(end);
        }
    }

    @Test
    void aMessageTakenOutOfTurnThatCameBackIsHandedOutInItsTurn() {
        handout.take(5);
        assertThat(handout.isAvailable(5)).isFalse();
        handout.makeReady(5);
        assertThat(handout.isAvailable(5)).isTrue();
        for (long offset = 0; offset < 8; offset++) {
            assertThat(handout.takeNext(8)).isEqualTo(offset);
        }
        assertThat(handout.takeNext(8)).isEqualTo(-1);
        handout.makeReady(6);
        handout.makeReady(2);
        assertThat(handout.takeNext(8)).isEqualTo(2);
        assertThat(handout.takeNext(8)).isEqualTo(6);
        assertThat(handout.takeNext(8)).isEqualTo(-1);
    }

    @Test
    void aReturnedMessageThatWasSettledMeanwhileIsNotHandedOut() {
        for (int i = 0; i < 4; i++) handout.takeNext(4);
        handout.makeReady(1);
        handout.makeReady(3);
        CursorAccess.settle(cursor, 1, 1);
        assertThat(handout.isAvailable(1)).isFalse();
        assertThat(handout.takeNext(4)).isEqualTo(3);
        assertThat(handout.takeNext(4)).isEqualTo(-1);
        handout.makeReady(1);
        assertThat(handout.takeNext(4)).isEqualTo(-1);
    }

    @Test
    void aMessageThatIsPutBackIsTheNextOneAgain() {
        assertThat(handout.takeNext(3)).isZero();
        handout.putBack(0);
        assertThat(handout.next()).isZero();
        assertThat(handout.takeNext(3)).isZero();
        assertThat(handout.takeNext(3)).isEqualTo(1);
        handout.makeReady(0);
        assertThat(handout.takeNext(3)).isZero();
        handout.putBack(0);
        assertThat(handout.takeNext(3)).isZero();
        assertThat(handout.takeNext(3)).isEqualTo(2);
    }

    @Test
    void aBackOffKeepsAMessageFromEverybodyUntilItIsOver() {
        for (int i = 0; i < 3; i++) handout.takeNext(3);
        handout.makeReadyLater(2, 100, 0);
        handout.makeReadyLater(0, 200, 0);
        List<Long> released = new ArrayList<>();
        assertThat(handout.isAvailable(2)).isFalse();
        assertThat(handout.releaseDelayed(99, released::add)).isEqualTo(100);
        assertThat(handout.releaseDelayed(100, released::add)).isEqualTo(200);
        assertThat(handout.takeNext(3)).isEqualTo(2);
        assertThat(handout.releaseDelayed(500, released::add)).isEqualTo(Long.MAX_VALUE);
        assertThat(released).containsExactly(2L, 0L);
    }

    /** Others wait for its key: whoever calls it up has to know when nobody gets it. */
    @Test
    void eachMessageThatIsCalledUpIsHandedOutOrToldOf() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Cursor cursor = new Cursor(0);
            Handout handout = new Handout(cursor);
            TreeSet<Long> calledUp = new TreeSet<>();
            List<Long> passedOver = new ArrayList<>();
            String story = "seed " + seed;
            handout.onSkipped(calledUp::remove);
            for (int step = 0; step < 300; step++) {
                int dice = random.nextInt(10);
                long any = random.nextInt(40);
                if (dice < 2 && handout.isAvailable(any) && !calledUp.contains(any)) { // somebody has picked it
                    handout.take(any);
                    handout.passOver(any); // and gives it back
                    passedOver.add(any);
                } else if (dice < 4 && !passedOver.isEmpty()) {
                    long offset = passedOver.remove(random.nextInt(passedOver.size()));
                    if (handout.callUp(offset)) calledUp.add(offset);
                } else if (dice < 5) {
                    CursorAccess.settle(cursor, any, 1);
                } else {
                    long offset = handout.takeNext(40);
                    if (offset < 0) continue;
                    if (random.nextBoolean()) {
                        handout.putBack(offset); // its delivery is not reserved
                    } else {
                        calledUp.remove(offset);
                        handout.passOver(offset);
                        passedOver.add(offset);
                    }
                }
            }
            for (long offset = handout.takeNext(40); offset >= 0; offset = handout.takeNext(40))
                calledUp.remove(offset);
            assertThat(calledUp).as(story).isEmpty();
        }
    }

    @Test
    void itBeginsWhereTheCursorIs() {
        CursorAccess.settle(cursor, 0, 10);
        assertThat(new Handout(cursor).takeNext(20)).isEqualTo(10);
        assertThat(handout.next()).isEqualTo(10);
        assertThat(handout.mayHaveWork(10)).isFalse();
        assertThat(handout.mayHaveWork(11)).isTrue();
    }

    @Test
    void manyDelayedMessagesShareFewTimesAndAreNeverEarlyAndHardlyLate() {
        int count = 200_000;
        long step = 10_007;
        for (int i = 0; i < count; i++) handout.makeReadyLater(handout.takeNext(count), (i + 1) * step, 0);
        List<Long> released = new ArrayList<>();
        int times = 0;
        for (long now = 0; now != Long.MAX_VALUE; times++) {
            long at = now;
            now = handout.releaseDelayed(now, offset -> {
                long wanted = (offset + 1) * step;
                if (at < wanted || at > wanted + wanted / 32) throw new AssertionError(wanted + " came at " + at);
                released.add(offset);
            });
        }
        assertThat(new TreeSet<>(released)).hasSize(count).hasSameSizeAs(released);
        assertThat(times).isLessThan(2_000);
    }
}
