package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.BranchId;

/** A connection with one consumer. Its methods name messages by their numbers, and let the broker come to rest. */
public final class Worker {
    public static final int ID = 1;

    public final SimulatedClient client;
    private final SimulatedBroker broker;
    private int reported;
    private long transactions;

    public Worker(SimulatedBroker broker) {
        this.broker = broker;
        this.client = broker.connect();
    }

    /** Returns the numbers of the messages that have come since the last call of this or {@link #gotWithCounts}. */
    public List<Integer> got() {
        return takeNew().map(delivery -> (int) delivery.messageSequence()).toList();
    }

    /** Returns the new messages as "number x delivery count"; see {@link #got}. */
    public List<String> gotWithCounts() {
        return takeNew()
                .map(delivery -> delivery.messageSequence() + "x" + delivery.count())
                .toList();
    }

    private Stream<Delivery> takeNew() {
        int from = reported;
        reported = client.deliveries.size();
        return client.deliveries.subList(from, reported).stream();
    }

    /** Returns the latest deliveries of some messages, as the client's requests take them. */
    public long[][] deliveriesOf(int... numbers) {
        Map<Integer, Long> latest = new HashMap<>();
        client.deliveries.forEach(delivery -> latest.put((int) delivery.messageSequence(), delivery.sequence()));
        return IntStream.of(numbers)
                .mapToObj(number -> new long[] {ID, latest.get(number), 1})
                .toArray(long[][]::new);
    }

    /** Returns one range of all deliveries so far. */
    public long[] everything() {
        return new long[] {ID, 1, client.deliveries.size()};
    }

    public void credit(int messages) {
        client.credit(ID, messages);
        broker.run();
    }

    public void acknowledge(int... numbers) {
        client.acknowledge(true, reply -> {}, deliveriesOf(numbers));
        broker.run();
    }

    /** Gives messages back after an attempt, and their followers with them. */
    public void fail(int... numbers) {
        client.giveBackWithFollowers(reply -> {}, deliveriesOf(numbers));
        broker.run();
    }

    /** Gives one message back after an attempt, without its followers. */
    public void fail(int number, OnReturn said) {
        client.session().giveBack(ID, deliveriesOf(number)[0][1], said);
        broker.run();
    }

    public void retryAfter(int number, long millis) {
        fail(number, new OnReturn(millis, "", ""));
    }

    /** Gives back all that it holds, after an attempt. */
    public void rollBack() {
        client.giveBack(true, reply -> {}, everything());
        broker.run();
    }

    public void giveBackUnseen(int... numbers) {
        client.giveBack(false, reply -> {}, deliveriesOf(numbers));
        broker.run();
    }

    /** Acknowledges messages in a new branch of a distributed transaction, and ends its work. */
    public BranchId endBranch(String name, int... numbers) {
        BranchId id = new BranchId(1, name.getBytes(StandardCharsets.UTF_8), new byte[0]);
        client.startBranch(id, false, ++transactions, 0, reply -> {});
        Reply ended =
                broker.answer(then -> client.endBranch(id, false, List.of(), List.of(), then, deliveriesOf(numbers)));
        assertThat(ended.text()).isEmpty();
        return id;
    }

    public BranchId prepareBranch(String name, int... numbers) {
        BranchId id = endBranch(name, numbers);
        assertThat(broker.answer(then -> client.prepareBranch(id, then)).text()).isEmpty();
        return id;
    }

    public void disconnect() {
        client.disconnect();
        broker.run();
    }
}
