package org.larchmq.broker.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Copies of messages that are given up leave acknowledgements room on a disk at its high-water mark. */
class RoomForDeadLettersTest {
    private static final int RESERVED_BYTES = 8 << 20;
    private static final BrokerSettings SETTINGS = SimulatedBroker.SETTINGS
            .with(new BrokerSettings.Store(
                    BrokerSettings.Flush.SYNC, 100, 1 << 20, 1 << 20, RESERVED_BYTES, 300, 1 << 20, 0))
            .with(DestinationSettings.EXPIRY_QUEUE, "expired")
            .with(DestinationSettings.MAX_DELIVERIES, "1");

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SETTINGS);
    private final SimulatedClient client = broker.connect();

    private void leaveFree(long bytes) {
        broker.advance(1_000);
        disk.capacity(disk.heldBytes() + bytes);
        broker.advance(200);
    }

    private long waitingIn(String queue) {
        broker.run();
        Destination found = broker.shard.state().find(false, queue);
        return found == null ? 0 : found.unsettledMessages();
    }

    private void holdOne() {
        client.consume(1, DestinationKind.QUEUE, "orders", "", 9, reply -> {});
        client.send(client.queue("orders"), SimulatedClient.message(7, 1, new byte[1], true, 4, 0), code -> {});
    }

    private void assertItIsGivenUpWhenThereIsRoom() {
        broker.advance(30_000);
        assertThat(waitingIn("DLQ")).isZero();
        leaveFree(4L * RESERVED_BYTES);
        broker.advance(2_000);
        assertThat(waitingIn("DLQ")).isEqualTo(1);
        assertThat(waitingIn("orders")).isZero();
        assertThat(client.deliveries).as("it is not delivered meanwhile").hasSize(1);
    }

    @Test
    void messagesThatExpireForManySubscriptionsDoNotFillTheDisk() {
        for (int i = 1; i <= 15; i++) {
            client.subscribe(
                    i, "prices", "s" + i, SimulatedClient.DURABLE | SimulatedClient.SHARED, "", 0, reply -> {});
            client.closeConsumer(i, 0, reply -> {});
        }
        for (int i = 1; i <= 20; i++) {
            byte[] message =
                    SimulatedClient.message(7, i, new byte[50_000], true, 4, clock.currentTimeMillis() + 5_000);
            client.send(client.handle(DestinationKind.TOPIC, "prices"), message, code -> {});
        }
        leaveFree(RESERVED_BYTES - 1);
        broker.advance(60_000);
        assertThat(disk.usableBytes()).isGreaterThan(RESERVED_BYTES / 8);

        leaveFree(4L * RESERVED_BYTES);
        broker.advance(60_000);
        assertThat(waitingIn("expired")).isEqualTo(15 * 20);
    }

    /** Otherwise it would keep the messages of its key from being consumed, and the disk from being freed. */
    @Test
    void aMessageOfTheLogIsGivenUpWhileAQuarterOfTheReserveIsFree() {
        holdOne();
        leaveFree(RESERVED_BYTES / 2);
        client.session().giveBack(1, 1, OnReturn.NOTHING_SAID);
        assertThat(waitingIn("DLQ")).isEqualTo(1);
    }

    @Test
    void aMessageOfTheLogWaitsWhenLessIsFree() {
        holdOne();
        leaveFree(RESERVED_BYTES / 8);
        client.session().giveBack(1, 1, OnReturn.NOTHING_SAID);
        assertItIsGivenUpWhenThereIsRoom();
    }

    @Test
    void aMessageOfABranchThatIsRolledBackWaitsToo() {
        BranchId branch = new BranchId(1, new byte[] {1}, new byte[0]);
        holdOne();
        leaveFree(RESERVED_BYTES / 8);
        client.startBranch(branch, false, 1, 0, reply -> {});
        client.endBranch(branch, false, List.of(), List.of(), reply -> {}, new long[] {1, 1, 1});
        broker.answer(then -> client.prepareBranch(branch, then));
        broker.answer(then -> client.rollbackBranch(branch, then));
        assertItIsGivenUpWhenThereIsRoom();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAdministratorCannotGiveUpAKeyIntoTheReserve(boolean persistent) {
        broker.answer(then -> client.admin("destination set queue://orders\tordering.exhausted\tpark", then));
        client.consume(1, DestinationKind.QUEUE, "orders", "", 9, reply -> {});
        byte[] message = SimulatedClient.keyed("a", SimulatedClient.message(7, 1, new byte[1], persistent, 4, 0));
        client.send(client.queue("orders"), message, code -> {});
        broker.run();
        client.session().giveBack(1, 1, OnReturn.NOTHING_SAID);
        leaveFree(RESERVED_BYTES / 8);
        Reply refused = broker.answer(then -> client.admin("keys deadletter a\torders", then));
        assertThat(refused.code()).isEqualTo(ErrorCode.DISK_FULL);
        assertThat(waitingIn("DLQ")).isZero();
        leaveFree(4L * RESERVED_BYTES);
        broker.answer(then -> client.admin("keys deadletter a\torders", then));
        assertThat(waitingIn("DLQ")).isEqualTo(1);
    }
}
