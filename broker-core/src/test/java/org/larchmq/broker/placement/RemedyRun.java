package org.larchmq.broker.placement;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.message.DestinationKind.QUEUE;
import static org.larchmq.message.DestinationKind.TOPIC;
import static org.larchmq.routing.Routes.MAIN;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.Route;
import org.larchmq.routing.Slots;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.SimulatedDisk;

/**
 * One seed: random commands, power losses, lost disks and restores, with backlogs that nobody consumes. The printed remedies must
 * then remove all shards but main, and bring it every confirmed message that no destroyed disk has held.
 */
final class RemedyRun extends ShardScenario {
    private static final List<String> OTHERS = List.of("b", "c", "d");
    private static final List<String> PATTERNS = List.of("s.>", "s.>", "s.a", "s.t", ">");
    private static final String TOPIC_NAME = "s.t";
    private static final List<String> DESTINATIONS = List.of("s.a", "s.b", TOPIC_NAME);
    private static final Pattern MARK = Pattern.compile("<message (\\d+)>");

    private final List<String> transcript = new ArrayList<>();
    private final SimulatedOperator operator;
    private final Set<String> withoutDisk = new TreeSet<>();
    private final Map<String, SimulatedDisk> backups = new HashMap<>();
    private final Set<Long> expected = new TreeSet<>();
    private long sent;
    private boolean isSubscribed;

    RemedyRun(long seed) {
        shards = new SimulatedShards(seed, SimulatedBroker.SETTINGS, MAIN, "b", "c", "d");
        operator = new SimulatedOperator(shards, transcript);
    }

    List<String> transcript() {
        return transcript;
    }

    void run() {
        for (int i = 0; i < 30; i++) {
            for (String destination : DESTINATIONS) trySend(destination);
            step();
            shards.advance(shards.pick(List.of(0, 20, 300)));
            discardRemoved();
        }
        startStopped();
        transcript.add("remove all shards but main");
        for (int round = 0; round < 20 && shards.routes().isSharded(); round++) {
            for (String shard : OTHERS) {
                if (shards.routes().shardNames().contains(shard)) operator.pursue("shard remove " + shard);
                shards.advance(1_000);
                discardRemoved();
            }
            followChecks();
        }
        assertThat(shards.routes().shardNames()).containsExactly(MAIN);
        for (String destination : DESTINATIONS) {
            assertThat(trySend(destination)).as("a send to %s", destination).isTrue();
            receiveAll(destination);
        }
        assertThat(expected).as("lost messages").isEmpty();
    }

    private void step() {
        String any = shards.pick(shards.names);
        String other = shards.pick(OTHERS);
        switch (shards.random.nextInt(20)) {
            case 0, 1 -> {
                transcript.add("cut the power of " + any);
                shards.crash(any);
                shards.start(MAIN);
                shards.advance(100);
            }
            case 2 -> startStopped();
            case 3 -> destroy(other);
            case 4, 5 -> add(other);
            case 6, 7 -> {
                transcript.add("back up " + any);
                if (shards.broker(any) != null) backups.put(any, shards.backUp(any));
            }
            case 8 -> restore(any);
            case 9 -> followChecks();
            case 10, 11, 12 -> operator.pursue(command());
            case 13, 14 -> operator.begin(command());
            default -> operator.run(command());
        }
    }

    private String command() {
        String pattern = shards.pick(PATTERNS);
        String move = shards.pick(List.of("", " --move", " --move --rate 10"));
        return switch (shards.random.nextInt(12)) {
            case 0, 1 -> "shard drain " + shards.pick(shards.names) + move;
            case 2, 3 -> "shard remove " + shards.pick(OTHERS) + shards.pick(List.of("", " --force"));
            case 4 -> "placement unset " + pattern + move;
            case 5, 6 -> "placement " + shards.pick(List.of("cancel ", "release ", "prune ")) + pattern;
            case 7 -> "move stop";
            default ->
                "placement set " + pattern + " --shards " + shards.pick(shards.names) + "," + shards.pick(shards.names)
                        + " --by " + shards.pick(List.of("key", "key", "name")) + move;
        };
    }

    private void followChecks() {
        for (String shard : shards.names) {
            if (shards.broker(shard) == null || !shards.routes().shardNames().contains(shard)) continue;
            shards.broker(shard).shard.administrator().unreachableData().stream()
                    .findFirst()
                    .ifPresent(operator::follow);
        }
    }

