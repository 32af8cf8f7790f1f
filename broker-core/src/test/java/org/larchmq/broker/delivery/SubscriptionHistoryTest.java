package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.broker.delivery.Expected.Message;
import org.larchmq.broker.delivery.Expected.Receiver;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/**
 * Any history of a topic and its subscriptions: each gets what was published since it began and what it wants, in order; and
 * whether a name can be used follows from who uses it (specification 8.3).
 */
@Tag("slow")
class SubscriptionHistoryTest {
    private static final int STEPS = 250;
    private static final List<String> CLIENT_IDS = List.of("shop", "bank", "");
    private static final String[] COLOURS = {"red", "blue", null};

    /** A subscription. @param owner a client id, or the connection of one that has no name */
    private record Named(String owner, String name, Terms terms, Expected messages) {}

    private record Terms(boolean durable, boolean shared, boolean noLocal, Wanted wanted) {
        int flags() {
            return (durable ? SimulatedClient.DURABLE : 0)
                    | (shared ? SimulatedClient.SHARED : 0)
                    | (noLocal ? SimulatedClient.NO_LOCAL : 0);
        }
    }

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = new SimulatedBroker(disk, clock, false, Expected.SETTINGS);
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<Named> subscriptions = new ArrayList<>();
    private final List<Receiver> receivers = new ArrayList<>();
    private final List<Expected> everSubscribed = new ArrayList<>();
    private Random random;
    private String story;
    private long lastNumber;
    private int lastId;

    @ParameterizedTest
    @MethodSource("org.larchmq.broker.delivery.HandOutHistoryTest#seeds")
    void eachSubscriptionGetsWhatItWants_8_3(int seed) {
        random = new Random(seed);
        CLIENT_IDS.forEach(this::connect);
        for (int step = 0; step < STEPS; step++) {
            story = "seed " + seed + ", step " + step + ": ";
            step();
            broker.run();
            receivers.forEach(receiver -> receiver.assertServed(0, story));
        }
        for (SimulatedClient client : List.copyOf(clients)) disconnect(client);
        broker.run();
        assertThat(subscriptions).as(story).allMatch(left -> left.terms.durable);
        for (Named left : subscriptions) {
            SimulatedClient owner = broker.connect(left.owner);
            int flags = left.terms.flags();
            owner.subscribe(1, "prices", left.name, flags, left.terms.wanted.selector, 10_000, reply -> {});
            assertThat(Expected.takeAll(broker, owner, 1))
                    .as(story + left)
                    .containsExactlyInAnyOrderElementsOf(left.messages.unsettled(0));
        }
        List<Long> dead =
                everSubscribed.stream().flatMap(each -> each.dead().stream()).toList();
        SimulatedClient last = broker.connect();
        last.consume(1, DestinationKind.QUEUE, "DLQ", "", 10_000, reply -> {});
        assertThat(Expected.takeAll(broker, last, 1))
                .as(story + "dead letters")
                .containsExactlyInAnyOrderElementsOf(dead);
        assertThat(broker.shard.state().budget().usedBytes())
                .as(story + "memory")
                .isZero();
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 40) publish(any(clients));
        else if (dice < 55) subscribe(any(clients));
        else if (dice < 58) unsubscribe(any(clients));
        else if (receivers.isEmpty()) return;
        else if (dice < 72) giveCredit(any(receivers), 1 + random.nextInt(5));
        else if (dice < 84) acknowledge(any(receivers));
        else if (dice < 92) giveBack(any(receivers), random.nextBoolean());
        else if (dice < 96) close(any(receivers));
        else if (dice < 98) restart();
        else reconnect(any(clients));
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void connect(String clientId) {
        SimulatedClient client = broker.connect(clientId);
        client.onHandedOut = delivery -> receivers.stream()
                .filter(receiver -> receiver.client == client && receiver.id == delivery.consumerId())
                .forEach(receiver -> receiver.delivered(delivery, 0, story));
        clients.add(client);
    }

    private static String nameOf(SimulatedClient client) {
        return client.session.client().publisher();
    }

    // ---- publishing and subscribing

    private void publish(SimulatedClient client) {
        String colour = COLOURS[random.nextInt(3)];
        boolean persistent = random.nextBoolean();
        lastNumber++;
        story += "publish " + persistent + " " + lastNumber + ", " + colour;
        for (Named subscription : subscriptions) {
            Message message = new Message(lastNumber, 4, colour, persistent, Long.MAX_VALUE);
            boolean isOwn = subscription.terms.noLocal && subscription.owner.equals(nameOf(client));
            if (!isOwn && subscription.terms.wanted.includes(message)) subscription.messages.add(message);
        }
        byte[] plain = SimulatedClient.message(7, lastNumber, new byte[5], persistent, 4, 0, colour);
        byte[] bytes = colour == null ? plain : SimulatedClient.tagged(colour, plain);
        int topic = client.handle(DestinationKind.TOPIC, "prices");
        assertThat(broker.receipt(then -> client.send(topic, bytes, then))).isEqualTo(ErrorCode.OK);
    }

