package org.larchmq.broker.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class AdmissionTest {
    private static final int LARGEST_BYTES = 4096;
    private static final int HEAD_BYTES = SimulatedClient.message(7, 1, new byte[0], true, 4, 0).length;

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedBroker broker = new SimulatedBroker(
            disk,
            new SimulatedClock(),
            false,
            SimulatedBroker.SETTINGS.with(
                    new BrokerSettings.Limits(LARGEST_BYTES, 1 << 20, 100, 1 << 20, 100, 100, 100)));
    private final SimulatedClient client = broker.connect();
    private final int orders = client.queue("orders");

    private ErrorCode send(int handle, int messageBytes, boolean persistent) {
        byte[] message = SimulatedClient.message(7, 1, new byte[messageBytes - HEAD_BYTES], persistent, 4, 0);
        return broker.receipt(then -> client.send(handle, message, then));
    }

    @Test
    void aMessageIsTakenUpToTheLimitAndNotAByteBeyond() {
        assertThat(send(orders, LARGEST_BYTES, true)).isEqualTo(ErrorCode.OK);
        assertThat(send(orders, LARGEST_BYTES + 1, true)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(client.sendFailures).last().asString().contains("has 4097 encoded bytes", "limits.maxMessage");
        assertThat(send(orders, LARGEST_BYTES + 1, false)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    }

    @Test
    void theHeadAndTheBodyOfALargeMessageHaveTheLimitTogether() {
        int body = LARGEST_BYTES - HEAD_BYTES;
        byte[] fits = SimulatedClient.message(7, 1, new byte[body], true, 4, 0);
        byte[] tooLarge = SimulatedClient.message(7, 2, new byte[body + 1], true, 4, 0);
        assertThat(broker.receipt(then -> client.sendLarge(0, orders, fits, then)))
                .isEqualTo(ErrorCode.OK);
        assertThat(broker.receipt(then -> client.sendLarge(0, orders, tooLarge, then)))
                .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    }

    @Test
    void aNumberThatWasNotOpenedOrIsGoneSaysWhichItIs() {
        int other = broker.connect().queue("other");
        client.opensItself();
        for (int unknown : new int[] {0, -1, Integer.MIN_VALUE, Integer.MAX_VALUE}) {
            assertThat(send(unknown, 200, true)).isEqualTo(ErrorCode.INVALID_DESTINATION);
        }
        assertThat(client.sendFailures).allMatch(why -> why.contains("no longer exists"));
        assertThat(send(other, 200, true)).isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(client.sendFailures).last().asString().contains("was not opened on this connection");
    }

    @Test
    void aFullDiskRefusesWhatNeedsTheLogAndSendingResumesByItself() {
        disk.capacity(0);
        broker.advance(200);
        assertThat(send(orders, 200, true)).isEqualTo(ErrorCode.DISK_FULL);
        assertThat(send(orders, 200, false)).as("it is kept in memory").isEqualTo(ErrorCode.OK);
        assertThat(broker.receipt(
                        then -> client.send(5, orders, SimulatedClient.message(7, 3, new byte[1], true, 4, 0), then)))
                .isEqualTo(ErrorCode.DISK_FULL);
        disk.capacity(1L << 40);
        broker.advance(200);
        assertThat(send(orders, 200, true)).isEqualTo(ErrorCode.OK);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        broker.run();
        assertThat(client.deliveries).hasSize(2);
        assertThat(List.copyOf(client.sendFailures)).containsOnly(Admission.DISK_FULL);
    }
}
