package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.message.DestinationKind.QUEUE;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;

/** The queue "replies" passes from b to main while b still has messages. */
class SelectorReleasesTest extends ShardScenario {
    @BeforeEach
    void placeOnB() {
        place("replies", "b");
    }

    private static Draft reply(String request) {
        return new Draft().property("request", request);
    }

    private SimulatedClient select(String shard, String request) {
        SimulatedClient client = connect(shard);
        ask(then -> client.consume(1, QUEUE, "replies", "request = '" + request + "'", 10, then));
        shards.advance(1_000);
        return client;
    }

    private void settleOnB(String request) {
        SimulatedClient client = select("b", request);
        ask(then -> client.acknowledge(true, then, new long[] {1, 1, 1}));
        shards.advance(1_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumerWaitsOnlyForTheOlderMessagesThatItSelects(boolean isPersistent) {
        SimulatedClient sender = connect("b");
        int queue = open(sender, QUEUE, "replies");
        for (int i = 0; i < 5_000; i++)
            sender.send(queue, encode(reply("orphan").persistent(isPersistent)), code -> {});
        send(sender, queue, reply("slow").persistent(isPersistent));
        place("replies", "main");
        SimulatedClient unselective = consume("main", "replies");
        SimulatedClient slow = select("main", "slow");
        for (String request : List.of("slow", "new", "other")) store("main", QUEUE, "replies", reply(request));

        assertThat(select("main", "new").deliveries).hasSize(1);
        assertThat(slow.deliveries).isEmpty();
        settleOnB("slow");
        assertThat(slow.deliveries).hasSize(1);
        assertThat(unselective.deliveries).isEmpty();
        admin(admin -> admin.release("replies", false));
        shards.advance(100);
        assertThat(unselective.deliveries).hasSize(1);
    }

    @Test
    void groupedMessageHoldsBackEveryConsumer() {
        store("b", QUEUE, "replies", reply("orphan"));
        store("b", QUEUE, "replies", reply("old").key("g"));
        place("replies", "main");
        store("main", QUEUE, "replies", reply("new").key("g"));
        SimulatedClient consumer = select("main", "new");
        assertThat(consumer.deliveries).isEmpty();
        settleOnB("old");
        assertThat(consumer.deliveries).hasSize(1);
    }

    @Test
    void undecidedMessagesAndASilentOldOwnerMayStillMatch() {
        store("b", QUEUE, "replies", reply("orphan"));
        SimulatedClient sender = connect("b");
        sender.send(1, open(sender, QUEUE, "replies"), encode(reply("new")), code -> {});
        place("replies", "main");
        store("main", QUEUE, "replies", reply("new"));
        SimulatedClient consumer = select("main", "new");
        shards.crash("b");
        shards.advance(10_000);
        assertThat(consumer.deliveries).isEmpty();
        shards.start("b");
        shards.advance(10_000);
        assertThat(consumer.deliveries).hasSize(1);
    }

    @Test
    void pauseHoldsBackReleasedSelectorsToo() {
        store("b", QUEUE, "replies", reply("orphan"));
        place("replies", "main");
        SimulatedClient consumer = select("main", "new");
        shards.set("queue://replies", DestinationSettings.PAUSED.name(), "true");
        store("main", QUEUE, "replies", reply("new"));
        shards.advance(1_000);
        assertThat(consumer.deliveries).isEmpty();
    }

    @Test
    void selectiveConsumerOfASubscriptionQueueWaitsForTheOldOwner() {
        define("replies", "");
        store("b", DestinationKind.TOPIC, "replies", reply("a").key("g"));
        place("replies", "main");
        store("main", DestinationKind.TOPIC, "replies", reply("a").key("g"));
        SimulatedClient consumer = selectFromSubscription("main");
        assertThat(consumer.deliveries).isEmpty();

        SimulatedClient old = selectFromSubscription("b");
        ask(then -> old.acknowledge(true, then, new long[] {1, 1, 1}));
        shards.advance(2_000);
        assertThat(consumer.deliveries).hasSize(1);
    }

    private SimulatedClient selectFromSubscription(String shard) {
        SimulatedClient client = connect(shard);
        var request = new ConsumerRequest(
                1,
                new ConsumerRequest.Source(DestinationKind.TOPIC, "replies", "request = 'a'"),
                ConsumerRequest.Terms.ofQueue("audit"),
                ConsumerRequest.Handling.ACKNOWLEDGED,
                new ConsumerRequest.Credit(10, Integer.MAX_VALUE));
        ask(then -> client.session.consume(client.request(then), request));
        shards.advance(1_000);
        return client;
    }
}
