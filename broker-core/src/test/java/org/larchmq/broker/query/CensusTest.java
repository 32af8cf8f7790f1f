package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.commit.Slices;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.session.Views.Peak;
import org.larchmq.broker.shard.SimulatedClient;

class CensusTest extends QueryFixture {
    private Views.Backlog backlog() {
        return await(administrator.figures()).backlog();
    }

    @Test
    void aTopicCountsByItsSlowestSubscription() {
        for (int id = 1; id <= 3; id++) {
            client.subscribe(id, "prices", "s" + id, SimulatedClient.DURABLE, "", 0, reply -> {});
            publish("prices", message());
            broker.advance(10_000);
        }
        Peak lag = new Peak("topic://prices", 3);
        Peak oldest = new Peak("topic://prices", 30);
        assertThat(backlog()).isEqualTo(new Views.Backlog(0, 1, 3, 3, 0, lag, oldest, 0, "", "", ""));
    }

    @Test
    void aQueueForExpiredMessagesRaisesNoAlarmAboutLag() {
        send("expired", message());
        broker.advance(10_000);
        await(changes.set("queue://orders", "expiry.queue", "expired"));
        assertThat(backlog()).isEqualTo(new Views.Backlog(1, 0, 0, 1, 1, Peak.NONE, Peak.NONE, 0, "", "", ""));
        assertThat(listings.deadLetterQueues()).containsExactly("expired");
    }

    @Test
    void watchersShareOneWalkAndAreAnsweredDuringTheNext() {
        createQueues(Slices.MOST_OBJECTS + 1);
        var first = administrator.figures();
        assertThat(backlog()).isSameAs(await(first).backlog());
        send("q1", message());
        broker.advance(5_000);
        assertThat(administrator.figures()).isCompleted();
        broker.run();
        assertThat(backlog().unsettled()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"q0", "q1"})
    void amongManyQueuesTheOldestIsFoundAndStaysFound(String oldest) {
        createQueues(1_100);
        send(oldest, message(false, 4));
        broker.advance(60_000);
        for (int i = 0; i < 1_100; i++) send("q" + i, message(false, 4));
        backlog();
        for (int walk = 1; walk <= 2; walk++) {
            clock.advanceMillis(11_000);
            assertThat(backlog().oldestSeconds()).isEqualTo(new Peak("queue://" + oldest, 60 + 11 * walk));
        }
    }
}