    private void startStopped() {
        transcript.add("start the stopped shards");
        for (String shard : shards.names) if (!withoutDisk.contains(shard)) shards.start(shard);
        shards.advance(1_000);
    }

    private void add(String shard) {
        if (shards.routes().shardNames().contains(shard) || !withoutDisk.remove(shard)) return;
        transcript.add("add " + shard);
        backups.remove(shard);
        shards.start(shard);
        shards.advance(1_000);
    }

    /** Only a shard that was removed while it was down may take messages with it. */
    private void discardRemoved() {
        for (String shard : OTHERS) {
            if (withoutDisk.contains(shard) || shards.routes().shardNames().contains(shard)) continue;
            if (shards.broker(shard) == null) destroy(shard);
            shards.loseDisk(shard);
            withoutDisk.add(shard);
        }
    }

    private void destroy(String shard) {
        if (!withoutDisk.add(shard)) return;
        transcript.add("destroy the disk of " + shard);
        shards.crash(shard);
        for (String name : shards.disk(shard).list("commitlog")) {
            try (DiskFile file = shards.disk(shard).open("commitlog/" + name, false)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                file.read(bytes, 0);
                MARK.matcher(new String(bytes.array(), ISO_8859_1))
                        .results()
                        .forEach(mark -> expected.remove(Long.valueOf(mark.group(1))));
            }
        }
        shards.loseDisk(shard);
    }

    /** Without a backup, main comes back empty. */
    private void restore(String shard) {
        startStopped();
        discardRemoved();
        SimulatedDisk backup = backups.remove(shard);
        if (!shard.equals(MAIN)
                && (backup == null || !shards.routes().shardNames().contains(shard))) return;
        destroy(shard);
        transcript.add("restore " + shard + (backup == null ? " empty" : ""));
        shards.restore(shard, backup == null ? shards.disk(shard) : backup);
        withoutDisk.remove(shard);
        operator.pursue("shard replace " + shard);
        shards.advance(1_000);
        isSubscribed = false;
    }

    private boolean trySend(String name) {
        boolean isTopic = name.equals(TOPIC_NAME);
        if (isTopic && !subscribe()) return false;
        String group = "g" + shards.random.nextInt(8);
        Route route = shards.routes().route(name);
        String owner = route.owner(Slots.of(group));
        if (owner == null || shards.broker(owner) == null) return false;
        SimulatedClient client = connect(owner);
        Reply opened = ask(then ->
                client.session.openRouted(client.request(then), isTopic ? TOPIC : QUEUE, name, route.version()));
        Draft draft = new Draft().key(group).property("mark", "<message " + (sent + 1) + ">");
        boolean isConfirmed = false;
        if (opened.code() == ErrorCode.OK) {
            sent++;
            isConfirmed = send(client, (int) opened.value(), draft) == ErrorCode.OK;
        }
        if (isConfirmed) {
            expected.add(sent);
            transcript.add("message " + sent + " of " + name + " is on " + owner);
        }
        client.disconnect();
        return isConfirmed;
    }

    private boolean subscribe() {
        if (isSubscribed) return true;
        if (shards.routes().shardNames().stream().anyMatch(shard -> shards.broker(shard) == null)) return false;
        isSubscribed = define(TOPIC_NAME, "").code() == ErrorCode.OK;
        if (isSubscribed && shards.routes().readers(TOPIC, TOPIC_NAME).equals(List.of(MAIN)))
            consumer(TOPIC_NAME, 0).disconnect();
        return isSubscribed;
    }

    private void receiveAll(String name) {
        SimulatedClient client = consumer(name, 1_000);
        shards.advance(1_000);
        client.deliveries.forEach(delivery -> expected.remove(delivery.messageSequence()));
    }

    private SimulatedClient consumer(String name, int credit) {
        boolean isTopic = name.equals(TOPIC_NAME);
        SimulatedClient client = connect(MAIN);
        ConsumerRequest request = new ConsumerRequest(
                1,
                new ConsumerRequest.Source(isTopic ? TOPIC : QUEUE, name, "", true),
                new ConsumerRequest.Terms(isTopic ? "audit" : "", isTopic, isTopic, false),
                ConsumerRequest.Handling.ACKNOWLEDGED,
                new ConsumerRequest.Credit(credit, Integer.MAX_VALUE));
        assertThat(ask(then -> client.session.consume(client.request(then), request))
                        .text())
                .isEmpty();
        return client;
    }
}
