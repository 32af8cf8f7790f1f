package org.larchmq.broker.deadletter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;

/** A message that goes to another queue is in one of the two at any time, and says where it came from. */
class ForwarderTest {
    private static final Forwarder.PlacementCheck ONE_SHARD = new Forwarder.PlacementCheck() {
        @Override
        public void requireOrigin(Trail trail) {}

        @Override
        public void requireGroup(Destination target, String name, MessageRef message) {}
    };

    private static final Failure WHY = new Failure("no stock", "line 7", 3, "shop");

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private SimulatedClient client = broker.connect();
    private long sequence;

    private Destination queue(String name) {
        return broker.shard.state().destination(client.queue(name));
    }

    private Forwarder forwarder() {
        return broker.delivery().forwarder();
    }

    private WaitingMessage send(Destination to, boolean persistent) {
        byte[] message = SimulatedClient.message(7, ++sequence, new byte[] {9}, persistent, 4, 0);
        client.send(to.id(), message, code -> {});
        broker.run();
        return new WaitingMessage(to.subscriptions().get(0), 4, 0, !persistent);
    }

    private List<Delivery> receive(String queue) {
        SimulatedClient consumer = broker.connect();
        consumer.consume(1, DestinationKind.QUEUE, queue, "", 100, reply -> {});
        broker.run();
        List<Delivery> all = List.copyOf(consumer.deliveries);
        consumer.disconnect();
        broker.run();
        return all;
    }

