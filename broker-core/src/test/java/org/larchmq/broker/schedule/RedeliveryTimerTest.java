package org.larchmq.broker.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A message waits one second for its second attempt, and a minute for each later one. */
class RedeliveryTimerTest {
    private static final int SECOND = 1_000;
    private static final BrokerSettings SETTINGS = SimulatedBroker.SETTINGS
            .with(DestinationSettings.REDELIVERY_DELAYS, "1s, 60s")
            .with(DestinationSettings.MAX_DELIVERIES, "60000");

    private final SimulatedBroker broker =
            new SimulatedBroker(new SimulatedDisk(1), new SimulatedClock(), false, SETTINGS);
    private final SimulatedClient client = broker.connect();
    private final int orders = client.queue("orders");
    private long sent;

    RedeliveryTimerTest() {
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1_000_000, reply -> {});
    }

    private void send() {
        client.send(orders, SimulatedClient.message(7, ++sent, new byte[1], true, 4, 0), code -> {});
        broker.run();
    }

    /** The last message that was delivered is tried in vain. */
    private void fail() {
        client.giveBack(true, reply -> {}, new long[] {1, client.deliveries.size(), 1});
        broker.run();
    }

    private Delivery last() {
        return client.deliveries.get(client.deliveries.size() - 1);
    }

    @Test
    void eachAttemptWaitsItsOwnTimeWhateverTheOthersWaitFor() {
        send();
        fail();
        broker.advance(SECOND);
        assertThat(last().count()).isEqualTo(2);
        fail();
        send();
        fail();
        broker.advance(SECOND - 1);
        assertThat(client.deliveries).hasSize(3);
        broker.advance(1);
        assertThat(last().messageSequence()).isEqualTo(2);
        broker.advance(59 * SECOND - 1);
        assertThat(client.deliveries).hasSize(4);
        broker.advance(1);
        assertThat(last().messageSequence()).isEqualTo(1);
        assertThat(last().count()).isEqualTo(3);
    }

    /** Each message that waits for less than the others needs an earlier timer; the later one is not started twice. */
    @Test
    void theNumberOfTimersDoesNotGrowWithTheNumberOfAttempts() {
        for (int i = 0; i < 2; i++) { // two that wait for a minute, half a minute apart
            send();
            fail();
            broker.advance(SECOND);
            fail();
            if (i == 0) broker.advance(29 * SECOND);
        }
        int before = broker.loop.timers();
        for (int half = 0; half < 8; half++) {
            for (int i = 0; i < 14; i++) {
                send();
                fail();
                broker.advance(SECOND);
                client.acknowledge(false, reply -> {}, new long[] {1, client.deliveries.size(), 1});
                broker.advance(SECOND);
            }
            broker.advance(2 * SECOND);
            assertThat(last().messageSequence()).as("one that waits for long").isEqualTo(1 + half % 2);
            fail();
        }
        assertThat(broker.loop.timers()).isLessThan(before + 10);
    }

    @Test
    void aConsumerWithASelectorGetsItBackToo() {
        for (boolean persistent : new boolean[] {true, false}) {
            SimulatedClient picking = broker.connect();
            picking.consume(1, DestinationKind.QUEUE, "picked", "JMSPriority = 7", 10, reply -> {});
            byte[] message = SimulatedClient.message(7, 1, new byte[1], persistent, 7, 0);
            picking.send(picking.queue("picked"), message, code -> {});
            broker.run();
            picking.giveBack(true, reply -> {}, new long[] {1, 1, 1});
            broker.advance(SECOND - 1);
            assertThat(picking.deliveries).hasSize(1);
            broker.advance(1);
            assertThat(picking.deliveries).hasSize(2);
            picking.acknowledge(false, reply -> {}, new long[] {1, 2, 1});
            picking.disconnect();
            broker.run();
        }
    }

    @Test
    void shortRetriesLeaveNoTimersBehindWhileAnotherMessageWaitsForWeeks() {
        send();
        client.session().giveBack(1, 1, new OnReturn(20 * 86_400_000L, "", ""));
        for (int i = 0; i < 300; i++) {
            send();
            fail();
            broker.advance(SECOND);
            client.acknowledge(false, reply -> {}, new long[] {1, client.deliveries.size(), 1});
        }

        assertThat(broker.loop.timers()).isLessThan(100);
        broker.advance(20 * 86_400_000L);
        assertThat(last().messageSequence()).isEqualTo(1);
    }
}
