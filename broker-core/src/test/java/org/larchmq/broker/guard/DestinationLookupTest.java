package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Answer.Presence;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.topology.DestinationLookup;
import org.larchmq.message.DestinationKind;

class DestinationLookupTest extends GuardFixture {
    private final SimulatedClient alice = broker.connectAs("alice");

    private Answer findTopic(String name) {
        return broker.answer(then -> alice.session.findDestination(alice.request(then), DestinationKind.TOPIC, name))
                .answer();
    }

    @ParameterizedTest
    @CsvSource({
        "send, topic://prices, EXISTS",
        "consume, prices, EXISTS",
        "all, queue://prices, ABSENT",
        "all, other, ABSENT"
    })
    void clientLearnsOnlyOfDestinationsThatItMayUse(String permission, String pattern, Presence expected) {
        allowOnly("all", "#");
        alice.handle(DestinationKind.TOPIC, "prices");
        allowOnly(permission, pattern);

        assertThat(findTopic("prices")).isEqualTo(expected);
    }

    @Test
    void patternCountsOnlyWhileItHasSubscriptionsAndNothingIsCreated() {
        allowOnly("all", "#");
        broker.answer(then -> alice.subscribe(1, "prices.*", "", 0, "", 10, then));
        assertThat(findTopic("prices.eur")).isEqualTo(Presence.SUBSCRIBED);

        broker.answer(then -> alice.closeConsumer(1, 0, then));
        assertThat(findTopic("prices.eur")).isEqualTo(Presence.ABSENT);
    }

    @Test
    void aNewNameThatAWildcardSubscriptionMakesATopicIsLoggedOnce() {
        allowOnly("all", "#");
        broker.answer(then -> alice.subscribe(1, "orders.>", "", 0, "", 10, then));
        alice.handle(DestinationKind.TOPIC, "orders.known");
        try (CapturedLog log = new CapturedLog(DestinationLookup.class)) {
            for (String name : List.of("orders.new", "orders.new", "orders.known", "orders.*", "other"))
                findTopic(name);

            assertThat(log.lines()).singleElement().asString().contains("LMQ229", "queue://orders.new");
        }
    }

    @Test
    void anIdleEmptyQueueThatWasCreatedOnFirstUseKeepsItsName() {
        allowOnly("all", "#");
        consume(alice, 1, DestinationKind.QUEUE, "orders.new");
        alice.disconnect();
        int durable = SimulatedClient.DURABLE | SimulatedClient.SHARED;
        broker.answer(then -> broker.connectAs("alice").subscribe(1, "orders.>", "audit", durable, "", 0, then));
        broker.advance(86_400_000);
        restart();

        SimulatedClient later = broker.connectAs("alice");
        assertThat(broker.answer(then ->
                                later.session.findDestination(later.request(then), DestinationKind.QUEUE, "orders.new"))
                        .answer())
                .isEqualTo(Presence.EXISTS);
    }
}
