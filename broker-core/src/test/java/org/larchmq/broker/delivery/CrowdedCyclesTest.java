package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.Traffic;
import org.larchmq.message.DestinationKind;

/**
 * Many things happen to a few keys between two turns of their queue. Each key has one holder and stays in order, and in the
 * end nothing is left. {@link HandOutHistoryTest} checks more, but lets the broker rest after each step.
 */
class CrowdedCyclesTest extends OrdersQueue {
    private static final List<Wish> WISHES = List.of(
            new Wish(RED, "red"),
            new Wish(BLUE, "blue"),
            new Wish("tag <> 'red'", "blue green"),
            new Wish(ANY, "red blue green"),
            new Wish("JMS_LARCH_TAG IN ('red', 'green')", "red green"),
            new Wish("", "red blue green"));
    private static final String[] TAGS = {"red", "blue", "green"};

    private record Wish(String selector, String tags) {}

    private record Sent(String key, String tag, int priority, boolean persistent, long expiresAtMillis) {
        boolean isInLineWith(Sent other) {
            return key.equals(other.key) && priority == other.priority && persistent == other.persistent;
        }
    }

    /** @param held numbers of messages by the sequences of their deliveries */
    private record Member(SimulatedClient client, Wish wish, TreeMap<Long, Integer> held) {}

    private final Map<Integer, Sent> sent = new HashMap<>();
    private final TreeSet<Integer> waiting = new TreeSet<>();
    private final List<Member> members = new ArrayList<>();
    private Random random;

    static IntStream seeds() {
        int first = Integer.getInteger("larchmq.firstSeed", 1);
        return IntStream.range(
                first, first + Integer.getInteger("larchmq.seeds", Boolean.getBoolean("soak") ? 300 : 9));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @ValueSource(ints = {311, 545, 717}) // a message is called up for a companion in the middle of a look
    void keysStayInOrderAndNothingIsStranded(int seed) {
        random = new Random(seed);
        set("redelivery.maxDeliveries", 1_000);
        set("redelivery.delays", seed % 3 == 0 ? "0, 50ms" : "0");
        for (int i = 0; i < 5; i++) join();
        for (int step = 0; step < 600; step++) step(members.get(random.nextInt(members.size())));

        finishWork();
        assertThat(waiting)
                .as("wanted and not delivered")
                .noneMatch(number -> members.stream().anyMatch(member -> wants(member, number)));
        join(new Wish("", "red blue green"));
        finishWork();
        assertThat(orders().unsettledMessages()).isZero();
        assertThat(orders().counted(Traffic.Event.EXPIRED)).isEqualTo(waiting.size());
        assertThat(keys()).isEmpty();
    }

    private void step(Member member) {
        int dice = random.nextInt(100);
        if (dice < 35) postAny();
        else if (dice < 55) member.client.credit(Worker.ID, 1 + random.nextInt(3));
        else if (dice < 72) acknowledge(member, 1 + random.nextInt(4));
        else if (dice < 78) failFirst(member);
        else if (dice < 80) replace(member);
        else if (dice < 86) broker.loop.advance(random.nextInt(60));
        else if (dice < 96) broker.runOne();
        else broker.run();
    }

    private void postAny() {
        int timeToLive = random.nextInt(3) == 0 ? 1 + random.nextInt(100) : 0;
        long expiresAt = timeToLive == 0 ? Long.MAX_VALUE : clock.currentTimeMillis() + timeToLive;
        Sent next = new Sent(
                "key " + random.nextInt(3),
                TAGS[random.nextInt(3)],
                random.nextInt(8) == 0 ? 9 : 4,
                random.nextInt(4) > 0,
                expiresAt);
        int number = post(message()
                .key(next.key)
                .tag(next.tag)
                .priority(next.priority)
                .persistent(next.persistent)
                .expiresAfter(timeToLive));
        sent.put(number, next);
        waiting.add(number);
    }

    private void join() {
        join(WISHES.get(random.nextInt(WISHES.size())));
    }

    private void join(Wish wish) {
        Member member = new Member(broker.connect(), wish, new TreeMap<>());
        members.add(member);
        member.client.onHandedOut = delivery -> check(member, delivery);
        member.client.consume(Worker.ID, DestinationKind.QUEUE, "orders", wish.selector, 1, reply -> {});
    }

    private boolean wants(Member member, int number) {
        Sent message = sent.get(number);
        return member.wish.tags.contains(message.tag) && message.expiresAtMillis > clock.currentTimeMillis();
    }

    private void check(Member taker, Delivery delivery) {
        int number = (int) delivery.messageSequence();
        Sent message = sent.get(number);
        assertThat(waiting.remove(number) && wants(taker, number))
                .as("%d waits and is wanted", number)
                .isTrue();
        assertThat(waiting.headSet(number))
                .as("overtaken by %d for %s", number, taker.wish)
                .filteredOn(older -> sent.get(older).isInLineWith(message) && wants(taker, older))
                .isEmpty();
        assertThat(members.stream().filter(other -> other != taker).flatMap(other -> other.held.values().stream()))
                .as("held by others, with the key of %d", number)
                .noneMatch(held -> sent.get(held).key.equals(message.key));
        taker.held.put(delivery.sequence(), number);
    }

    private void acknowledge(Member member, int most) {
        for (int i = 0; i < most && !member.held.isEmpty(); i++) {
            long sequence = member.held.pollFirstEntry().getKey();
            member.client.acknowledge(false, reply -> {}, new long[] {Worker.ID, sequence, 1});
        }
    }

    private void failFirst(Member member) {
        if (member.held.isEmpty()) return;
        long sequence = member.held.firstKey();
        String key = sent.get(member.held.get(sequence)).key;
        member.held.values().stream()
                .filter(number -> sent.get(number).key.equals(key))
                .forEach(waiting::add);
        member.held.values().removeIf(waiting::contains);
        member.client.giveBackWithFollowers(reply -> {}, new long[] {Worker.ID, sequence, 1});
    }

    private void replace(Member member) {
        members.remove(member);
        waiting.addAll(member.held.values());
        member.client.disconnect();
        join();
    }

    private void finishWork() {
        members.forEach(member -> member.client.credit(Worker.ID, PLENTY));
        pass(200);
        while (members.stream().anyMatch(member -> !member.held.isEmpty())) {
            members.forEach(member -> acknowledge(member, PLENTY));
            broker.run();
        }
    }
}
