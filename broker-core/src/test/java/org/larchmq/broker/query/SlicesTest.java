package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ErrorCode;

class SlicesTest extends QueryFixture {
    private final StringBuilder visits = new StringBuilder();

    /** Walks over all destinations, and takes so long for each. */
    private CompletableFuture<?> walk(char mark, long nanosEach) {
        Listings.Filter slow = (isTopic, name) -> {
            visits.append(mark);
            clock.advanceNanos(nanosEach);
            return true;
        };
        return listings.destinations(slow, Listings.Order.NAME, "", 9);
    }

    @Test
    void slowWalksTakeTurnsAndEachMakesProgress() {
        createQueues(4);
        await(CompletableFuture.allOf(walk('a', 100_000), walk('b', 5_000_000)));
        assertThat(visits).hasToString("aaababbb");
    }

    @Test
    void manyWalksDelayAClientByOneSlice() {
        createQueues(2);
        for (int i = 0; i < 50; i++) walk('a', 0);
        broker.loop.execute(() -> visits.append('!'));
        broker.run();
        assertThat(visits).startsWith("aa!").hasSize(101);
    }

    @Test
    void aFailingWalkDoesNotStrandThoseBehindIt() {
        createQueues(2);
        var failing = listings.destinations((isTopic, name) -> Integer.parseInt(name) > 0, Listings.Order.NAME, "", 1);
        await(walk('a', 0));
        assertThat(failing).isCompletedExceptionally();
    }

    @Test
    void aStopAnswersEveryWalkUnderWay() {
        createQueues(5);
        List<CompletableFuture<?>> walks = List.of(walk('a', 1_000_000), walk('b', 1_000_000));
        broker.runOne();
        broker.shard.quiesce();
        walks.forEach(walk -> assertRefused(walk, ErrorCode.STOPPING));
        assertThat(visits).hasToString("a");
    }

    @Test
    void aSubscriptionThatEndsBetweenSlicesIsLeftOut() {
        broker.answer(then -> client.subscribe(1, "prices", "", 0, "", 0, then));
        var page = listings.subscriptions((isTopic, name) -> true, "", 9);
        broker.runOne();
        client.disconnect();
        assertThat(await(page).items()).isEmpty();
    }

    @Test
    void aQueueDeletedAfterItWasRankedIsNotRead() {
        send("orders", message());
        broker.advance(5_000);
        var page = listings.destinations((isTopic, name) -> true, Listings.Order.UNSETTLED, "", 9);
        broker.runOne();
        changes.delete(false, "orders", false);
        assertThat(await(page).items()).extracting("oldestSeconds").containsExactly(0L);
    }
}
