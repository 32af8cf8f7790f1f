package org.larchmq.broker.administration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.query.QueryFixture;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;

class KeyOwnerTest extends QueryFixture {
    private static final KeyOwner OWNER = new KeyOwner(true, "eu", "shop");

    private void parkAKey(int flags) {
        await(changes.set("topic://prices", "ordering.exhausted", "park"));
        await(changes.set("topic://prices", "redelivery.maxDeliveries", "1"));
        client.subscribe(1, "prices", "eu", flags, "", 9, reply -> {});
        publish("prices", SimulatedClient.keyed("tea", message()));
        broker.answer(then -> client.giveBack(true, then, new long[] {1, 1, 1}));
        publish("prices", SimulatedClient.keyed("tea", message()));
    }

    @ParameterizedTest
    @ValueSource(ints = {SimulatedClient.SHARED, SimulatedClient.SHARED | SimulatedClient.DURABLE})
    void aParkedKeyOfASubscriptionCanBeReleased(int flags) {
        parkAKey(flags);
        assertThat(administrator.keys(OWNER, 0, 9).items()).extracting("state").containsExactly("parked");
        await(changes.decideKey(OWNER, "tea", true));
        assertThat(client.deliveries).extracting("messageSequence").containsExactly(1L, 2L);
    }

    @Test
    void anotherOwnerWithTheSameNameIsNotTouched() {
        parkAKey(SimulatedClient.SHARED | SimulatedClient.DURABLE);
        assertRefused(changes.decideKey(new KeyOwner(true, "eu", ""), "tea", true), ErrorCode.SUBSCRIPTION_UNKNOWN);
        assertRefused(changes.decideKey(new KeyOwner(false, "prices", ""), "tea", true), ErrorCode.INVALID_DESTINATION);
        assertThat(client.deliveries).hasSize(1);
    }
}