    private void subscribe(SimulatedClient client) {
        String clientId = client.session.client().clientId();
        boolean shared = random.nextBoolean();
        boolean durable = random.nextBoolean() && (shared || !clientId.isEmpty());
        Terms terms = new Terms(durable, shared, !shared && random.nextInt(3) == 0, any(Wanted.EACH.subList(0, 5)));
        boolean isNamed = durable || shared;
        String name = isNamed ? "name" + random.nextInt(2) : "";
        String owner = isNamed ? clientId : nameOf(client);
        story += "subscribe " + name + " of " + owner + " with " + terms;
        Named former = isNamed ? find(durable, owner, name) : null;
        boolean isActive = former != null && isActive(former);
        boolean isSame = former != null && former.terms.equals(terms);
        ErrorCode expected = ErrorCode.OK;
        if (former != null && former.terms.shared != shared) expected = ErrorCode.SUBSCRIPTION_CONFLICT;
        else if (isActive && !(isSame && shared)) expected = ErrorCode.SUBSCRIPTION_IN_USE;
        if (expected == ErrorCode.OK) {
            if (!isSame) subscriptions.remove(former);
            Named subscription = isSame ? former : new Named(owner, name, terms, new Expected());
            if (!isSame) subscriptions.add(subscription);
            if (!isSame) everSubscribed.add(subscription.messages);
            receivers.add(new Receiver(client, lastId + 1, Wanted.ALL, subscription.messages, 1));
        }
        int id = ++lastId;
        Reply reply = broker.answer(
                then -> client.subscribe(id, "prices", name, terms.flags(), terms.wanted.selector, 1, then));
        assertThat(reply.code()).as(story).isEqualTo(expected);
    }

    private Named find(boolean durable, String owner, String name) {
        return subscriptions.stream()
                .filter(each -> each.terms.durable == durable && each.owner.equals(owner) && each.name.equals(name))
                .findFirst()
                .orElse(null);
    }

    private boolean isActive(Named subscription) {
        return receivers.stream().anyMatch(receiver -> receiver.from == subscription.messages && receiver.isOpen());
    }

    private void unsubscribe(SimulatedClient client) {
        String clientId = client.session.client().clientId();
        String name = "name" + random.nextInt(2);
        story += "unsubscribe " + name + " of " + clientId;
        Named former = find(true, clientId, name);
        boolean isInUse = former != null
                && receivers.stream()
                        .anyMatch(receiver -> receiver.from == former.messages
                                && (receiver.isOpen() || !receiver.held().isEmpty()));
        ErrorCode expected = former == null
                ? ErrorCode.SUBSCRIPTION_UNKNOWN
                : isInUse ? ErrorCode.SUBSCRIPTION_IN_USE : ErrorCode.OK;
        if (expected == ErrorCode.OK) subscriptions.remove(former);
        assertThat(broker.answer(then -> client.unsubscribe(name, then)).code())
                .as(story)
                .isEqualTo(expected);
    }

    // ---- receiving

    private void giveCredit(Receiver receiver, int messages) {
        story += "credit";
        receiver.addCredit(messages);
        receiver.client.credit(receiver.id, messages);
    }

    private void acknowledge(Receiver receiver) {
        long[] range = receiver.someDeliveries(random);
        story += "acknowledge";
        receiver.from.settle(receiver.take(range));
        receiver.client.acknowledge(false, reply -> {}, range);
    }

    private void giveBack(Receiver receiver, boolean seen) {
        long[] range = receiver.someDeliveries(random);
        story += "give back " + (seen ? "seen" : "unseen");
        List<Message> back = receiver.take(range);
        if (seen && isThere(receiver)) back.forEach(receiver.from::attemptFailed);
        else Expected.comeBack(back);
        receiver.client.giveBack(seen, reply -> {}, range);
    }

    private boolean isThere(Receiver receiver) {
        return subscriptions.stream().anyMatch(each -> each.messages == receiver.from);
    }

    private void close(Receiver receiver) {
        long lastSeen = receiver.someDeliveries(random)[1] - 1;
        story += "close";
        if (receiver.close()) Expected.comeBack(receiver.take(new long[] {receiver.id, lastSeen + 1, 1 << 20}));
        endThoseWithoutConsumers();
        receiver.client.closeConsumer(receiver.id, lastSeen, reply -> {});
    }

    private void endThoseWithoutConsumers() {
        subscriptions.removeIf(each -> !each.terms.durable && !isActive(each));
    }

    private void reconnect(SimulatedClient client) {
        story += "disconnect";
        disconnect(client);
        broker.run();
        connect(client.session.client().clientId());
    }

    /** Durable subscriptions have their non-persistent messages too after a stop in order (7.7). */
    private void restart() {
        story += "stop and start";
        List.copyOf(clients).forEach(this::disconnect);
        assertThat(broker.stop()).as(story).isTrue();
        disk = disk.afterProcessDeath();
        broker = new SimulatedBroker(disk, clock, false, Expected.SETTINGS);
        subscriptions.forEach(subscription -> subscription.messages.restarted());
        CLIENT_IDS.forEach(this::connect);
    }

    private void disconnect(SimulatedClient client) {
        List<Receiver> own =
                receivers.stream().filter(each -> each.client == client).toList();
        own.forEach(Receiver::close);
        endThoseWithoutConsumers();
        for (Receiver receiver : own) {
            long[] seen = {receiver.id, receiver.someDeliveries(random)[1], 1};
            client.seen(receiver.id, seen[1]);
            if (isThere(receiver)) receiver.take(seen).forEach(receiver.from::attemptFailed);
            receiver.held().forEach(Message::mayHaveBeenSeen);
            Expected.comeBack(receiver.held());
        }
        receivers.removeAll(own);
        clients.remove(client);
        client.disconnect();
    }
}
