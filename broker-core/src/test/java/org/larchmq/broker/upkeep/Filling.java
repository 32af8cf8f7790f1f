package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** Makes the log grow by what is settled. */
public final class Filling {
    private Filling() {}

    /** Sends messages through the queue "filling", and consumes them at once. */
    public static void fill(SimulatedBroker broker, SimulatedClient client, long bytes, int messageBytes) {
        client.onDelivery = delivery -> {
            if (delivery.consumerId() != 50) return;
            client.acknowledge(false, reply -> {}, new long[] {50, delivery.sequence(), 1});
            client.credit(50, 1);
        };
        client.consume(50, DestinationKind.QUEUE, "filling", "", 10, reply -> {});
        for (long left = bytes; left > 0; left -= messageBytes) {
            byte[] message =
                    SimulatedClient.message(8, broker.shard.log().endOffset(), new byte[messageBytes], true, 4, 0);
            client.send(
                    client.queue("filling"), message, code -> assertThat(code).isEqualTo(ErrorCode.OK));
            broker.advance(50);
        }
        client.closeConsumer(50, Long.MAX_VALUE, reply -> {});
        broker.advance(1000);
        client.onDelivery = client.deliveries::add;
    }
}
