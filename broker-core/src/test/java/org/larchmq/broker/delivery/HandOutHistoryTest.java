package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.broker.delivery.Expected.Message;
import org.larchmq.broker.delivery.Expected.Receiver;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/**
 * Any history of a queue: each delivery is of the message whose turn it is, with the right count, and whoever can have a
 * message gets one. Memory and segments are so small that some non-persistent messages go through the log, large ones come
 * in parts, and what waits for long is moved.
 */
@Tag("slow")
class HandOutHistoryTest {
    private static final int STEPS = 250;
    private static final int[] PRIORITIES = {4, 4, 4, 0, 9};
    private static final int SEGMENT_BYTES = 64 << 10;
    /** In entries of such segments a message of 12,000 bytes fits whole, and one of 40,000 bytes in parts. */
    private static final int[] BODY_BYTES = {5, 5, 5, 5, 12_000, 12_000, 40_000};

    private static final String[] KEYS = {null, null, null, "ann", "bob", "eve"};
    private static final String[] COLOURS = {"red", "blue", null};

    /** The work of a distributed transaction. @param last what its consumer had received last */
    private record Branch(BranchId id, SimulatedClient client, List<Message> holds, Message last) {}

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker;
    private SimulatedClient sender;
    private Expected queue;
    private QueueChanges changes;
    private Delays delays;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<Receiver> receivers = new ArrayList<>();
    private final List<Branch> open = new ArrayList<>();
    private final List<Branch> prepared = new ArrayList<>();
    private Random random;
    private String story = "";
    private long lastNumber;
    private int lastId;

