package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/**
 * Any history of local and distributed transactions that send to two queues: what a browser sees after each step is what was
 * committed, in the order of the commits, and what is staged is counted to the message.
 */
class TransactionHistoryTest {
    private static final int STEPS = 200;
    private static final int[] PRIORITIES = {4, 4, 9};

    private record Sent(int queue, int priority, long number) {}

    /** A branch that is neither prepared nor forgotten. @param workers sessions that have worked for it */
    private record Branch(BranchId id, List<SimulatedClient> workers, List<Sent> staged) {}

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker;
    private SimulatedClient browsing;
    private SimulatedClient operator;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<Sent> visible = new ArrayList<>();
    private final Map<SimulatedClient, Map<Long, List<Sent>>> local = new HashMap<>();
    private final List<Branch> open = new ArrayList<>();
    private final Map<BranchId, List<Sent>> prepared = new LinkedHashMap<>();
    private final List<BranchId> decidedByHand = new ArrayList<>();
    private Random random;
    private String story;
    private long lastNumber;
    private int lastId;

    static IntStream seeds() {
        int first = Integer.getInteger("larchmq.firstSeed", 1);
        return IntStream.range(
                first, first + Integer.getInteger("larchmq.seeds", Boolean.getBoolean("soak") ? 300 : 9));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatIsCommittedIsVisibleInTheOrderOfTheCommits_6_2_7(int seed) {
        random = new Random(seed);
        start();
        for (int step = 0; step < STEPS; step++) {
            story = "seed " + seed + ", step " + step + ": ";
            step();
            broker.run();
            for (int queue = 0; queue < 2; queue++) assertShown(queue);
            assertThat(broker.used("messages in open transactions")).as(story).isEqualTo(staged());
        }
    }

    private void start() {
        broker = SimulatedBroker.on(disk, clock);
        browsing = broker.connect();
        operator = broker.connectAs(Authenticator.OPERATOR);
        for (int i = 0; i < 3; i++) connect();
    }

    /** What is committed or prepared is there after the loss of the power, and nothing else. */
    private void losePower() {
        story += "power loss";
        disk = disk.afterPowerLoss();
        clients.clear();
        local.clear();
        open.clear();
        start();
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 10) send(any(clients));
        else if (dice < 35) stage(any(clients));
        else if (dice < 50) commit(any(clients));
        else if (dice < 56) rollBack(any(clients));
        else if (dice < 58) reconnect(any(clients));
        else if (dice < 59) losePower();
        else if (dice < 68) startBranch(any(clients));
        else if (dice < 74 && !open.isEmpty()) joinBranch(any(open), any(clients));
        else if (dice < 90 && !open.isEmpty()) endBranch(any(open), random.nextInt(3));
        else if (dice < 97 && !prepared.isEmpty()) decide(any(List.copyOf(prepared.keySet())), random.nextInt(4));
        else if (!decidedByHand.isEmpty()) forget(any(decidedByHand));
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    // ---- what is checked

    private void assertShown(int queue) {
        int id = ++lastId;
        browsing.deliveries.clear();
        browsing.consume(id, DestinationKind.QUEUE, "q" + queue, "", 0, SimulatedClient.BROWSER, reply -> {});
        Reply reply;
        do reply = broker.answer(then -> browsing.browse(id, 1_000, then));
        while (reply.answer() != Answer.Fact.END_OF_QUEUE);
        browsing.closeConsumer(id, 0, closed -> {});
        assertThat(browsing.deliveries)
                .extracting(Delivery::messageSequence)
                .as(story + " q" + queue)
                .isEqualTo(visible.stream()
                        .filter(sent -> sent.queue == queue)
                        .sorted(Comparator.comparingInt((Sent sent) -> -sent.priority)) // keeps the order of commits
                        .map(Sent::number)
                        .toList());
    }

    private long staged() {
        long sum = 0;
        for (Map<Long, List<Sent>> own : local.values()) for (List<Sent> staged : own.values()) sum += staged.size();
        for (Branch branch : open) sum += branch.staged.size();
        for (List<Sent> staged : prepared.values()) sum += staged.size();
        return sum;
    }

    private void assertAnswer(ErrorCode expected, Consumer<Consumer<Reply>> ask) {
        assertThat(broker.answer(ask).code()).as(story).isEqualTo(expected);
    }

    // ---- messages

    private Sent next() {
        return new Sent(random.nextInt(2), PRIORITIES[random.nextInt(3)], ++lastNumber);
    }

    private static byte[] bytes(Sent sent) {
        return SimulatedClient.message(7, sent.number, new byte[9], true, sent.priority, 0);
    }

    private static int handle(SimulatedClient client, Sent sent) {
        return client.queue("q" + sent.queue);
    }

    private List<Sent> some() {
        List<Sent> some = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) some.add(next());
        return some;
    }

    private static List<Integer> handles(SimulatedClient client, List<Sent> all) {
        return all.stream().map(sent -> handle(client, sent)).toList();
    }

