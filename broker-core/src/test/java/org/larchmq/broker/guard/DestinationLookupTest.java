package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Answer.Presence;
import org.larchmq.broker.shard.SimulatedClient;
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
}
