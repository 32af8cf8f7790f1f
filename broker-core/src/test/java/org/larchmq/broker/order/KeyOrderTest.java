package org.larchmq.broker.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A queue without messages, whose places have keys and are handed out in turn. */
class KeyOrderTest implements KeyOrder.Turns {
    private final KeyOrder<Worker> order = new KeyOrder<>(this);
    private final TreeSet<Long> ready = new TreeSet<>();
    private final TreeSet<Long> settled = new TreeSet<>();
    private final Map<Long, Integer> keys = new HashMap<>();
    private int rests;
    private int timesRoomWasMade;

    static final class Worker implements Taker {
        final TreeMap<Long, Integer> holds = new TreeMap<>();
        int credit;
        boolean isClosed;
        boolean isLending;

        Worker(int credit) {
            this.credit = credit;
        }

        @Override
        public int mayTake() {
            return isClosed ? 0 : credit;
        }

        @Override
        public boolean takesUnasked() {
            return mayTake() > 0;
        }

        @Override
        public boolean isLending() {
            return isLending;
        }

        @Override
        public boolean isClosed() {
            return isClosed;
        }
    }

    @Override
    public boolean callUp(long place) {
        return !settled.contains(place) && ready.add(place);
    }

    @Override
    public boolean isSettled(long place) {
        return settled.contains(place);
    }

    @Override
    public void restBegins() {
        rests++;
    }

    @Override
    public void roomIsMade() {
        timesRoomWasMade++;
    }

    /** The messages 0, 1, 2 … have these keys. */
    private void messages(int... hashes) {
        for (int hash : hashes) {
            long place = Place.of(4, keys.size(), false);
            keys.put(place, hash);
            ready.add(place);
        }
    }

    /** All that a consumer gets in its turn, some of it for others. */
    private void turnOf(Worker asking) {
        order.turnOf(asking);
        while (asking.mayTake() > 0 && !ready.isEmpty()) {
            long place = ready.pollFirst();
            int hash = keys.get(place);
            Worker taker = order.takerOf(hash, place, asking, order.everything());
            if (taker == null) {
                order.passOver(hash, place, order.everything());
                continue;
            }
            taker.credit--;
            taker.holds.put(place, hash);
            order.given(hash, place, taker, order.everything());
            giveFollowers(hash, place, taker);
            order.goOn(hash);
        }
    }

    private void giveFollowers(int hash, long given, Worker taker) {
        while (taker.mayTake() > 0) {
            long place = order.takeFollower(hash, given, Long.MAX_VALUE);
            if (place < 0) return;
            if (settled.contains(place)) continue;
            taker.credit--;
            taker.holds.put(place, hash);
            order.given(hash, place, taker, order.everything());
        }
    }

    private List<Long> held(Worker worker) {
        return worker.holds.keySet().stream().map(Place::queueOffset).toList();
    }

    private void settle(Worker worker, long... offsets) {
        for (long offset : offsets) {
            long place = Place.of(4, offset, false);
            assertThat(worker.holds.remove(place)).isNotNull();
            settled.add(place);
            order.settled(place);
        }
    }

    private void fail(Worker worker, long restsUntil, long offset) {
        long place = Place.of(4, offset, false);
        assertThat(worker.holds.remove(place)).isNotNull();
        assertThat(order.cameBack(place, true, restsUntil)).isTrue();
    }

    private void giveBack(Worker worker, long... offsets) {
        for (long offset : offsets) {
            long place = Place.of(4, offset, false);
            assertThat(worker.holds.remove(place)).isNotNull();
            assertThat(order.cameBack(place, false, 0)).isTrue();
        }
    }

    @Test
    void aKeyStaysWithItsConsumerWhileSomethingOfItIsHeld() {
        messages(7, 8, 7, 8, 7);
        Worker first = new Worker(1);
        Worker second = new Worker(10);
        turnOf(first);
        turnOf(second);
        assertThat(held(first)).containsExactly(0L);
        assertThat(held(second)).containsExactly(1L, 3L);
        assertThat(order.passedOver()).isEqualTo(2);
        first.credit = 1;
        turnOf(first);
        assertThat(held(first)).containsExactly(0L, 2L);
        settle(first, 0, 2);
        turnOf(second);
        assertThat(held(second)).containsExactly(1L, 3L, 4L);
    }

    @Test
    void whatComesUpInAnothersTurnGoesToTheHolderOfItsKey() {
        messages(7);
        Worker holder = new Worker(3);
        Worker other = new Worker(3);
        turnOf(holder);
        messages(7, 7, 7);
        turnOf(other);
        assertThat(held(holder)).containsExactly(0L, 1L, 2L);
        assertThat(held(other)).isEmpty();
        assertThat(order.passedOver()).isEqualTo(1);
    }

