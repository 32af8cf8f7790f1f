package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.queue.Row;

/** A simulated broker whose destination "orders" is used with retention. */
public abstract class RetainedOrders extends OrdersQueue {
    final Retention retention() {
        return orders().retention();
    }

    /** Returns the numbers of the retained messages, read from the log, highest priority first. */
    final List<Integer> retained() {
        List<Integer> numbers = new ArrayList<>();
        Retention retention = retention();
        Row row = new Row();
        for (int priority = Destination.PRIORITIES - 1; priority >= 0; priority--) {
            for (long at = retention.next(priority, 0);
                    at < retention.endOffset(priority);
                    at = retention.next(priority, at + 1)) {
                retention.destination().lane(priority).logged().read(at, row);
                ByteBuffer payload = broker.shard.log().read(row.physicalOffset(), row.sizeBytes());
                numbers.add((int) StoredPayload.of(payload).message().sequence());
            }
        }
        return numbers;
    }

    final List<Integer> drain() {
        return drain(worker(PLENTY));
    }

    /** Acknowledges all that a consumer gets, and disconnects it. */
    final List<Integer> drain(Worker worker) {
        for (int settled = 0; settled < worker.client.deliveries.size(); ) {
            settled = worker.client.deliveries.size();
            worker.client.acknowledge(true, reply -> {}, worker.everything());
            broker.run();
        }
        worker.disconnect();
        return worker.got();
    }

    /** Sends one MiB to another queue. */
    final void sendMebibyte(String queue) {
        for (int i = 0; i < 16; i++) {
            byte[] filler = message().bodyBytes(64 << 10).encode(0, 0);
            assertThat(broker.receipt(then -> producer.send(producer.queue(queue), filler, then)))
                    .isEqualTo(ErrorCode.OK);
        }
    }

    /** Runs other traffic until everything that is in the log now has been relocated. */
    protected final void relocateAll() {
        long end = broker.shard.log().endOffset();
        for (int i = 0; i < 30 && broker.shard.log().startOffset() < end; i++) {
            sendMebibyte("traffic");
            drain(workerOf("traffic", PLENTY, ""));
            broker.advance(400);
        }
        assertThat(broker.shard.log().startOffset()).isGreaterThanOrEqualTo(end);
    }

    protected final void crashAndLoseCatalog() {
        broker.advance(400); // a checkpoint, so that there is a catalog to lose
        disk = disk.afterPowerLoss();
        List<String> catalog = disk.paths().stream()
                .filter(path -> path.startsWith(DataDirectory.CATALOG + "/"))
                .toList();
        assertThat(catalog).isNotEmpty();
        catalog.forEach(disk::delete);
        startWith(SimulatedBroker.SETTINGS);
    }

    protected final void restartWith(BrokerSettings settings) {
        broker.stop();
        startWith(settings);
    }

    private void startWith(BrokerSettings settings) {
        broker = new SimulatedBroker(disk, clock, true, settings);
        producer = broker.connect();
        broker.run();
    }
}
