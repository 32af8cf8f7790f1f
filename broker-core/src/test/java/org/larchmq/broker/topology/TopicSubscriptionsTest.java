package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;

/** What a name of a subscription means for who asks for it. What subscribers get: {@link SubscriptionTest}. */
class TopicSubscriptionsTest {
    private static final int DURABLE = SimulatedClient.DURABLE, SHARED = SimulatedClient.SHARED;

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = limitedTo(10);
    private SimulatedClient client = broker.connect("shop");

    private SimulatedBroker limitedTo(int destinations) {
        var limits = new BrokerSettings.Limits(1 << 20, 1 << 20, 100, 1 << 20, destinations, 100, 100);
        return new SimulatedBroker(disk, clock, false, SimulatedBroker.SETTINGS.with(limits));
    }

    private Reply subscribe(int consumerId, String name, int flags, String selector) {
        return broker.answer(then -> client.subscribe(consumerId, "prices", name, flags, selector, 0, then));
    }

    private void close(int consumerId) {
        client.closeConsumer(consumerId, 0, reply -> {});
        broker.run();
    }

    private int subscriptions() {
        return broker.shard.state().durableSubscriptions();
    }

    /** Its transaction manager may still roll it back: then the messages come again. */
    @Test
    void aSubscriptionWhoseMessagesAPreparedBranchHoldsIsInUse_8_3_3() {
        client.subscribe(1, "prices", "eu", DURABLE, "", 10, reply -> {});
        int topic = client.handle(DestinationKind.TOPIC, "prices");
        client.send(topic, SimulatedClient.message(7, 1, new byte[1], true, 4, 0), code -> {});
        broker.run();
        BranchId branch = new BranchId(1, new byte[] {7}, new byte[0]);
        client.startBranch(branch, false, 1, 0, reply -> {});
        client.endBranch(branch, false, List.of(), List.of(), reply -> {}, new long[] {1, 1, 1});
        client.prepareBranch(branch, reply -> {});
        close(1);
        Reply refused = broker.answer(then -> client.unsubscribe("eu", then));
        assertThat(refused.code()).isEqualTo(ErrorCode.SUBSCRIPTION_IN_USE);
        assertThat(refused.text()).contains("prepared", branch.toString());
        assertThat(subscribe(2, "eu", DURABLE, "a = 1").code()).isEqualTo(ErrorCode.SUBSCRIPTION_IN_USE);
        client.commitBranch(branch, false, reply -> {});
        assertThat(broker.answer(then -> client.unsubscribe("eu", then)).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aSubscriptionWhoseMessagesAnEndedBranchHoldsIsInUse_8_3_3() {
        client.subscribe(1, "prices", "eu", DURABLE, "", 10, reply -> {});
        int topic = client.handle(DestinationKind.TOPIC, "prices");
        client.send(topic, SimulatedClient.message(7, 1, new byte[1], true, 4, 0), code -> {});
        broker.run();
        BranchId branch = new BranchId(1, new byte[] {7}, new byte[0]);
        client.startBranch(branch, false, 1, 0, reply -> {});
        client.endBranch(branch, false, List.of(), List.of(), reply -> {}, new long[] {1, 1, 1});
        close(1);
        assertThat(broker.answer(then -> client.unsubscribe("eu", then)).code())
                .isEqualTo(ErrorCode.SUBSCRIPTION_IN_USE);
        assertThat(subscribe(2, "eu", DURABLE, "a = 1").code()).isEqualTo(ErrorCode.SUBSCRIPTION_IN_USE);
        client.prepareBranch(branch, reply -> {});
        client.commitBranch(branch, false, reply -> {});
        assertThat(broker.answer(then -> client.unsubscribe("eu", then)).code()).isEqualTo(ErrorCode.OK);
    }

    /** Flags of the one that is there and has a consumer, of the one that is asked for, and the answer. */
    @ParameterizedTest
    @CsvSource({
        "4, 4, SUBSCRIPTION_IN_USE",
        "4, 12, SUBSCRIPTION_CONFLICT",
        "12, 4, SUBSCRIPTION_CONFLICT",
        "12, 12, OK",
        "8, 8, OK",
        "8, 12, OK",
        "12, 8, OK",
        "4, 8, OK"
    })
    void aNameInUseIsSharedRefusedOrAnotherSubscription_8_3(int there, int asked, ErrorCode answer) {
        assertThat(subscribe(1, "eu", there, "").code()).isEqualTo(ErrorCode.OK);
        assertThat(subscribe(2, "eu", asked, "").code()).isEqualTo(answer);
    }

    @ParameterizedTest
    @CsvSource({"'', 'a=1', false", "'a=1', 'a=1', true", "'   ', '', true", "'a=1', 'a=2', false"})
    void selectorsThatMeanTheSameAreTheSameTerms(String before, String after, boolean isSame) {
        subscribe(1, "eu", DURABLE, before);
        int id = broker.shard.state().findSubscription(true, "shop", "eu").id();
        close(1);
        assertThat(subscribe(2, "eu", DURABLE, after).code()).isEqualTo(ErrorCode.OK);
        assertThat(broker.shard.state().findSubscription(true, "shop", "eu").id() == id)
                .isEqualTo(isSame);
    }

    @Test
    void aNameHasToBeOneAndTheRefusalChangesNothing() {
        for (String name : List.of("", "x".repeat(1025), "half \ud83d")) {
            assertThat(subscribe(1, name, DURABLE, "").code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
            assertThat(subscribe(1, name, DURABLE | SHARED, "").code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        }
        assertThat(subscriptions()).isZero();
        assertThat(subscribe(1, "x".repeat(1024), DURABLE, "").code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void durableSubscriptionsHaveALimit() {
        for (int i = 0; i < 10; i++)
            assertThat(subscribe(i, "s" + i, DURABLE, "").code()).isEqualTo(ErrorCode.OK);
        assertThat(subscribe(10, "s10", DURABLE, "").text()).contains("limits.maxDestinations");
        close(0);
        assertThat(broker.answer(then -> client.unsubscribe("s0", then)).code()).isEqualTo(ErrorCode.OK);
        assertThat(subscribe(10, "s10", DURABLE, "").code()).isEqualTo(ErrorCode.OK);
    }

    /** Such a one is replaced by another, so that there are no more than before. */
    @Test
    void aSubscriptionIsChangedThoughTheLimitWasLoweredBelowWhatIsThere() {
        for (int i = 0; i < 5; i++) subscribe(i, "s" + i, DURABLE, "");
        broker.stop();
        disk = disk.afterProcessDeath();
        broker = limitedTo(3);
        client = broker.connect("shop");
        assertThat(subscribe(1, "s1", DURABLE, "a = 1").code()).isEqualTo(ErrorCode.OK);
        assertThat(subscriptions()).isEqualTo(5);
        assertThat(subscribe(2, "new", DURABLE, "").code()).isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void withoutRoomInTheLogASubscriptionIsNotReplacedAndNotLostEither() {
        int most = 0;
        for (int room = 0; room < 5; room++) {
            disk = new SimulatedDisk(1);
            broker = limitedTo(10);
            client = broker.connect("shop");
            subscribe(1, "eu", DURABLE, "");
            close(1);
            int fills = room == 0 ? Integer.MAX_VALUE : most - room;
            most = Math.max(most, broker.fillTheLog(disk, fills));
            try {
                client.subscribe(2, "prices", "eu", DURABLE, "a = 1", 0, reply -> {});
                broker.run();
            } catch (StoreException e) {
                assertThat(e.error().isPassing()).isTrue();
            }
            assertThat(subscriptions()).as("room for %d small entries", room).isEqualTo(1);
        }
    }

    @Test
    void whatIsReceivedAndNotSettledKeepsASubscriptionFromBeingDeleted() {
        int prices = client.handle(DestinationKind.TOPIC, "prices");
        client.subscribe(1, "prices", "eu", DURABLE, "", 10, reply -> {});
        client.send(prices, SimulatedClient.message(7, 1, new byte[1], true, 4, 0), code -> {});
        broker.run();
        client.closeConsumer(1, 1, reply -> {});
        List<Reply> replies = new ArrayList<>();
        client.unsubscribe("eu", replies::add);
        client.acknowledge(false, reply -> {}, new long[] {1, 1, 1});
        client.unsubscribe("eu", replies::add);
        client.unsubscribe("eu", replies::add);
        broker.run();
        assertThat(replies)
                .extracting(Reply::code)
                .containsExactlyInAnyOrder(ErrorCode.SUBSCRIPTION_IN_USE, ErrorCode.SUBSCRIPTION_UNKNOWN, ErrorCode.OK);
    }
}
