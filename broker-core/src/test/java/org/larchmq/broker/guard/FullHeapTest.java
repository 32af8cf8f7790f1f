package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.message.DestinationKind.QUEUE;
import static org.larchmq.message.DestinationKind.TOPIC;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.delivery.HeapThrottle;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.CreditRequest;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class FullHeapTest {
    private static final long PERCENT = 1 << 20;

    private final HeapLimit heap = new HeapLimit(100 * PERCENT, HeapLimit.DEFAULT_PERCENT);
    private final BrokerSettings settings = SimulatedBroker.SETTINGS.with(BrokerSettings.Limits.DEFAULT.with(heap));
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedBroker broker = new SimulatedBroker(disk, clock, false, settings);
    private SimulatedClient client = broker.connect("shop");
    private final int orders = client.queue("orders");
    private long sequence;

    @Test
    void nonPersistentMessagesGoToDiskFirst() {
        heap.update(50 * PERCENT);
        assertThat(send(message(false))).isEqualTo(ErrorCode.OK);
        assertThat(broker.used("messages in memory")).isZero();
        consume(1, 10);
        assertThat(client.deliveries).hasSize(1);
    }

    @Test
    void newObjectsAreRefusedWhileExistingOnesStillWork() {
        assertThat(subscribe(1, "news", "old").code()).isEqualTo(ErrorCode.OK);
        broker.answer(then -> client.closeConsumer(1, 0, then));
        heap.update(60 * PERCENT);

        assertThat(broker.answer(then -> client.open(QUEUE, "new", then)).text())
                .contains("limits.maxHeapPercent", "-Xmx");
        assertThat(subscribe(2, "news", "new").code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(subscribe(3, "news.#", "pattern").code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(subscribe(4, "news", "old").code()).isEqualTo(ErrorCode.OK);
        assertThat(send(message(true))).isEqualTo(ErrorCode.OK);

        heap.update(59 * PERCENT);
        assertThat(subscribe(5, "news", "new").code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aFullBrokerRefusesSendsButRestartsAndDelivers() {
        assertThat(send(message(true))).isEqualTo(ErrorCode.OK);
        heap.update(70 * PERCENT);
        assertThat(send(message(true))).isEqualTo(ErrorCode.LIMIT_REACHED);

        broker.stop();
        broker = new SimulatedBroker(disk, clock, false, settings);
        client = broker.connect("shop");
        consume(1, 10);
        assertThat(client.deliveries).hasSize(1);
    }

    @Test
    void creditIsWithheldButEarlierCreditIsHonored() {
        client.session.client().useCredit();
        heap.update(70 * PERCENT);
        var request = new CreditRequest(10, 0, 0);
        assertThat(broker.answer(then -> client.session.requestCredit(client.request(then), orders, request))
                        .answer())
                .isEqualTo(Answer.Granted.NOTHING);
        assertThat(send(message(true))).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aConsumerHoldsFewMessagesUntilThereIsRoom() {
        for (int i = 0; i < 1_500; i++) send(message(true));
        measure(70);
        consume(1, 2_000);
        assertThat(client.deliveries).hasSize(HeapThrottle.MAX_MESSAGES);
        measure(69);
        assertThat(client.deliveries).hasSize(1_500);
    }

    @Test
    void fewMessagesWaitForTheirGroupUntilThereIsRoom() {
        for (int i = 0; i < 1_500; i++) send(SimulatedClient.keyed("busy", message(true)));
        send(SimulatedClient.keyed("other", message(true)));
        measure(70);
        consume(1, 1);
        consume(2, 1);
        assertThat(client.deliveries).hasSize(1);
        measure(69);
        assertThat(client.deliveries).hasSize(2);
    }

    @Test
    void whatConsumersWillNeedCountsInAdvance() {
        for (int i = 0; i < 600; i++) client.queue("device" + i);
        measure(0);
        measure(69);
        assertThat(heap.isFull()).isTrue();

        for (int i = 0; i < 600; i++) client.consume(1 + i, QUEUE, "device" + i, "", 1, reply -> {});
        measure(0);
        measure(69);
        assertThat(heap.isFull()).isFalse();
    }

    @Test
    void dataFromALargerHeapIsConsumedOnlyAsFarAsItFits() {
        heap.reserve(60 * PERCENT);
        heap.update(69 * PERCENT);
        consume(1, 10);
        heap.reserve(59 * PERCENT);
        heap.update(70 * PERCENT);
        assertThat(broker.answer(then -> client.consume(2, QUEUE, "orders", "", 10, then))
                        .text())
                .contains("new consumers are refused");
    }

    @Test
    void aBurstOfPrioritiesCannotOutrunTheMeasurement() {
        for (int i = 1; i <= 300; i++) subscribe(i, "news", "reader" + i);
        int news = client.handle(TOPIC, "news");
        heap.update(69 * PERCENT);
        var outcomes = IntStream.of(0, 1, 2, 3, 0)
                .mapToObj(priority -> SimulatedClient.message(7, ++sequence, new byte[8], true, priority, 0))
                .map(message -> broker.receipt(then -> client.send(news, message, then)));
        assertThat(outcomes)
                .containsExactly(ErrorCode.OK, ErrorCode.OK, ErrorCode.OK, ErrorCode.LIMIT_REACHED, ErrorCode.OK);
    }

    private void measure(int percent) {
        heap.update(percent * PERCENT);
        for (int steps = 0; steps < 5; steps++) broker.advance(500);
    }

    private byte[] message(boolean persistent) {
        return SimulatedClient.message(7, ++sequence, new byte[8], persistent, 4, 0);
    }

    private ErrorCode send(byte[] message) {
        return broker.receipt(then -> client.send(orders, message, then));
    }

    private void consume(int id, int credit) {
        assertThat(broker.answer(then -> client.consume(id, QUEUE, "orders", "", credit, then))
                        .code())
                .isEqualTo(ErrorCode.OK);
    }

    private Reply subscribe(int id, String topic, String name) {
        return broker.answer(then -> client.subscribeTo(TOPIC, id, topic, name, SimulatedClient.DURABLE, then));
    }
}