    private static void assertRefused(ErrorCode code, Runnable request, String... why) {
        assertThatThrownBy(request::run)
                .isInstanceOf(ProtocolException.class)
                .hasMessageContainingAll(why)
                .satisfies(thrown ->
                        assertThat(((ProtocolException) thrown).code()).isEqualTo(code));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageThatIsGivenUpIsInTheOtherQueueOnlyWithItsReason(boolean persistent) {
        WaitingMessage message = send(queue("orders"), persistent);
        forwarder().giveUp(message, queue("dead"), WHY);
        assertThat(receive("orders")).isEmpty();
        Delivery dead = receive("dead").get(0);
        assertThat(dead.messageSequence()).isEqualTo(1);
        assertThat(dead.body()).containsExactly(9);
        assertThat(dead.trail())
                .isEqualTo(new Trail(
                        DestinationKind.QUEUE,
                        "orders",
                        "",
                        "no stock",
                        "line 7",
                        3,
                        clock.currentTimeMillis(),
                        "shop",
                        0));
    }

    @Test
    void aLogWithoutRoomLeavesAMessageWhereItIs() {
        WaitingMessage message = send(queue("orders"), true);
        Destination dead = queue("dead");
        broker.fillTheLog(disk, Integer.MAX_VALUE);
        assertThatThrownBy(() -> forwarder().giveUp(message, dead, WHY)).isInstanceOf(StoreException.class);
        assertRefused(ErrorCode.DISK_FULL, () -> move(message, dead), "free space first");
        disk.capacity(1L << 40);
        broker.advance(1000);
        broker.advance(1000);
        assertThat(receive("dead")).isEmpty();
        assertThat(receive("orders")).hasSize(1);
    }

    @Test
    void aMovedMessageSaysWhereItWasSentHoweverOftenItIsMoved() {
        move(send(queue("a"), true), queue("b"));
        broker.run();
        move(new WaitingMessage(queue("b").onlySubscription(), 4, 0, false), queue("c"));
        broker.run();
        Trail trail = receive("c").get(0).trail();
        assertThat(trail.originName()).isEqualTo("a");
        assertThat(trail.isDeadLetter()).isFalse();
        assertThat(receive("b")).isEmpty();
    }

    @Test
    void whatWasNotGivenUpCannotBeBroughtBack() {
        WaitingMessage sent = send(queue("orders"), true);
        assertRefused(ErrorCode.ILLEGAL_STATE, () -> redrive(sent), "is not a dead letter");
        move(sent, queue("b"));
        broker.run();
        WaitingMessage moved = new WaitingMessage(queue("b").onlySubscription(), 4, 0, false);
        assertRefused(ErrorCode.ILLEGAL_STATE, () -> redrive(moved), "is not a dead letter");
        assertThat(receive("b")).hasSize(1);
    }

    @Test
    void aDeadLetterWhoseQueueIsGoneStaysWithARemedy() {
        Destination orders = queue("orders");
        forwarder().giveUp(send(orders, true), queue("dead"), WHY);
        broker.run();
        assertThat(broker.answer(then -> client.delete(orders.id(), then)).code())
                .isEqualTo(ErrorCode.OK);
        WaitingMessage dead = new WaitingMessage(queue("dead").onlySubscription(), 4, 0, false);
        assertRefused(
                ErrorCode.INVALID_DESTINATION,
                () -> redrive(dead),
                "'orders'",
                "larchmq destination create",
                "move the message to a queue");
        queue("orders");
        assertThat(redrive(dead)).isTrue();
        broker.run();
        assertThat(receive("orders")).hasSize(1);
        assertThat(receive("dead")).isEmpty();
    }

    /** As when an administrator and a consumer want the same message at the same time. */
    @Test
    void aMessageThatIsGoneMeanwhileIsNotMoved() {
        Destination orders = queue("orders");
        WaitingMessage inMemory = send(orders, false);
        Subscription subscription = orders.onlySubscription();
        broker.shard.state().settleInMemory(subscription, 4, 0);
        assertThat(move(inMemory, queue("b"))).isFalse();
        assertThat(redrive(inMemory)).isFalse();
        forwarder().giveUp(inMemory, queue("b"), WHY);
        broker.run();
        assertThat(receive("b")).isEmpty();
    }

    /** Nobody would settle it otherwise, and the log would be kept for it. */
    @Test
    void aNonPersistentMessageThatTheLossOfPowerTookIsSettledWhenItIsGivenUp() {
        byte[] body = new byte[100_000]; // ten of them fill the memory, the others go through the log
        BrokerSettings settings = SimulatedBroker.SETTINGS.with(
                new BrokerSettings.Limits(1 << 20, 1 << 20, 10_000, 1 << 20, 100, 1_000, 100));
        broker = new SimulatedBroker(disk, clock, false, settings);
        client = broker.connect();
        for (int i = 0; i < 12; i++) {
            client.send(client.queue("orders"), SimulatedClient.message(7, i, body, false, 4, 0), code -> {});
            broker.run();
        }
        disk = disk.afterPowerLoss();
        broker = SimulatedBroker.on(disk, clock);
        client = broker.connect();
        Destination orders = queue("orders");
        long lost = orders.unsettledMessages();
        assertThat(lost).isPositive();
        for (long place = 0; place < lost; place++) {
            forwarder().giveUp(new WaitingMessage(orders.onlySubscription(), 4, place, false), queue("dead"), WHY);
        }
        broker.run();
        assertThat(orders.unsettledMessages()).isZero();
        assertThat(receive("dead")).isEmpty();
    }

    @Test
    void itsReasonSurvivesALossOfPower() {
        forwarder().giveUp(send(queue("orders"), true), queue("dead"), WHY);
        send(queue("other"), true); // has it written
        disk = disk.afterPowerLoss();
        broker = SimulatedBroker.on(disk, clock);
        client = broker.connect();
        assertThat(receive("dead").get(0).trail().reason()).isEqualTo("no stock");
        assertThat(receive("orders")).isEmpty();
    }

    /** It would end with the connection of whoever has made that queue. */
    @Test
    void anOperatorCannotMoveMessagesToATemporaryQueue() {
        send(queue("orders"), true);
        String name = broker.answer(then -> client.open(DestinationKind.TEMPORARY_QUEUE, "", then))
                .name();
        SimulatedClient operator = broker.connectAs(org.larchmq.broker.settings.Authenticator.OPERATOR);
        var refused = broker.answer(then -> operator.admin("change move\t9\tbegin\torders\t" + name, then));
        assertThat(refused.code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertThat(refused.text()).contains("temporary", "another queue");
        assertThat(receive("orders")).hasSize(1);
    }

    /** A user who may only use temporary destinations could otherwise write to the queue for dead letters. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatATemporaryQueueGivesUpIsDropped(boolean persistent) {
        var made = broker.answer(then -> client.open(DestinationKind.TEMPORARY_QUEUE, "", then));
        client.consume(1, DestinationKind.TEMPORARY_QUEUE, made.name(), "", 9, reply -> {});
        client.send((int) made.value(), SimulatedClient.message(7, 1, new byte[1], persistent, 4, 0), code -> {});
        broker.run();

        client.session().giveBack(1, 1, new OnReturn(0, "forged", ""));
        broker.run();
        broker.advance(60_000);

        assertThat(receive("DLQ")).isEmpty();
        assertThat(client.deliveries).hasSize(1);
        assertThat(broker.shard.state().find(false, made.name()).unsettledMessages())
                .isZero();
    }

    @Test
    void aTemporaryQueueDropsAtTheHighWaterMarkToo() {
        var made = broker.answer(then -> client.open(DestinationKind.TEMPORARY_QUEUE, "", then));
        client.consume(1, DestinationKind.TEMPORARY_QUEUE, made.name(), "", 9, reply -> {});
        client.send((int) made.value(), SimulatedClient.message(7, 1, new byte[1], false, 4, 0), code -> {});
        broker.run();
        broker.shard.log().heedPressure(() -> CommitLog.REFUSING);
        assertThat(broker.shard.log().acceptsMessages()).isFalse();

        client.session().giveBack(1, 1, new OnReturn(0, "no stock", ""));
        broker.run();

        assertThat(broker.shard.state().find(false, made.name()).unsettledMessages())
                .isZero();
        broker.advance(60_000);
        assertThat(client.deliveries).hasSize(1);
    }

    @Test
    void aFailureHasAReason() {
        assertThatThrownBy(() -> new Failure("", "", 0, "")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void whatASubscriberThatIsNotDurableGaveUpIsNotBroughtBackToOthers() {
        client.subscribe(1, "prices", "", 0, "", 9, reply -> {});
        client.subscribe(2, "prices", "books", SimulatedClient.DURABLE | SimulatedClient.SHARED, "", 9, reply -> {});
        send(broker.shard.state().find(true, "prices"), true);
        client.session().giveBack(1, 1, new OnReturn(0, "no stock", ""));
        broker.run();
        WaitingMessage dead = new WaitingMessage(queue("DLQ").onlySubscription(), 4, 0, false);

        assertRefused(ErrorCode.SUBSCRIPTION_UNKNOWN, () -> redrive(dead), "not durable");
    }

    @Test
    void aMessageThatIsDamagedBeforeItIsGivenUpStaysAndTheBrokerGoesOn() {
        Destination orders = queue("orders");
        long entry = broker.shard.log().endOffset();
        send(orders, true);
        broker.damage(disk, entry);

        forwarder().giveUp(new WaitingMessage(orders.onlySubscription(), 4, 0, false), queue("dead"), WHY);

        assertThat(receive("dead")).isEmpty();
        assertThat(orders.unsettledMessages()).isEqualTo(1);
    }

    @Test
    void aMessageInMemoryIsNotGivenUpAtTheHighWaterMark() {
        client.consume(1, DestinationKind.QUEUE, "orders", "", 9, reply -> {});
        broker.shard.log().heedPressure(() -> CommitLog.REFUSING);
        send(queue("orders"), false);

        client.session().giveBack(1, 1, new OnReturn(0, "no stock", ""));
        assertThat(receive("DLQ")).isEmpty();
        assertThat(client.deliveries).hasSize(1);

        broker.shard.log().heedPressure(() -> 0);
        broker.advance(60_000);
        client.session().giveBack(1, 2, new OnReturn(0, "no stock", ""));
        assertThat(receive("DLQ")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anExpiredMessageStaysInMemoryAtTheHighWaterMark(boolean hasConsumer) {
        BrokerSettings settings = SimulatedBroker.SETTINGS.with(DestinationSettings.EXPIRY_QUEUE, "expired");
        broker = new SimulatedBroker(new SimulatedDisk(2), clock, false, settings);
        client = broker.connect();
        if (hasConsumer) client.consume(1, DestinationKind.QUEUE, "orders", "", 9, reply -> {});
        broker.shard.log().heedPressure(() -> CommitLog.REFUSING);

        client.send(client.queue("orders"), SimulatedClient.message(7, 1, new byte[1], false, 4, 1), code -> {});
        broker.run();
        broker.advance(60_000);
        assertThat(receive("expired")).isEmpty();

        broker.shard.log().heedPressure(() -> 0);
        broker.advance(60_000);
        assertThat(receive("expired")).hasSize(1);
    }

    private byte[] sendTheLargestBody() {
        int orders = client.queue("orders");
        for (int bytes = broker.shard.log().maxPayloadBytes(); ; bytes -= 64) {
            byte[] body = new byte[bytes];
            byte[] message = SimulatedClient.message(7, ++sequence, body, true, 4, 0);
            if (broker.receipt(then -> client.send(orders, message, then)) == ErrorCode.OK) return body;
        }
    }

    @Test
    void theLargestMessageLosesItsReasonButFindsItsWayBack() {
        byte[] body = sendTheLargestBody();
        Failure wordy = new Failure("€".repeat(10_000), "€".repeat(10_000), 3, "shop");
        forwarder().giveUp(new WaitingMessage(queue("orders").onlySubscription(), 4, 0, false), queue("dead"), wordy);
        assertThat(receive("orders")).isEmpty();
        assertThat(receive("dead").get(0).trail())
                .isEqualTo(new Trail(
                        DestinationKind.QUEUE, "orders", "", "given up", "", 3, clock.currentTimeMillis(), "", 0));
        redrive(new WaitingMessage(queue("dead").onlySubscription(), 4, 0, false));
        assertThat(receive("dead")).isEmpty();
        assertThat(receive("orders").get(0).body()).isEqualTo(body);
    }

    @Test
    void anUndecidedHalfOfADeletedQueueStillHasATrail() {
        Trail trail = forwarder().trailOf(null, 999, null, queue("dead"), new MessageRef());
        assertThat(trail.originName()).isEqualTo("(deleted)");
        assertThat(trail.reason()).startsWith("UNDECIDED");
    }

    private boolean redrive(WaitingMessage message) {
        return forwarder().redrive(message, (subscription, content) -> {}, ONE_SHARD);
    }

    private boolean move(WaitingMessage message, Destination queue) {
        return forwarder().move(message, queue, ONE_SHARD);
    }
}
