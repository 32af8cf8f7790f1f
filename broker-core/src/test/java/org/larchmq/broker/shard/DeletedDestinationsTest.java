package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A connection that stays open keeps no deleted destination in memory. */
class DeletedDestinationsTest {
    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient client = broker.connect();

    private Reply ok(Consumer<Consumer<Reply>> request) {
        Reply reply = broker.answer(request);
        assertThat(reply.code()).isEqualTo(ErrorCode.OK);
        return reply;
    }

    private Destination temporaryOf(SimulatedClient owner) {
        return broker.shard.state().destination(owner.handle(DestinationKind.TEMPORARY_QUEUE, ""));
    }

    private int destinationsInMemory() {
        broker.advance(1_000);
        return ObjectCount.from(broker.shard, broker.loop).getOrDefault(Destination.class.getName(), 0);
    }

    @Test
    void temporaryQueuesCanBeMadeAndDeletedWithoutEnd() {
        for (int i = 0; i < 10_000; i++) {
            int handle = temporaryOf(client).id();
            ok(then -> client.delete(handle, then));
        }
        assertThat(destinationsInMemory()).isZero();
        assertThat(broker.used("open objects of connections")).isZero();
    }

    @Test
    void respondersLetGoOfTheQueueOfARequesterThatHasLeft() {
        Destination replies = temporaryOf(client);
        List<SimulatedClient> responders =
                Stream.generate(broker::connect).limit(6).toList();
        for (SimulatedClient responder : responders) {
            responder.handle(replies.kind(), replies.name());
            responder.handle(replies.kind(), replies.name());
        }
        for (int leaving : new int[] {5, 2, 0}) responders.get(leaving).disconnect();
        client.disconnect();
        assertThat(destinationsInMemory()).isZero();
    }

    @Test
    void handlesAndBrowsersLetGoOfAQueueThatAnOperatorDeletes() {
        client.queue("orders");
        ok(then -> client.consume(1, DestinationKind.QUEUE, "orders", "", 0, SimulatedClient.BROWSER, then));
        ok(then -> broker.connectAs(Authenticator.OPERATOR).admin("destination delete queue orders", then));
        assertThat(destinationsInMemory()).isZero();
        assertThat(broker.answer(then -> client.browse(1, 1, then)).code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        ok(then -> client.closeConsumer(1, 0, then));
    }

    @Test
    void closedConsumersEndWithTheTemporaryQueueWhoseMessagesTheyHold() {
        for (int id = 1; id <= 3; id++) holdAMessageOfADeletedQueue(id);
        assertThat(ObjectCount.from(broker.shard))
                .doesNotContainKey(org.larchmq.broker.delivery.Consumer.class.getName());
        ok(then -> client.acknowledge(true, then, new long[] {1, 1, 1}));
        ok(then -> client.giveBack(true, then, new long[] {2, 1, 1}));
        ok(then -> client.commit(7L, 1, List.of(), List.of(), then, new long[] {3, 1, 1}));
    }

    private void holdAMessageOfADeletedQueue(int consumerId) {
        Destination queue = temporaryOf(client);
        client.send(queue.id(), SimulatedClient.message(7, consumerId, new byte[1], false, 4, 0), code -> {});
        ok(then -> client.consume(consumerId, queue.kind(), queue.name(), "", 1, then));
        assertThat(client.deliveries).hasSize(consumerId);
        ok(then -> client.closeConsumer(consumerId, 1, then));
        ok(then -> client.delete(queue.id(), then));
    }
}
