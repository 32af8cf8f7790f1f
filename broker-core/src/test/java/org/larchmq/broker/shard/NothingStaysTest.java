package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.HalfRequest.Decide;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.session.HalfRequest.Listen;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** What clients do and end leaves nothing in memory, however often they do it. */
@Tag("slow")
class NothingStaysTest {
    private static final int ROUNDS = 150;
    private static final int DURABLE = SimulatedClient.DURABLE | SimulatedClient.SHARED;

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), clock);
    private final SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
    private long sequence;

    /** What clients do: each leaves everything as it was. */
    private interface Deed {
        void by(SimulatedClient client);
    }

    private byte[] message() {
        return SimulatedClient.tracked(SimulatedClient.message(7, ++sequence, new byte[20], true, 4, 0));
    }

    private static void acknowledgeAll(SimulatedClient client) {
        client.onDelivery = delivery ->
                client.acknowledge(false, reply -> {}, new long[] {delivery.consumerId(), delivery.sequence(), 1});
    }

    private void assertNothingStays(Deed deed) {
        repeat(deed, ROUNDS);
        Map<String, Integer> before = ObjectCount.from(broker.shard, broker.loop);
        repeat(deed, ROUNDS);
        Map<String, Integer> after = ObjectCount.from(broker.shard, broker.loop);
        assertThat(ObjectCount.growth(before, after, ROUNDS / 3)).isEmpty();
    }

    private void repeat(Deed deed, int rounds) {
        for (int round = 0; round < rounds; round++) {
            SimulatedClient client = broker.connect("shop");
            acknowledgeAll(client);
            deed.by(client);
            broker.run();
            client.disconnect();
            broker.run();
            if (round % 10 == 0) broker.advance(1_000);
        }
        for (int i = 0; i < 30; i++) broker.advance(1_000);
    }

    private ErrorCode ask(java.util.function.Consumer<java.util.function.Consumer<Reply>> request) {
        return broker.answer(request).code();
    }

    @Test
    void ofConsumersWithAndWithoutSelectors() {
        assertNothingStays(client -> {
            int orders = client.queue("orders");
            client.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
            client.consume(2, DestinationKind.QUEUE, "orders", "JMSPriority = " + sequence % 50, 10, reply -> {});
            client.consume(3, DestinationKind.TOPIC, "prices", "n > " + sequence % 50, 10, reply -> {});
            client.send(orders, message(), code -> {});
            client.send(orders, SimulatedClient.keyed("k" + sequence, message()), code -> {});
            client.send(client.handle(DestinationKind.TOPIC, "prices"), message(), code -> {});
            client.ask(1);
        });
    }

    @Test
    void ofDestinationsAndSubscriptionsThatAreDeleted() {
        assertNothingStays(client -> {
            client.open(DestinationKind.TEMPORARY_QUEUE, "", reply -> {});
            client.subscribe(1, "prices", "sub" + sequence, DURABLE, "n = " + sequence % 50, 5, reply -> {});
            client.closeConsumer(1, 0, reply -> {});
            broker.run();
            assertThat(ask(then -> client.unsubscribe("sub" + sequence, then))).isEqualTo(ErrorCode.OK);
            int empty = client.queue("empty " + sequence);
            assertThat(ask(then -> client.delete(empty, then))).isEqualTo(ErrorCode.OK);
            String name = "queue " + sequence;
            int queue = client.queue(name);
            client.send(queue, message(), code -> {});
            client.send(queue, SimulatedClient.message(7, ++sequence, new byte[9], false, 9, 0), code -> {});
            broker.run();
            assertThat(ask(then -> operator.admin("destination delete queue " + name, then)))
                    .isEqualTo(ErrorCode.OK);
        });
    }

    @Test
    void ofTransactionsAndBranches() {
        assertNothingStays(client -> {
            int orders = client.queue("orders");
            client.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
            client.send(1, orders, message(), code -> {});
            client.commit(7L, 1, List.of(orders), List.of(message()), reply -> {});
            client.send(2, orders, message(), code -> {});
            if (sequence % 2 == 0) client.rollback(2, reply -> {});
            BranchId branch = new BranchId(
                    1, Long.toString(++sequence).getBytes(java.nio.charset.StandardCharsets.US_ASCII), new byte[0]);
            client.startBranch(branch, false, 3, sequence % 3 == 0 ? 60_000 : 0, reply -> {});
            client.endBranch(branch, false, List.of(orders), List.of(message()), reply -> {});
            assertThat(ask(then -> client.prepareBranch(branch, then))).isEqualTo(ErrorCode.OK);
            boolean commits = sequence % 2 == 0;
            assertThat(ask(then -> {
                        if (commits) client.commitBranch(branch, false, then);
                        else client.rollbackBranch(branch, then);
                    }))
                    .isEqualTo(ErrorCode.OK);
        });
    }

    @Test
    void ofHalfMessages() {
        assertNothingStays(client -> {
            client.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
            client.half(new Listen("group " + sequence % 50, true), reply -> {});
            byte[] half = message();
            client.prepareHalf("shop", client.queue("orders"), List.of(half), reply -> {});
            Knowledge how = sequence % 2 == 0 ? Knowledge.COMMITTED : Knowledge.ROLLED_BACK;
            client.half(new Decide("shop", new MessageId(7, sequence), how, false), reply -> {});
        });
    }

    @Test
    void ofMessagesThatFailExpireOrComeLater() {
        assertNothingStays(client -> {
            int orders = client.queue("failing");
            long now = clock.currentTimeMillis();
            client.onDelivery = delivery -> {
                if (delivery.count() > 2) {
                    client.acknowledge(false, reply -> {}, new long[] {1, delivery.sequence(), 1});
                } else {
                    client.session.giveBack(1, delivery.sequence(), new OnReturn(5, "", "no"));
                }
            };
            client.consume(1, DestinationKind.QUEUE, "failing", "", 100, reply -> {});
            client.send(orders, SimulatedClient.keyed("k" + sequence % 9, message()), code -> {});
            client.send(orders, SimulatedClient.message(7, ++sequence, new byte[9], true, 4, now + 3), code -> {});
            client.send(
                    orders, SimulatedClient.message(7, ++sequence, new byte[9], true, 4, 0, null, now + 3), code -> {});
            for (int i = 0; i < 6; i++) broker.advance(5);
        });
        assertThat(broker.shard.state().find(false, "failing").unsettledMessages())
                .isZero();
    }

    @Test
    void ofBrowsersAndDrains() {
        assertNothingStays(client -> {
            client.queue("orders");
            client.consume(1, DestinationKind.QUEUE, "orders", "a = " + sequence % 50, 10, reply -> {});
            client.consume(2, DestinationKind.QUEUE, "orders", "", 0, SimulatedClient.BROWSER, reply -> {});
            client.browse(2, 5, reply -> {});
            client.drain(1, true);
            client.sendLarge(
                    0,
                    client.queue("orders"),
                    SimulatedClient.message(7, ++sequence, new byte[40_000], true, 4, 0),
                    code -> {});
            client.part(0, new byte[20_000], 0, 20_000); // never finished
            broker.run();
            client.consume(3, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        });
    }
}
