package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.message.DestinationKind;

class DestinationTest {
    @Test
    void kindsOfSubscribersStayKnownThroughRepeatedRemovals() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            Destination topic = new Destination(1, DestinationKind.TOPIC, "prices");
            List<Subscription> all = new ArrayList<>();
            for (int id = 2; id < 8; id++) {
                var terms =
                        new SubscriptionTerms("me", "s" + id, random.nextBoolean(), false, random.nextBoolean(), "");
                all.add(Subscription.ofTopic(terms.durable() ? id : 0, topic, terms, 0));
            }
            all.forEach(topic::add);
            List<Subscription> left = new ArrayList<>(all);
            while (!left.isEmpty()) {
                Subscription leaving = all.get(random.nextInt(all.size()));
                topic.remove(leaving);
                left.remove(leaving);
                assertThat(topic.hasDurableSubscriptions())
                        .as("seed %d", seed)
                        .isEqualTo(left.stream().anyMatch(Subscription::isDurable));
                assertThat(topic.hasNoLocalSubscriptions())
                        .as("seed %d", seed)
                        .isEqualTo(left.stream().anyMatch(each -> each.terms().noLocal()));
            }
        }
    }

    @Test
    void aTopicIsAsDeepAsItsSlowestSubscription() {
        TestState log = new TestState();
        Destination topic = log.topic("prices");
        Subscription slow = log.durable(topic, "slow");
        Subscription fast = log.durable(topic, "fast");
        log.store(topic, 0, 5);
        log.store(topic, 9, 3);
        log.settle(fast, 0, 0, 5);
        log.state.recovered();
        assertThat(topic.unsettledMessages()).isEqualTo(8);
        topic.remove(slow);
        assertThat(topic.unsettledMessages()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"lost-12, true", "lost-1, false", "lost-120, false", "lost-012, false", "lost-and-found, false"})
    void aSimilarNameDoesNotMakeAStandIn(String name, boolean standsIn) {
        assertThat(new Destination(12, DestinationKind.QUEUE, name).isStandIn()).isEqualTo(standsIn);
    }
}
