package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.message.DestinationKind.QUEUE;
import static org.larchmq.message.DestinationKind.TOPIC;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.SlotTable.By;

/** Three simulated shards, with clients and commands that wait for their answers. */
abstract class ShardScenario {
    static final int SHARED_DURABLE = SimulatedClient.SHARED | SimulatedClient.DURABLE;

    SimulatedShards shards = new SimulatedShards(1, SimulatedBroker.SETTINGS, "main", "b", "c");
    private long sequence;

    SimulatedClient connect(String shard) {
        SimulatedClient client = connectSilent(shard);
        client.session.confirmRoutes(Long.MAX_VALUE);
        return client;
    }

    SimulatedClient connectSilent(String shard) {
        SimulatedClient client = shards.broker(shard).connect("").opensItself();
        client.session.followRoutes();
        return client;
    }

    <T> T await(Consumer<Consumer<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        request.accept(answer::complete);
        return shards.await(answer);
    }

    Reply ask(Consumer<Consumer<Reply>> request) {
        return await(request);
    }

    <T> T admin(Function<PlacementAdmin, CompletableFuture<T>> command) {
        return shards.await(shards.submit(command));
    }

    void assertRefused(Function<PlacementAdmin, CompletableFuture<PlacementResult>> command, String... texts) {
        assertThatThrownBy(() -> admin(command)).hasMessageContainingAll(texts);
    }

    PlacementResult place(String pattern, String... owners) {
        return admin(admin -> admin.set(pattern, List.of(owners), By.KEY, false, false));
    }

    int open(SimulatedClient client, DestinationKind kind, String name) {
        return (int) ask(then -> client.session.openRouted(
                        client.request(then),
                        kind,
                        name,
                        shards.routes().route(name).version()))
                .value();
    }

    byte[] encode(Draft draft) {
        return SimulatedClient.tracked(draft.encode(++sequence, shards.clock.currentTimeMillis()));
    }

    ErrorCode send(SimulatedClient client, int handle, Draft draft) {
        return await(then -> client.send(handle, encode(draft), then));
    }

    void store(String shard, DestinationKind kind, String name, Draft draft) {
        SimulatedClient client = connect(shard);
        assertThat(send(client, open(client, kind, name), draft)).isEqualTo(ErrorCode.OK);
        client.disconnect();
    }

    SimulatedClient consume(String shard, String queue) {
        SimulatedClient client = connect(shard);
        client.consume(1, QUEUE, queue, "", 100, reply -> {});
        shards.advance(100);
        return client;
    }

    void drain(String shard, String queue) {
        SimulatedClient client = consume(shard, queue);
        ask(then -> client.acknowledge(true, then, new long[] {1, 1, client.deliveries.size()}));
        client.disconnect();
        shards.advance(1_000);
    }

    Reply define(String topic, String selector) {
        SimulatedClient client = connect("main");
        return ask(then -> client.session.defineSubscription(
                client.request(then),
                new ConsumerRequest.Source(TOPIC, topic, selector, true),
                new ConsumerRequest.Terms("audit", true, true, false)));
    }

    /** The shard applies the next metadata version, but cannot commit it. */
    void stallAtNextVersion(String shard) {
        SimulatedBroker broker = shards.broker(shard);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        broker.shard.sharding().metadata().onApplied(() -> {
            if (isFirst.getAndSet(false)) broker.holdFlushes();
        });
    }

    ShardState state(String shard) {
        return shards.broker(shard).shard.state();
    }

    List<String> shardsWithSubscription() {
        return shards.names.stream()
                .filter(shard -> state(shard).findSubscription(true, "", "audit") != null)
                .toList();
    }
}
