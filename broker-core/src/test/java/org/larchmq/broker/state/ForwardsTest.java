package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.Detour;
import org.larchmq.broker.journal.ForwardEntry.MessageForwarded;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;
import org.larchmq.store.queue.Row;

/** One entry takes a message out of one place and into another: it is never in both, and never in neither. */
class ForwardsTest {
    private static final Trail MOVED = Trail.ofMoved(DestinationKind.QUEUE, "orders");
    private static final Trail GIVEN_UP = new Trail(DestinationKind.QUEUE, "orders", "", "failed", "", 4, 1, "", 0);
    private static final int ALL = 0;

    private final TestState shard = new TestState();
    private final Destination orders = shard.queue("orders");
    private final Destination dead = shard.queue("dead");

    private static Detour from(int subscriptionId, long queueOffset, Trail trail) {
        return new Detour(subscriptionId, queueOffset, subscriptionId, trail);
    }

    private long forward(Detour detour, Destination to, int onlyFor, MessageRef message) {
        long place = shard.state.nextQueueOffset(to.id(), 4);
        return shard.apply(new MessageForwarded(orders.id(), to.id(), onlyFor, place, detour, message));
    }

    private void assertWaiting(int subscriptionId, List<Long> places, String as) {
        for (ShardState each : List.of(shard.state, shard.replayed(), shard.restored())) {
            assertThat(TestState.waiting(each.durableSubscription(subscriptionId), 4))
                    .as(as)
                    .isEqualTo(places);
        }
    }

    private int flagsOfDead(long place) {
        Row row = new Row();
        dead.lane(4).logged().read(place, row);
        return row.flags();
    }

    @Test
    void aMessageWaitsInOneQueueAfterAnyRestart() {
        Random random = new Random(1);
        List<Destination> queues = List.of(orders, dead, shard.queue("parked"));
        List<List<Long>> model = new ArrayList<>();
        long[] ends = {3, 3, 3};
        for (Destination queue : queues) {
            shard.store(queue, 4, 3);
            model.add(new ArrayList<>(List.of(0L, 1L, 2L)));
        }
        for (int step = 0; step < 60; step++) {
            int origin = random.nextInt(3);
            int target = random.nextInt(3);
            List<Long> waiting = model.get(origin);
            if (waiting.isEmpty()) continue;
            long place = waiting.remove(random.nextInt(waiting.size()));
            forward(from(queues.get(origin).id(), place, MOVED), queues.get(target), ALL, shard.message(4));
            model.get(target).add(ends[target]++);
            if (random.nextBoolean()) shard.checkpoint();
            for (int i = 0; i < 3; i++) assertWaiting(queues.get(i).id(), model.get(i), "step " + step);
        }
    }

    @Test
    void aMessageFromMemorySettlesNoneOfTheLog() {
        shard.store(orders, 4, 1);
        forward(from(orders.id(), Detour.IN_MEMORY, GIVEN_UP), dead, ALL, TestState.message(9, 4, 0, 0, 0));
        assertWaiting(orders.id(), List.of(0L), "orders");
        assertWaiting(dead.id(), List.of(0L), "dead");
        assertThat(ShardState.isVolatile(flagsOfDead(0))).as("lost by a crash").isFalse();
    }

    @Test
    void otherSubscriptionsNeitherLoseItNorGetItTwice() {
        Destination prices = shard.topic("prices");
        Subscription failing = shard.durable(prices, "failing");
        Subscription other = shard.durable(prices, "other");
        shard.store(prices, 4, 1);
        forward(from(failing.id(), 0, GIVEN_UP), dead, ALL, shard.message(4));
        assertWaiting(failing.id(), List.of(), "given up");
        shard.checkpoint();
        forward(from(dead.id(), 0, GIVEN_UP.again()), prices, failing.id(), shard.message(4));
        shard.checkpoint();
        assertWaiting(failing.id(), List.of(1L), "brought back");
        assertWaiting(other.id(), List.of(0L), "other");
    }

    @Test
    void aTemporaryHolderThatIsGoneIsNotMadeAgain() {
        shard.store(orders, 4, 2);
        shard.apply(new MessageForwarded(orders.id(), -99, ALL, 0, from(orders.id(), 1, MOVED), shard.message(4)));
        assertWaiting(orders.id(), List.of(0L), "orders");
        assertThat(shard.state.destinations()).containsExactlyInAnyOrder(orders, dead);
    }

    @Test
    void itKeepsItsPlaceWhenEarlierEntriesAreLost() {
        Detour detour = from(orders.id(), Detour.IN_MEMORY, GIVEN_UP);
        shard.apply(new MessageForwarded(orders.id(), dead.id(), ALL, 3, detour, shard.message(4)));
        assertWaiting(dead.id(), List.of(3L), "dead");
    }

    @Test
    void onlyAMessageNeverGivenUpMayStillExpire() {
        for (Trail trail : List.of(MOVED, GIVEN_UP, GIVEN_UP.again())) {
            forward(from(orders.id(), Detour.IN_MEMORY, trail), dead, ALL, TestState.message(9, 4, 0, 5_000, 0));
        }
        assertThat(ShardState.mayExpire(flagsOfDead(0))).isTrue();
        assertThat(ShardState.mayExpire(flagsOfDead(1))).isFalse();
        assertThat(ShardState.mayExpire(flagsOfDead(2))).isFalse();
    }

    /** The body is not copied, and stands far before the entry of the dead letter. */
    @Test
    void theLogIsKeptFromALargeBodyOn() {
        forward(from(orders.id(), Detour.IN_MEMORY, GIVEN_UP), dead, ALL, TestState.large(128));
        shard.checkpoint();
        assertThat(shard.restored().oldestNeeded(shard.logEnd())).isEqualTo(128);
    }
}
