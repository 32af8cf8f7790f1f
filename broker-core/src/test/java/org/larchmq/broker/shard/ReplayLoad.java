package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/**
 * The part of a {@link SimulatedLoad} that uses retention. It fills, consumes and rewinds a queue of its own, whose replays the
 * checker would take for duplicates, and gives two destinations of the main load a retention that is trimmed all the time.
 */
final class ReplayLoad {
    private static final String QUEUE = "ledger";
    private static final long PRODUCER = 60_000_000;
    private static final SeekRequest TO_BEGINNING =
            new SeekRequest(MessageSource.queue(QUEUE), new SeekRequest.Beginning(), false, true);

    private final Random random;
    private final LongUnaryOperator deliveryTime;
    private final List<byte[]> bodies = new ArrayList<>();
    private final Set<Long> confirmed = new TreeSet<>();

    /** What each consumer has received, in order. */
    private final List<List<Long>> receipts = new ArrayList<>();

    private LoadedBroker broker;
    private SimulatedClient producer;
    private SimulatedClient consumer;
    private int acknowledgements;

    /** The messages of the last confirmed seek, unless some may have been acknowledged since. */
    private long owed;

    /** @param deliveryTime turns a delay into a delivery time */
    ReplayLoad(Random random, LongUnaryOperator deliveryTime) {
        this.random = random;
        this.deliveryTime = deliveryTime;
    }

    void connectTo(LoadedBroker next) {
        broker = next;
        producer = null;
        consumer = null;
        if (owed > 0)
            assertThat(queue().unsettledMessages())
                    .as("backlog after a confirmed seek")
                    .isGreaterThanOrEqualTo(owed);
    }

    void disconnect() {
        if (producer != null) producer.disconnect();
        if (consumer != null) consumer.disconnect();
        producer = null;
        consumer = null;
    }

    private Destination queue() {
        return broker.shard().state().find(false, QUEUE);
    }

    void step() {
        if (random.nextInt(4) > 0) return;
        if (producer == null) producer = broker.connect();
        int handle = producer.queue(QUEUE);
        if (queue().retention() == null) {
            configure();
            return;
        }
        int dice = random.nextInt(10);
        if (dice < 5) send(handle);
        else if (dice < 9) consume();
        else seek();
    }

    private void configure() {
        for (String setting : List.of(
                "queue://q0\tretention.size\t20KiB",
                "topic://t3\tretention.time\t1s",
                "queue://ledger\tredelivery.maxDeliveries\t1000",
                "queue://ledger\tretention.time\t7d")) {
            producer.admin("destination set " + setting, reply -> {});
        }
    }

    private void send(int handle) {
        long number = bodies.size();
        int kind = random.nextInt(16);
        byte[] body = new byte[kind == 0 ? 20_000 : random.nextInt(300)];
        random.nextBytes(body);
        bodies.add(body);
        long due = deliveryTime.applyAsLong(random.nextInt(4) == 0 ? 1 + random.nextInt(300) : 0);
        byte[] message = SimulatedClient.keyed(
                "account", SimulatedClient.message(PRODUCER, number, body, true, 4, 0, null, due));
        Consumer<ErrorCode> answered = code -> {
            if (code == ErrorCode.OK) confirmed.add(number);
        };
        if (kind == 0) producer.sendLarge(0, handle, message, answered);
        else if (kind > 4) producer.send(handle, message, answered);
        else producer.commit(number + 1, List.of(handle), List.of(message), reply -> answered.accept(reply.code()));
    }

    private void consume() {
        if (consumer == null || consumer.isGone()) {
            openConsumer();
            return;
        }
        int received = receipts.get(receipts.size() - 1).size();
        if (received == 0) return;
        owed = 0;
        acknowledgements++;
        consumer.acknowledge(false, reply -> {}, new long[] {1, 1, received});
    }

    private List<Long> openConsumer() {
        List<Long> received = new ArrayList<>();
        receipts.add(received);
        consumer = broker.connect();
        consumer.onDelivery = delivery -> {
            assertThat(delivery.body()).isEqualTo(bodies.get((int) delivery.messageSequence()));
            received.add(delivery.messageSequence());
        };
        consumer.consume(1, DestinationKind.QUEUE, QUEUE, "", 100_000, reply -> {});
        return received;
    }

    private void seek() {
        int before = acknowledgements;
        producer.seek(TO_BEGINNING, reply -> {
            if (reply.code() != ErrorCode.OK || acknowledgements != before) return;
            owed = Long.parseLong(reply.name().lines().findFirst().orElseThrow());
        });
    }

    /** Replays everything on a broker without faults, and compares it with what was confirmed and received before. */
    void verify(LoadedBroker last, boolean diskMayHaveFilled) {
        connectTo(last);
        if (confirmed.isEmpty()) return;
        broker.connect()
                .seek(
                        TO_BEGINNING,
                        reply -> assertThat(reply.text()).as("rejection").isEmpty());
        broker.run();
        List<Long> replay = openConsumer();
        for (int received = -1; received < replay.size(); broker.run()) {
            received = replay.size();
            consume();
        }
        Set<Long> expected = new TreeSet<>(confirmed);
        receipts.forEach(expected::addAll);
        if (diskMayHaveFilled && queue().retention().isTruncated()) {
            // only consumed messages may be gone
            receipts.forEach(received -> received.forEach(expected::remove));
        }
        assertThat(expected).as("messages to replay").isSubsetOf(replay);
        assertThat(replay).doesNotHaveDuplicates();
        for (List<Long> received : receipts) {
            assertThat(received.stream()
                            .map(replay::indexOf)
                            .filter(index -> index >= 0)
                            .toList())
                    .as("earlier deliveries, by their position in the replay")
                    .isSorted();
        }
    }
}
