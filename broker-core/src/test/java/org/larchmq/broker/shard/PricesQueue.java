package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.query.MessageListing;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A simulated broker with the queue "prices", whose messages are known by their numbers. */
public abstract class PricesQueue {

    protected static final String KEY = "_AMQ_LVQ_NAME";

    protected final SimulatedClock clock = new SimulatedClock();
    protected SimulatedDisk disk = new SimulatedDisk(1);
    protected int segmentBytes = 64 << 10;
    protected BrokerSettings settings = SimulatedBroker.SETTINGS;
    protected SimulatedBroker broker;
    protected SimulatedClient producer;
    protected long lastNumber;

    protected PricesQueue() {
        start();
    }

    protected final void start() {
        broker = new SimulatedBroker(
                disk,
                clock,
                false,
                false,
                settings,
                new SimulatedBroker.SmallLog(segmentBytes, new Random(lastNumber)));
        producer = broker.connect("");
    }

    protected void crash() {
        disk = disk.afterPowerLoss();
        start();
    }

    protected void set(String setting, String value) {
        broker.administer(admin -> admin.changes().set("queue://prices", setting, value));
    }

    protected Destination prices() {
        return broker.shard.state().find(false, "prices");
    }

    protected static Draft price(String key) {
        return new Draft().property(KEY, key);
    }

    /** Each message has a producer of its own, so that its ID does not tell its age. */
    protected byte[] encode(Draft draft) {
        byte[] message = draft.encode(++lastNumber, clock.currentTimeMillis());
        ByteBuffer.wrap(message).putLong(MessageLayout.PRODUCER_ID, lastNumber);
        return message;
    }

    protected void send(Draft... drafts) {
        for (Draft draft : drafts) send(encode(draft));
    }

    protected void send(byte[] message) {
        assertThat(broker.receipt(then -> producer.send(producer.queue("prices"), message, then)))
                .isEqualTo(ErrorCode.OK);
        broker.advance(1);
    }

    protected void importCopy(byte[] message, long storedAtMillis) {
        var content = new MessageRef(ByteBuffer.wrap(message), 0, message.length);
        var copy = new ImportedMessage(
                false, "prices", List.of(), false, true, null, null, false, storedAtMillis, 0, content, false);
        assertThat(broker.administer(admin -> admin.changes().importMessages(List.of(copy), "", false))
                        .rejection())
                .isEmpty();
    }

    protected SeekRequest.Result seekToBeginning() {
        var seek = new SeekRequest(MessageSource.queue("prices"), new SeekRequest.Beginning(), false, false);
        return broker.administer(admin -> admin.seek(seek));
    }

    protected void redrive() {
        var request = new MessageChanges.Request(MessageChanges.Change.REDRIVE, "DLQ", MessageFilter.ALL, "");
        broker.administer(admin -> admin.changes().messages(request, MessageListing.FIRST, 100));
    }

    /** Commits two messages of one producer to another queue against the order of sending, and moves them here. */
    protected void moveInCommittedOutOfOrder(byte[] committedLast, byte[] committedFirst) {
        ByteBuffer.wrap(committedLast).putLong(MessageLayout.PRODUCER_ID, lastNumber);
        BranchId branch = prepare(producer, "staging", List.of(committedLast));
        assertThat(broker.receipt(then -> producer.send(producer.queue("staging"), committedFirst, then)))
                .isEqualTo(ErrorCode.OK);
        succeed(then -> producer.commitBranch(branch, false, then));
        producer.queue("prices");
        var request = new MessageChanges.Request(MessageChanges.Change.MOVE, "staging", MessageFilter.ALL, "prices");
        broker.administer(admin -> admin.changes().messages(request, MessageListing.FIRST, 100));
    }

    /** Its consumer has the id 1. */
    protected SimulatedClient consume(int credit) {
        SimulatedClient client = broker.connect("");
        succeed(then -> client.consume(1, DestinationKind.QUEUE, "prices", "", credit, then));
        return client;
    }

    protected static List<Long> received(SimulatedClient client) {
        return client.deliveries.stream()
                .map(SimulatedClient.Delivery::messageSequence)
                .toList();
    }

    protected void acknowledge(SimulatedClient client, long delivery) {
        succeed(then -> client.acknowledge(true, then, new long[] {1, delivery, 1}));
    }

    protected void fail(SimulatedClient client, long delivery) {
        succeed(then -> client.giveBack(true, then, new long[] {1, delivery, 1}));
    }

    protected BranchId prepare(SimulatedClient client, List<byte[]> messages, long[]... deliveries) {
        return prepare(client, "prices", messages, deliveries);
    }

    private BranchId prepare(SimulatedClient client, String queue, List<byte[]> messages, long[]... deliveries) {
        BranchId id = new BranchId((int) lastNumber, new byte[1], new byte[0]);
        List<Integer> handles = Collections.nCopies(messages.size(), client.queue(queue));
        succeed(then -> client.startBranch(id, false, lastNumber, 0, then));
        succeed(then -> client.endBranch(id, false, handles, messages, then, deliveries));
        succeed(then -> client.prepareBranch(id, then));
        return id;
    }

    protected List<Long> waiting() {
        return list(1_000, () -> {});
    }

    protected List<Long> list(int pageSize, Runnable afterEachPage) {
        List<Long> numbers = new ArrayList<>();
        var search = new MessageListing.Search("prices", MessageFilter.ALL, 0, 0);
        for (String next = MessageListing.FIRST; !next.isEmpty(); broker.run()) {
            var page = broker.shard.administrator().messages().page(search, next, pageSize);
            page.items().forEach(view -> numbers.add(MessageLayout.sequence(view.encoded(), 0)));
            next = page.next();
            afterEachPage.run();
        }
        return numbers;
    }

    protected void succeed(Consumer<Consumer<Reply>> request) {
        assertThat(broker.answer(request).text()).as("rejection").isEmpty();
    }
}
