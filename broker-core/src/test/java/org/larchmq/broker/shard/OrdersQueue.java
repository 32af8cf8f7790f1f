package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.larchmq.broker.administration.KeyOwner;
import org.larchmq.broker.session.Views.KeyView;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.queue.Row;

/**
 * A simulated broker with the queue "orders", or a topic of that name, seen by its clients and its administrator. Messages are
 * numbered from 1 on, in the order of sending. Each step lets the broker come to rest, except {@link #post}.
 */
public abstract class OrdersQueue {
    /** A selector that takes every message, by the way of consumers that pick. */
    protected static final String ANY = "JMSPriority >= 0";

    protected static final String RED = "tag = 'red'";
    protected static final String BLUE = "tag = 'blue'";
    protected static final int PLENTY = 1_000_000;

    private BrokerSettings settings = SimulatedBroker.SETTINGS;
    protected final SimulatedClock clock = new SimulatedClock();
    protected SimulatedDisk disk = new SimulatedDisk(1);
    protected SimulatedBroker broker = new SimulatedBroker(disk, clock, true, settings);
    protected SimulatedClient producer = broker.connect();
    private DestinationKind kind = DestinationKind.QUEUE;
    private int sent;

    protected final void useTopic() {
        kind = DestinationKind.TOPIC;
    }

    protected final Destination orders() {
        return broker.shard.state().destination(producer.handle(kind, "orders"));
    }

    /** Returns the subscription of the queue, or the first one of the topic. */
    protected final Subscription subscription() {
        return orders().subscriptions().get(0);
    }

    protected static List<Integer> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).boxed().toList();
    }

    // ---- sending

    protected static Draft message() {
        return new Draft();
    }

    /** Sends a message within the current cycle, and returns its number. */
    protected final int post(Draft draft) {
        producer.send(orders().id(), draft.encode(++sent, clock.currentTimeMillis()), code -> {});
        return sent;
    }

    protected final void send(Draft... drafts) {
        for (Draft draft : drafts) post(draft);
        broker.run();
    }

    protected final void send(int count, Draft draft) {
        for (int i = 0; i < count; i++) post(draft);
        broker.run();
    }

    /** Sends a message for each letter, which is its key; a dot stands for none. */
    protected final void sendKeys(String keys, boolean persistent) {
        for (String key : keys.split("")) post(message().persistent(persistent).key(key.equals(".") ? null : key));
        broker.run();
    }

    protected final void sendKeys(String keys) {
        sendKeys(keys, true);
    }

    // ---- receiving

    protected final Worker worker(int credit) {
        return worker(credit, "");
    }

    protected final Worker worker(int credit, String selector) {
        return workerOf("orders", credit, selector);
    }

    protected final Worker workerOf(String queue, int credit, String selector) {
        Worker worker = new Worker(broker);
        succeed(then -> worker.client.consume(Worker.ID, DestinationKind.QUEUE, queue, selector, credit, then));
        return worker;
    }

    /** Opens a consumer of a shared subscription of the topic. */
    protected final Worker subscriber(String name, boolean durable, int credit) {
        return subscriber(name, SimulatedClient.SHARED | (durable ? SimulatedClient.DURABLE : 0), credit, "");
    }

    protected final Worker subscriber(String name, int flags, int credit, String selector) {
        useTopic();
        Worker worker = new Worker(broker);
        succeed(then -> worker.client.subscribe(Worker.ID, "orders", name, flags, selector, credit, then));
        return worker;
    }

    /** Checks which messages a worker has got since the last look, and their order. */
    protected static void assertGot(Worker worker, Integer... numbers) {
        assertThat(worker.got()).containsExactly(numbers);
    }

    protected static void assertGotNothing(Worker worker) {
        assertThat(worker.got()).isEmpty();
    }

    /** Returns what a new consumer gets from a queue, and leaves it there. */
    protected final List<Delivery> deliveriesFrom(String queue) {
        Worker reader = workerOf(queue, PLENTY, "");
        reader.disconnect();
        return reader.client.deliveries;
    }

    protected final List<Integer> numbersIn(String queue) {
        return deliveriesFrom(queue).stream()
                .map(delivery -> (int) delivery.messageSequence())
                .toList();
    }

    protected final void commit(BranchId prepared) {
        succeed(then -> producer.commitBranch(prepared, false, then));
    }

    protected final void rollBack(BranchId branch) {
        succeed(then -> producer.rollbackBranch(branch, then));
    }

    protected final void succeed(Consumer<Consumer<Reply>> request) {
        assertThat(broker.answer(request).text()).as("refusal").isEmpty();
    }

    // ---- the administrator

    /** Runs a line of {@link OperatorScript}, which must not be refused. */
    protected final void admin(String line) {
        succeed(then -> producer.admin(line, then));
    }

    protected final void set(String setting, Object value) {
        admin("destination set " + (kind.isTopic() ? "topic" : "queue") + "://orders\t" + setting + "\t" + value);
    }

    /** Has the first failure of a message park its key. */
    protected final void parkAtOnce() {
        set("ordering.exhausted", "park");
        set("redelivery.maxDeliveries", 1);
    }

    /** Deletes up to 100 messages of the queue that nobody holds. */
    protected final void purge(String selector) {
        admin("change purge 100\tbegin\torders\t\t" + selector);
    }

    protected final List<KeyView> keys() {
        KeyOwner owner = new KeyOwner(
                kind.isTopic(), kind.isTopic() ? subscription().terms().name() : "orders", "");
        return broker.shard.administrator().keys(owner, 0, PLENTY).items();
    }

    // ---- trouble

    /** Lets time pass in twenty steps, so that timers which follow each other run. */
    protected final void pass(long millis) {
        for (int i = 0; i < 20; i++) broker.advance(millis / 20);
    }

    protected final void losePower() {
        disk = disk.afterPowerLoss();
        start();
    }

    protected final void restart() {
        assertThat(broker.stop()).isTrue();
        start();
    }

    /** Lets nothing be committed until {@link SimulatedBroker#releaseFlushes}. Only a large batch is flushed beside the loop. */
    protected final void stallTheDisk() {
        broker.holdFlushes();
        producer.send(producer.queue("ballast"), message().bodyBytes(70_000).encode(0, 0), code -> {});
        broker.run();
    }

    /** Restarts the broker with memory for 1 MiB of messages; further non-persistent ones go through the log. */
    protected final void restartWithLittleMemory() {
        settings = settings.with(settings.limits().withMemoryBudget(1 << 20));
        restart();
    }

    /** Damages logged messages of priority 4 while the broker is stopped. */
    protected final void restartWithDamageAt(long... queueOffsets) {
        List<Long> places = new ArrayList<>();
        Row row = new Row();
        for (long offset : queueOffsets) {
            orders().lane(4).logged().read(offset, row);
            places.add(row.physicalOffset() + row.sizeBytes() / 2);
        }
        assertThat(broker.stop()).isTrue();
        for (long place : places) disk.flipBit("commitlog/00000000000000000000.log", place * Byte.SIZE);
        start();
    }

    private void start() {
        broker = new SimulatedBroker(disk, clock, true, settings);
        producer = broker.connect();
        broker.run();
    }

    protected final void fillTheLog() {
        broker.fillTheLog(disk, Integer.MAX_VALUE);
    }

    protected final void makeRoom() {
        disk.capacity(1L << 40);
        pass(3_000);
    }
}
