package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** Durable subscriptions outlive their consumers, so the limit of consumers does not bound them. */
class SubscriptionLimitTest extends GuardFixture {
    private static final int DURABLE = SimulatedClient.DURABLE | SimulatedClient.SHARED;

    private SimulatedClient alice;

    @BeforeEach
    void subscribeUpToTheLimit() {
        open(broker.connect(), DestinationKind.TOPIC, "prices");
        allowOnly("consume", "prices");
        alice = aliceWith(UserLimit.DESTINATIONS, 1);
        assertThat(subscribe(alice, "eu", DURABLE, "")).isEqualTo(ErrorCode.OK);
    }

    private ErrorCode subscribe(SimulatedClient client, String name, int flags, String selector) {
        var reply = broker.answer(then -> client.subscribe(1, "prices", name, flags, selector, 1, then));
        broker.answer(then -> client.closeConsumer(1, 0, then));
        return reply.code();
    }

    @Test
    void durableSubscriptionsCountOverARestartUntilTheyAreDeleted() {
        restart();
        alice = broker.connectAs("alice");
        assertThat(subscribe(alice, "us", DURABLE, "")).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(broker.shard.state().findSubscription(true, "", "us")).isNull();

        broker.answer(then -> alice.unsubscribe("eu", then));
        assertThat(subscribe(alice, "us", DURABLE, "")).isEqualTo(ErrorCode.OK);
    }

    @Test
    void existingAndNonDurableSubscriptionsStayUsableAtTheLimit() {
        subscribe(broker.connect(), "others", DURABLE, "");
        assertThat(subscribe(alice, "eu", DURABLE, "")).isEqualTo(ErrorCode.OK);
        assertThat(subscribe(alice, "others", DURABLE, "")).isEqualTo(ErrorCode.OK);
        assertThat(subscribe(alice, "brief", SimulatedClient.SHARED, "")).isEqualTo(ErrorCode.OK);

        broker.answer(then -> alice.unsubscribe("eu", then));
        assertThat(subscribe(alice, "us", DURABLE, "")).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aSubscriptionThatIsReplacedOftenStillCountsOnce() {
        for (int i = 0; i < 5; i++)
            assertThat(subscribe(alice, "eu", DURABLE, "n = " + i)).isEqualTo(ErrorCode.OK);
        assertThat(broker.shard.state().settings().access().under("created/")).hasSize(1);
        assertThat(subscribe(alice, "us", DURABLE, "")).isEqualTo(ErrorCode.LIMIT_REACHED);
    }
}
