package org.larchmq.broker.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.find.Searches;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

class TraceTest extends OrdersQueue {
    private static final String TRACEPARENT = "00-" + "ab".repeat(16) + "-" + "cd".repeat(8) + "-01";

    private String timeline(int number) {
        return Searches.trace(broker, "ID:7-" + number).stream()
                .map(event -> event.type().text())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void timelineOutlivesTheMessageAndARestart(boolean persistent) {
        set("trace", "on");
        Worker worker = worker(9);
        send(message()
                .persistent(persistent)
                .property(MessageKeys.PROPERTY, "order-4711")
                .property("traceparent", TRACEPARENT));
        worker.fail(1);
        worker.fail(1, new OnReturn(OnReturn.AS_SET, "malformed", "StockException"));
        admin("change redrive 100\tbegin\tDLQ");
        worker.acknowledge(1);
        restart();
        assertThat(Searches.find(broker, "ID:7-1")).isEmpty();
        assertThat(Searches.trace(broker, "order-4711"))
                .allMatch(event -> event.traceparent().equals(TRACEPARENT))
                .map(event -> event.type().text() + "|" + event.consumer() + "|" + event.detail())
                .containsExactly(
                        persistent ? "stored||" : "stored||in memory",
                        "delivered|simulated|attempt 1",
                        "returned|simulated|rolled back or recovered",
                        "delivered|simulated|attempt 2",
                        "returned|simulated|StockException",
                        "dead-lettered||to queue://DLQ: malformed",
                        "redriven||from queue://DLQ",
                        "delivered|simulated|attempt 1",
                        "acknowledged|simulated|");
    }

    @Test
    void recordsEveryWayIntoAndOutOfAQueue() {
        set("trace", "on");
        send(message().dueAfter(1_000).expiresAfter(5_000), message().dueAfter(9_000));
        admin("schedule move ID:7-2 " + (clock.currentTimeMillis() + 8_000));
        admin("schedule cancel ID:7-2");
        producer.send(1, orders().id(), message().encode(3, 0), code -> {});
        succeed(then -> producer.rollback(1, then));
        succeed(then ->
                producer.commit(2, List.of(orders().id()), List.of(message().encode(4, 0)), then));
        purge("");
        succeed(then ->
                producer.prepareHalf("shop", orders().id(), List.of(message().encode(5, 0)), then));
        admin("transactions commit ID:7-5");
        producer.queue("archive");
        admin("change copy 100\tbegin\torders\tarchive");
        admin("change move 100\tbegin\torders\tarchive");
        pass(60_000);
        assertThat(numbers(1, 5))
                .map(this::timeline)
                .containsExactly(
                        "stored visible expired",
                        "stored rescheduled deleted",
                        "stored rolled-back",
                        "stored visible deleted",
                        "stored visible copied moved");
    }

    @Test
    void xaAcknowledgementIsRecordedAtTheCommitAlsoAfterACrash() {
        set("trace", "on");
        send(message());
        BranchId branch = worker(1).prepareBranch("x", 1);
        assertThat(timeline(1)).isEqualTo("stored delivered");
        losePower();
        commit(branch);
        assertThat(timeline(1)).isEqualTo("stored delivered acknowledged");
    }

    @Test
    void explainsWhyATopicMessageWasNotDelivered() {
        useTopic();
        set("trace", "on");
        send(message());
        subscriber("red", SimulatedClient.SHARED | SimulatedClient.DURABLE, 0, RED);
        set("limit.whenFull", "drop-oldest");
        set("limit.messages", 1);
        send(message().tag("blue"), message().tag("red"), message().tag("red"));
        pass(2_000);
        assertThat(numbers(1, 4)).map(this::timeline).containsExactly("dropped", "dropped", "stored dropped", "stored");
    }

    @Test
    void recordsOnlyWhileTheSettingIsOn() {
        send(message());
        set("trace", "on");
        send(message());
        set("trace", "off");
        worker(9).acknowledge(1, 2);
        assertThat(numbers(1, 2)).map(this::timeline).containsExactly("", "stored");
    }

    @Test
    void traceTopicIsReservedAndFollowsOnlyItsOwnRetention() {
        admin("destination set topic://#\ttrace\ton");
        admin("destination set topic://#\tretention.time\t1s");
        succeed(then -> producer.subscribe(1, "#", "", 0, "", 100, then));
        set("trace", "on");
        send(message());
        pass(60_000);
        assertThat(timeline(1)).isEqualTo("stored");
        assertThat(producer.deliveries).isEmpty();
        assertThat(broker.shard
                        .state()
                        .find(true, Destination.TRACE_TOPIC)
                        .retention()
                        .messages())
                .isOne();
        assertThat(broker.answer(then -> producer.open(DestinationKind.TOPIC, Destination.TRACE_TOPIC, then))
                        .text())
                .contains("reserved");
        assertThat(broker.answer(then -> producer.subscribe(2, Destination.TRACE_TOPIC, "", 0, "", 1, then))
                        .text())
                .contains("reserved");
        admin("destination set topic://" + Destination.TRACE_TOPIC + "\tretention.time\t1s");
        pass(5_000);
        assertThat(timeline(1)).isEmpty();
    }

    @Test
    void fullDiskDropsAndCountsEvents() {
        set("trace", "on");
        send(3, message());
        fillTheLog();
        pass(1_000);
        makeRoom();
        worker(1).acknowledge(1);
        assertThat(broker.shard.administrator().droppedTraceEvents()).isEqualTo(3);
        assertThat(timeline(1)).isEqualTo("delivered acknowledged");
    }

    @Test
    void batchLayoutIsStable() {
        TraceBatch batch = new TraceBatch();
        ByteBuffer message =
                ByteBuffer.wrap(message().property(MessageKeys.PROPERTY, "a").encode(1, 0));
        batch.add(
                5, TraceEvent.Type.DEAD_LETTERED, new TracedMessage(orders(), message, 0, new MessageKeys()), "", "x");
        MessageRef stored = batch.toMessage(0, 0);
        assertThat(HexFormat.of()
                        .formatHex(stored.buffer().array(), MessageLayout.bodyAt(stored.buffer(), 0), stored.size()))
                .isEqualTo("0001" + "0000000d" + "00066f7264657273" + "0000" + "000178" + "0000000000000007"
                        + "0000000000000001" + "01af63dc4c8601ec8c" + "0000000000000005" + "0600"
                        + "00000001000100020001");
    }
}