    @Test
    void afterAFailureNothingOfTheKeyIsGivenBeforeItsFollowersAreBack() {
        messages(7, 7, 7, 8);
        Worker first = new Worker(3);
        Worker second = new Worker(10);
        turnOf(first);
        fail(first, 0, 0);
        messages(7);
        first.credit = 10;
        turnOf(first);
        turnOf(second);
        assertThat(held(first)).containsExactly(1L, 2L, 3L);
        assertThat(held(second)).isEmpty();
        giveBack(first, 1, 2);
        turnOf(second);
        assertThat(held(second)).containsExactly(0L, 1L, 2L, 4L);
    }

    @Test
    void aBackOffKeepsItsKeyFromEverybodyAndNoOther() {
        messages(7, 8, 7, 8);
        Worker worker = new Worker(1);
        turnOf(worker);
        fail(worker, 500, 0);
        assertThat(rests).isEqualTo(1);
        worker.credit = 10;
        turnOf(worker);
        assertThat(held(worker)).containsExactly(1L, 3L);
        assertThat(order.endRests(499)).isEqualTo(500);
        turnOf(worker);
        assertThat(held(worker)).containsExactly(1L, 3L);
        assertThat(order.endRests(500)).isEqualTo(Long.MAX_VALUE);
        turnOf(worker);
        assertThat(held(worker)).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void aKeyGoesOnAfterAMessageThatWasGivenUp() {
        messages(7, 7, 7);
        Worker first = new Worker(2);
        turnOf(first);
        long given = Place.of(4, 0, false);
        first.holds.remove(given);
        settled.add(given);
        order.gaveUp(given);
        Worker second = new Worker(10);
        turnOf(second);
        assertThat(held(second)).isEmpty();
        giveBack(first, 1);
        turnOf(second);
        assertThat(held(second)).containsExactly(1L, 2L);
    }

    @Test
    void aBranchKeepsItsKeyFromItsOwnConsumerToo() {
        messages(7, 7);
        Worker worker = new Worker(1);
        turnOf(worker);
        order.close(Place.of(4, 0, false));
        worker.credit = 1;
        turnOf(worker);
        assertThat(held(worker)).containsExactly(0L);
        settle(worker, 0);
        turnOf(worker);
        assertThat(held(worker)).containsExactly(1L);
    }

    @Test
    void aConsumerThatLendsItsMessagesHasOneOfAKeyAtATime() {
        messages(7, 7, 8, 7);
        Worker lender = new Worker(10);
        lender.isLending = true;
        turnOf(lender);
        assertThat(held(lender)).containsExactly(0L, 2L);
        settle(lender, 0);
        turnOf(lender);
        assertThat(held(lender)).containsExactly(1L, 2L);
    }

    @Test
    void messagesThatWereSettledWhileTheyWaitedHoldNobodyUp() {
        messages(7, 7, 7, 7);
        Worker first = new Worker(1);
        Worker second = new Worker(10);
        turnOf(first);
        turnOf(second);
        settled.add(Place.of(4, 1, false)); // expired before it is called up
        settle(first, 0);
        long calledUp = ready.pollFirst();
        assertThat(Place.queueOffset(calledUp)).isEqualTo(2);
        settled.add(calledUp); // and this one after that
        order.gone(calledUp, order.everything());
        turnOf(second);
        assertThat(held(second)).containsExactly(3L);
    }

    @Test
    void whatIsPassedOverHasALimitAndTheHolderOfTheKeyGoesOn() {
        messages(7);
        Worker holder = new Worker(1);
        turnOf(holder);
        for (int i = 1; i <= KeyOrder.MOST_PASSED_OVER; i++) {
            assertThat(order.isFull()).isFalse();
            order.passOver(7, Place.of(4, i, false), order.everything());
        }
        assertThat(order.isFull()).isTrue();
        holder.credit = 1;
        order.turnOf(holder);
        assertThat(order.isFull()).isFalse();
        assertThat(ready).containsExactly(Place.of(4, 1, false));
    }

    @Test
    void roomIsReportedAlthoughAllThatWaitedIsGone() {
        Line<Worker> line = fullLineOfRemovedMessages();
        assertThat(timesRoomWasMade).isZero();
        order.settled(Place.of(4, 0, false));
        assertThat(line.calledUp.isEmpty()).isTrue();
        assertThat(order.passedOver()).isZero();
        assertThat(timesRoomWasMade).isOne();
    }

    @Test
    void roomIsReportedWhenAFullLineEnds() {
        order.ended(fullLineOfRemovedMessages());
        assertThat(order.passedOver()).isZero();
        assertThat(timesRoomWasMade).isOne();
    }

    /** They wait behind message 0, which is held. */
    private Line<Worker> fullLineOfRemovedMessages() {
        messages(7);
        turnOf(new Worker(1));
        Line<Worker> line = new Line<>(place -> false);
        for (int i = 1; i <= KeyOrder.MOST_PASSED_OVER; i++) order.passOver(7, Place.of(4, i, false), line);
        assertThat(order.isFull()).isTrue();
        return line;
    }

    @Test
    void aParkedKeyIsLookedAtNowAndThenUntilItsMessageIsGone() {
        messages(7, 7, 8);
        Worker worker = new Worker(1);
        turnOf(worker);
        fail(worker, KeyOrder.PARKED, 0);
        assertThat(order.endRests(5)).isEqualTo(10_005);
        worker.credit = 10;
        turnOf(worker);
        assertThat(held(worker)).containsExactly(2L);
        settled.add(Place.of(4, 0, false));
        assertThat(order.endRests(10_005)).isEqualTo(Long.MAX_VALUE);
        turnOf(worker);
        assertThat(held(worker)).containsExactly(1L, 2L);
    }

    @Test
    void whatAnAdministratorHasGoOnCountsForItsOldAttemptsOnly() {
        messages(7, 7);
        Worker worker = new Worker(1);
        turnOf(worker);
        assertThat(order.resume(7, true)).as("it does not rest").isFalse();
        fail(worker, KeyOrder.PARKED, 0);
        assertThat(order.restsFor(7)).isEqualTo(Place.of(4, 0, false));
        assertThat(order.resume(7, true)).isTrue();
        assertThat(order.isRetried(7)).isTrue();
        worker.credit = 1;
        turnOf(worker);
        fail(worker, KeyOrder.PARKED, 0);
        assertThat(order.isRetried(7)).isFalse();
    }

    @Test
    void everyMessageOfEveryKeyIsHandedOutOnceAndInOrder() {
        int seeds = Boolean.getBoolean("soak") ? 300 : 50;
        for (int seed = 0; seed < seeds; seed++) new KeyOrderTest().play(new Random(seed), "seed " + seed);
    }

    private void play(Random random, String about) {
        List<Worker> workers = new ArrayList<>();
        Map<Integer, Long> lastSettled = new HashMap<>();
        for (int i = 0; i < 3; i++) workers.add(new Worker(random.nextInt(5)));
        long now = 1;
        for (int step = 0; step < 400 || settled.size() < keys.size(); step++) {
            assertThat(step).as("%s: everything comes to its end", about).isLessThan(20_000);
            if (step < 400 && random.nextInt(3) == 0) messages(2 + random.nextInt(4));
            Worker worker = workers.get(random.nextInt(workers.size()));
            switch (random.nextInt(step < 400 ? 6 : 4)) {
                case 0 -> worker.credit = random.nextInt(6);
                case 1 -> turnOf(worker);
                case 2 -> settleFirst(worker, lastSettled, about);
                case 3 -> order.endRests(now += 10);
                case 4 -> rollBack(worker, random.nextBoolean() ? now + 25 : 0);
                default -> {
                    worker.isClosed = true;
                    order.left(worker);
                    while (!worker.holds.isEmpty()) giveBack(worker, Place.queueOffset(worker.holds.firstKey()));
                    workers.set(workers.indexOf(worker), new Worker(3));
                }
            }
            check(workers, about);
        }
        assertThat(order.isIdle()).as(about).isTrue();
        assertThat(order.passedOver()).as(about).isZero();
    }

    private void settleFirst(Worker worker, Map<Integer, Long> lastSettled, String about) {
        if (worker.holds.isEmpty()) return;
        var first = worker.holds.firstEntry();
        assertThat(first.getKey()).as(about).isGreaterThan(lastSettled.getOrDefault(first.getValue(), -1L));
        lastSettled.put(first.getValue(), first.getKey());
        settle(worker, Place.queueOffset(first.getKey()));
    }

    /** The first one has failed; everything behind it comes back, too. */
    private void rollBack(Worker worker, long restsUntil) {
        if (worker.holds.isEmpty()) return;
        fail(worker, restsUntil, Place.queueOffset(worker.holds.firstKey()));
        while (!worker.holds.isEmpty()) giveBack(worker, Place.queueOffset(worker.holds.firstKey()));
    }

    private static void check(List<Worker> workers, String about) {
        Map<Integer, Worker> holders = new HashMap<>();
        for (Worker worker : workers) {
            for (int hash : worker.holds.values()) {
                assertThat(holders.putIfAbsent(hash, worker)).as(about).isIn(null, worker);
            }
        }
    }
}