    static List<Integer> seeds() {
        int first = Integer.getInteger("larchmq.firstSeed", 1);
        int regressionSeed = 847; // a message fails after it has expired
        return IntStream.concat(
                        IntStream.of(regressionSeed),
                        IntStream.range(
                                first,
                                first + Integer.getInteger("larchmq.seeds", Boolean.getBoolean("soak") ? 1_000 : 9)))
                .boxed()
                .toList();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMessageGoesWhereItsTurnIs(int seed) {
        random = new Random(seed);
        delays = Delays.values()[seed % 3];
        queue = new Expected(delays.millis, this::now);
        changes = new QueueChanges(queue);
        start();
        for (int step = 0; step < STEPS; step++) {
            story = "seed " + seed + ", step " + step + ": ";
            step();
            broker.run();
            answerRecalls();
            receivers.forEach(receiver -> receiver.assertServed(now(), story));
        }
        for (Branch branch : List.copyOf(prepared)) decide(branch, random.nextBoolean());
        for (SimulatedClient client : List.copyOf(clients)) disconnect(client);
        broker.advance(10_000);
        assertThat(left("orders")).as(story + "waiting").containsExactlyInAnyOrderElementsOf(queue.unsettled(now()));
        assertThat(left("DLQ")).as(story + "dead").containsExactlyInAnyOrderElementsOf(queue.dead());
        assertThat(left("aside")).as(story + "moved").containsExactlyInAnyOrderElementsOf(changes.moved(now()));
        assertNothingIsKept();
    }

    private void start() {
        broker = new SimulatedBroker(
                disk, clock, false, false, delays.settings, new SimulatedBroker.SmallLog(SEGMENT_BYTES, random));
        sender = broker.connect();
        sender.queue("orders");
        queue.hasUncommitted(this::hasUncommitted);
        for (int i = 0; i < 3; i++) connect();
    }

    private boolean hasUncommitted(int priority) {
        Lane lane = broker.shard.state().find(false, "orders").lane(priority);
        return lane != null && lane.visibleEnd() < lane.logged().endOffset();
    }

    private long now() {
        return clock.currentTimeMillis();
    }

    private List<Long> left(String name) {
        SimulatedClient last = broker.connect();
        last.consume(1, DestinationKind.QUEUE, name, "", 10_000, reply -> {});
        List<Long> numbers = Expected.takeAll(broker, last, 1);
        last.disconnect();
        return numbers;
    }

    /** Everything was settled, or expires. */
    private void assertNothingIsKept() {
        for (int seconds = 0; seconds < 120; seconds += 10) broker.advance(10_000);
        ShardState state = broker.shard.state();
        long end = broker.shard.log().endOffset();
        assertThat(state.budget().usedBytes()).as(story + "memory").isZero();
        assertThat(state.oldestNeeded(end))
                .as(story + "the log is kept from here on")
                .isEqualTo(end);
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 35) send();
        else if (dice < 42) consume(any(clients), any(Wanted.EACH), random.nextInt(6));
        else if (dice < 44) pass(random.nextInt(8_000));
        else if (dice < 45) readOrNot(any(clients));
        else if (dice < 46) browse(any(clients), any(Wanted.EACH));
        else if (dice < 47) administer(any(Wanted.EACH), random.nextInt(3));
        else if (receivers.isEmpty()) return;
        else if (dice < 55) giveCredit(any(receivers), 1 + random.nextInt(random.nextInt(6) == 0 ? 600 : 5));
        else if (dice < 58) receiveNoWait(any(receivers));
        else if (dice < 60) waitFor(any(receivers));
        else if (dice < 72) acknowledge(any(receivers));
        else if (dice < 81) giveBack(any(receivers), random.nextBoolean());
        else if (dice < 82) giveBackOne(any(receivers));
        else if (dice < 85) close(any(receivers));
        else if (dice < 87) reconnect(any(clients));
        else if (dice < 88 && random.nextBoolean()) restart();
        else if (dice < 88) losePower();
        else if (dice < 93) workInBranch(any(receivers));
        else if (dice < 97) endBranch();
        else if (!prepared.isEmpty()) decide(any(prepared), random.nextBoolean());
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    // ---- messages and consumers

    /** One message, or many that come in one batch. */
    private void send() {
        boolean persistent = delays == Delays.OF_PERSISTENT_MESSAGES || random.nextInt(3) > 0;
        int messages = random.nextInt(20) == 0 ? 1 + random.nextInt(400) : 1;
        story += "send " + messages + (persistent ? " persistent" : " non-persistent");
        for (; messages > 0; messages--)
            send(persistent, messages > 1 ? 5 : BODY_BYTES[random.nextInt(BODY_BYTES.length)]);
    }

    private void send(boolean persistent, int bodyBytes) {
        long expiration = random.nextInt(5) == 0 ? now() + 1 + random.nextInt(30_000) : 0;
        int priority = PRIORITIES[random.nextInt(PRIORITIES.length)];
        String colour = COLOURS[random.nextInt(3)];
        long expires = expiration == 0 ? Long.MAX_VALUE : expiration;
        String key = KEYS[random.nextInt(KEYS.length)];
        queue.add(new Message(++lastNumber, priority, colour, persistent, expires).withKey(key));
        byte[] body = new byte[bodyBytes];
        Arrays.fill(body, (byte) lastNumber);
        byte[] bytes = SimulatedClient.message(7, lastNumber, body, persistent, priority, expiration, colour);
        if (colour != null) bytes = SimulatedClient.tagged(colour, bytes);
        if (key != null) bytes = SimulatedClient.keyed(key, bytes);
        int orders = sender.queue("orders");
        if (bodyBytes > SEGMENT_BYTES / 4) sender.sendLarge(0, orders, bytes, this::isTaken);
        else sender.send(orders, bytes, this::isTaken);
    }

    private void isTaken(ErrorCode code) {
        assertThat(code).as(story).isEqualTo(ErrorCode.OK);
    }

    private void pass(int millis) {
        story += millis + " ms pass";
        broker.advance(millis);
    }

    private void connect() {
        SimulatedClient client = broker.connect();
        client.onHandedOut = delivery -> receivers.stream()
                .filter(receiver -> receiver.client == client && receiver.id == delivery.consumerId())
                .forEach(receiver -> receiver.delivered(delivery, now(), story));
        client.onDelivery = delivery -> {
            for (byte each : delivery.body()) if (each != (byte) delivery.messageSequence()) fail(story + delivery);
            client.deliveries.add(delivery);
        };
        clients.add(client);
    }

    private void readOrNot(SimulatedClient client) {
        client.isWritable = !client.isWritable;
        story += client.isWritable ? "reads again" : "does not read";
        if (client.isWritable) client.session().writable();
    }

    private void consume(SimulatedClient client, Wanted wanted, int credit) {
        story += "consume " + wanted;
        receivers.add(new Receiver(client, ++lastId, wanted, queue, credit));
        client.consume(lastId, DestinationKind.QUEUE, "orders", wanted.selector, credit, reply -> {});
    }

    private void giveCredit(Receiver receiver, int messages) {
        story += "credit";
        receiver.addCredit(messages);
        receiver.client.credit(receiver.id, messages);
    }

    /** A message that is there is delivered before the answer, and the credit is gone with it (8.6). */
    private void receiveNoWait(Receiver receiver) {
        story += "receiveNoWait";
        giveCredit(receiver, 1);
        receiver.client.drain(receiver.id, true, reply -> {
            receiver.assertServed(now(), story + " before the answer");
            receiver.revokeCredit();
        });
    }

    private void waitFor(Receiver receiver) {
        giveCredit(receiver, 1);
        story += ", and an application waits";
        receiver.client.ask(receiver.id);
    }

    /** Others wait for what a consumer may not have shown to its application: it gives some of that back. */
    private void answerRecalls() {
        for (Receiver receiver : List.copyOf(receivers)) {
            while (receiver.client.events.remove("recall " + receiver.id)) {
                receiver.revokeCredit();
                long[] unseen = receiver.lastDeliveries(random.nextInt(3));
                Expected.comeBack(receiver.take(unseen));
                receiver.client.answerRecall(receiver.id, unseen[1], (int) unseen[2]);
                giveCredit(receiver, 1 + random.nextInt(3));
                broker.run();
                answerRecalls();
            }
        }
    }

    private void acknowledge(Receiver receiver) {
        long[] range = receiver.someDeliveries(random);
        story += "acknowledge " + range[2];
        queue.settle(receiver.take(range));
        if (random.nextBoolean()) receiver.client.acknowledge(false, reply -> {}, range);
        else receiver.client.commit(++lastId, List.of(), List.of(), reply -> {}, range);
    }

    private void giveBack(Receiver receiver, boolean seen) {
        long[] range = receiver.someDeliveries(random);
        story += "give back " + range[2] + " from " + range[1] + (seen ? " seen" : " unseen");
        List<Message> back = receiver.take(range);
        if (seen) back.forEach(queue::attemptFailed);
        else Expected.comeBack(back);
        receiver.client.giveBack(seen, reply -> {}, range);
    }

    /** An application says what is to become of the message. */
    private void giveBackOne(Receiver receiver) {
        long[] first = receiver.lastDeliveries(1);
        if (first[2] == 0) return;
        int how = random.nextInt(3);
        long retryAfter = how == 0 && delays != Delays.NONE ? 3_000 : 0;
        story += "give back " + first[1] + " for another attempt after " + retryAfter + " ms, or none: " + (how == 2);
        long ready = how == 2 ? Long.MAX_VALUE : retryAfter == 0 ? 0 : now() + retryAfter;
        receiver.handed(first[1]);
        receiver.take(first).forEach(message -> queue.attemptFailed(message, ready));
        receiver.client
                .session()
                .giveBack(receiver.id, first[1], new OnReturn(retryAfter, how == 2 ? "no stock" : "", "line 7"));
    }

    private void close(Receiver receiver) {
        long lastSeen = receiver.someDeliveries(random)[1] - 1;
        story += "close, seen up to " + lastSeen;
        if (receiver.close()) Expected.comeBack(receiver.take(new long[] {receiver.id, lastSeen + 1, 1 << 20}));
        receiver.client.closeConsumer(receiver.id, lastSeen, reply -> {});
    }

    private void reconnect(SimulatedClient client) {
        story += "disconnect";
        disconnect(client);
        connect();
    }

    /** Non-persistent messages too are there after a stop in order, in their places (7.7, 6.2.9). */
    private void restart() {
        if (delays == Delays.WITHOUT_STOPS) return;
        story += "stop and start";
        List.copyOf(clients).forEach(this::disconnect);
        sender.disconnect();
        assertThat(broker.stop()).as(story).isTrue();
        disk = disk.afterProcessDeath();
        queue.restarted();
        start();
    }

    /** Persistent messages are there with their attempts, and what somebody had is flagged; others are gone (7.7). */
    private void losePower() {
        broker.advance(1_000); // acknowledgements that nobody waits for are flushed
        story += "power loss";
        for (Receiver receiver : receivers) comeBackSeen(receiver.held());
        for (Branch branch : open) comeBackSeen(branch.holds);
        List.of(receivers, clients, open).forEach(List::clear);
        queue.forgetNonPersistent();
        queue.restarted();
        prepared.replaceAll(branch -> new Branch(branch.id, null, queue.thoseLeft(branch.holds), null));
        disk = disk.afterPowerLoss();
        start();
    }

    private static void comeBackSeen(Collection<Message> held) {
        held.forEach(Message::mayHaveBeenSeen);
        Expected.comeBack(held);
    }

    private void disconnect(SimulatedClient client) {
        for (Receiver receiver : List.copyOf(receivers)) {
            if (receiver.client != client) continue;
            long[] seen = {receiver.id, receiver.handed(receiver.someDeliveries(random)[1]), 1};
            client.seen(receiver.id, seen[1]);
            receiver.take(seen).forEach(queue::attemptFailed);
            comeBackSeen(receiver.held());
            receivers.remove(receiver);
        }
        for (Branch branch : List.copyOf(open)) if (branch.client == client) lose(branch);
        clients.remove(client);
        client.disconnect();
    }

    private void administer(Wanted wanted, int how) {
        story += (how == 0 ? "purge " : how == 1 ? "move " : "redrive, not ") + wanted;
        if (how == 0) changes.purge(broker, wanted, now());
        else if (how == 1) changes.move(broker, wanted, now());
        else changes.redrive(broker);
    }

    private void browse(SimulatedClient client, Wanted wanted) {
        if (!client.isWritable) return;
        story += "browse " + wanted;
        int id = ++lastId;
        client.consume(id, DestinationKind.QUEUE, "orders", wanted.selector, 0, SimulatedClient.BROWSER, reply -> {});
        Reply reply;
        do reply = broker.answer(then -> client.browse(id, 1 + random.nextInt(9), then));
        while (reply.answer() != Answer.Fact.END_OF_QUEUE);
        List<Delivery> shown = client.deliveries.stream()
                .filter(delivery -> delivery.consumerId() == id)
                .toList();
        queue.assertShown(shown, wanted, now(), story);
    }

    // ---- distributed transactions

    private void workInBranch(Receiver receiver) {
        long[] range = receiver.someDeliveries(random);
        story += "work in a branch with " + range[2];
        BranchId id = new BranchId(1, new byte[] {(byte) (++lastId >> 8), (byte) lastId}, new byte[0]);
        List<Message> holds = receiver.take(range);
        open.add(new Branch(id, receiver.client, holds, holds.isEmpty() ? null : holds.get(holds.size() - 1)));
        receiver.client.startBranch(id, false, lastId, 0, reply -> {});
        assertThat(broker.answer(then -> receiver.client.endBranch(id, false, List.of(), List.of(), then, range))
                        .code())
                .as(story)
                .isEqualTo(ErrorCode.OK);
    }

    private void endBranch() {
        if (open.isEmpty()) return;
        Branch branch = any(open);
        int how = random.nextInt(3);
        story += "end a branch of " + branch.holds.size() + " in way " + how;
        if (how == 0) {
            open.remove(branch);
            queue.settle(branch.holds);
            branch.client.commitBranch(branch.id, true, reply -> {});
        } else if (how == 1) {
            open.remove(branch);
            branch.holds.forEach(queue::attemptFailed);
            Expected.comeBack(branch.holds);
            branch.client.rollbackBranch(branch.id, reply -> {});
        } else {
            open.remove(branch);
            if (!branch.holds.isEmpty()) prepared.add(branch);
            branch.client.prepareBranch(branch.id, reply -> {});
        }
    }

    /** What its consumer received last was an attempt; the rest may have been seen. */
    private void lose(Branch branch) {
        open.remove(branch);
        for (Message message : branch.holds) {
            if (message == branch.last) queue.attemptFailed(message);
            else message.mayHaveBeenSeen();
        }
        Expected.comeBack(branch.holds);
    }

    private void decide(Branch branch, boolean commits) {
        story += (commits ? "commit" : "roll back") + " a prepared branch";
        prepared.remove(branch);
        if (commits) {
            queue.settle(branch.holds);
            sender.commitBranch(branch.id, false, reply -> {});
        } else {
            branch.holds.forEach(queue::attemptFailed);
            sender.rollbackBranch(branch.id, reply -> {});
        }
    }
}