    private static List<byte[]> bytes(List<Sent> all) {
        return all.stream().map(TransactionHistoryTest::bytes).toList();
    }

    // ---- local transactions

    private void connect() {
        SimulatedClient client = broker.connect();
        clients.add(client);
        local.put(client, new LinkedHashMap<>());
    }

    private void send(SimulatedClient client) {
        Sent sent = next();
        story += "send " + sent;
        client.send(handle(client, sent), bytes(sent), code -> {});
        visible.add(sent);
    }

    private void stage(SimulatedClient client) {
        Sent sent = next();
        long transaction = 1 + random.nextInt(2);
        story += "stage " + sent + " in " + transaction;
        client.send(
                transaction,
                handle(client, sent),
                bytes(sent),
                code -> assertThat(code).isEqualTo(ErrorCode.OK));
        local.get(client)
                .computeIfAbsent(transaction, none -> new ArrayList<>())
                .add(sent);
    }

    private void commit(SimulatedClient client) {
        long transaction = 1 + random.nextInt(2);
        List<Sent> last = some();
        story += "commit " + transaction + " with " + last;
        assertAnswer(ErrorCode.OK, then -> client.commit(transaction, handles(client, last), bytes(last), then));
        List<Sent> staged = local.get(client).remove(transaction);
        if (staged != null) visible.addAll(staged);
        visible.addAll(last);
    }

    private void rollBack(SimulatedClient client) {
        long transaction = 1 + random.nextInt(2);
        story += "roll back " + transaction;
        client.rollback(transaction, reply -> {});
        local.get(client).remove(transaction);
    }

    private void reconnect(SimulatedClient client) {
        story += "disconnect";
        client.disconnect();
        clients.remove(client);
        local.remove(client);
        open.removeIf(branch -> branch.workers.contains(client));
        connect();
    }

    // ---- distributed ones

    private void startBranch(SimulatedClient client) {
        BranchId id = new BranchId(1, new byte[] {(byte) (++lastId >> 8), (byte) lastId}, new byte[0]);
        Branch branch = new Branch(id, new ArrayList<>(), new ArrayList<>());
        open.add(branch);
        work(branch, client, false);
    }

    private void joinBranch(Branch branch, SimulatedClient client) {
        work(branch, client, true);
    }

    /** Some messages are staged while the work goes on, the others come with its end. */
    private void work(Branch branch, SimulatedClient client, boolean isJoin) {
        story += (isJoin ? "join " : "start ") + branch.id;
        long transaction = 1_000 + ++lastId;
        assertAnswer(ErrorCode.OK, then -> client.startBranch(branch.id, isJoin, transaction, 0, then));
        if (!branch.workers.contains(client)) branch.workers.add(client);
        for (Sent sent : some()) {
            client.send(transaction, handle(client, sent), bytes(sent), code -> {});
            branch.staged.add(sent);
        }
        List<Sent> last = some();
        assertAnswer(
                ErrorCode.OK, then -> client.endBranch(branch.id, false, handles(client, last), bytes(last), then));
        branch.staged.addAll(last);
    }

    private void endBranch(Branch branch, int how) {
        story += "end " + branch.id + " in way " + how;
        SimulatedClient client = any(clients);
        open.remove(branch);
        if (how == 0) {
            assertAnswer(ErrorCode.OK, then -> client.rollbackBranch(branch.id, then));
        } else if (how == 1) {
            assertAnswer(ErrorCode.OK, then -> client.commitBranch(branch.id, true, then));
            visible.addAll(branch.staged);
        } else {
            assertAnswer(ErrorCode.OK, then -> client.prepareBranch(branch.id, then));
            if (!branch.staged.isEmpty()) prepared.put(branch.id, branch.staged);
        }
    }

    private void decide(BranchId id, int how) {
        boolean commits = how % 2 == 0;
        boolean byHand = how > 1;
        story += (commits ? "commit " : "roll back ") + id + (byHand ? " by hand" : "");
        String verb = commits ? "commit " : "rollback ";
        SimulatedClient client = any(clients);
        if (byHand) assertAnswer(ErrorCode.OK, then -> operator.admin("transactions " + verb + id, then));
        else if (commits) assertAnswer(ErrorCode.OK, then -> client.commitBranch(id, false, then));
        else assertAnswer(ErrorCode.OK, then -> client.rollbackBranch(id, then));
        List<Sent> staged = prepared.remove(id);
        if (commits) visible.addAll(staged);
        if (byHand) decidedByHand.add(id);
    }

    /** The transaction manager is told what was decided in its place, and forgets it. */
    private void forget(BranchId id) {
        story += "forget " + id;
        SimulatedClient client = any(clients);
        decidedByHand.remove(id);
        assertAnswer(ErrorCode.XA_HEURISTIC, then -> client.commitBranch(id, false, then));
        assertAnswer(ErrorCode.OK, then -> client.forgetBranch(id, then));
        assertAnswer(ErrorCode.XA_UNKNOWN, then -> client.forgetBranch(id, then));
    }
}
