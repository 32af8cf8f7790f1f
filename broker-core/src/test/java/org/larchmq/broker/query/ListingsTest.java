package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.commit.Slices;
import org.larchmq.broker.session.Views.ConsumerView;
import org.larchmq.broker.session.Views.DestinationView;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class ListingsTest {
    private static final Listings.Filter ALL = (isTopic, name) -> true;

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient client = broker.connect("shop");
    private final Listings listings = broker.shard.administrator().listings();

    private <T> List<T> all(Function<String, CompletableFuture<Page<T>>> list) {
        List<T> items = new ArrayList<>();
        for (String next = ""; ; ) {
            String after = next;
            Page<T> page = broker.administer(shard -> list.apply(after));
            items.addAll(page.items());
            next = page.next();
            if (next.isEmpty()) return items;
        }
    }

    @Test
    void pagesTogetherAreTheSortedAndFilteredList() {
        for (int i = 0; i < 450; i++) {
            int queue = client.queue("q:" + i);
            for (int m = 0; m < i % 4; m++)
                client.send(queue, SimulatedClient.message(7, m, new byte[1], true, 4, 0), code -> {});
        }
        broker.run();
        assertThat(all(after -> listings.destinations(
                        (isTopic, name) -> !name.endsWith("0"), Listings.Order.UNSETTLED, after, 45)))
                .hasSize(405)
                .doesNotHaveDuplicates()
                .isSortedAccordingTo(Comparator.comparingLong(DestinationView::unsettled)
                        .reversed()
                        .thenComparing(DestinationView::destination));
    }

    @Test
    void aQueueAndATopicOfOneNameAreBothListed() {
        client.queue("same");
        client.handle(DestinationKind.TOPIC, "same");
        assertThat(all(after -> listings.destinations(ALL, Listings.Order.NAME, after, 1)))
                .extracting(DestinationView::destination)
                .containsExactly("queue://same", "topic://same");
    }

    @Test
    void othersRunBetweenSlicesAndMayChangeTheDestinations() {
        for (int i = 0; i < 2_500; i++) client.queue("q" + i);
        broker.run();
        List<String> seen = new ArrayList<>();
        AtomicInteger seenAtOnce = new AtomicInteger();
        listings.destinations((isTopic, name) -> seen.add(name), Listings.Order.NAME, "", 1);
        broker.loop.execute(() -> {
            seenAtOnce.set(seen.size());
            broker.shard.administrator().changes().delete(false, "q1", false);
            broker.shard.administrator().changes().delete(false, "q2000", false);
        });
        broker.run();
        assertThat(seenAtOnce).hasValueBetween(1, Slices.MOST_OBJECTS);
        assertThat(seen).hasSize(2_499).doesNotHaveDuplicates().doesNotContain("q2000");
    }

    @Test
    void consumersOfSeveralConnectionsAndWithNegativeIdsAreListedOnce() {
        for (int connection = 0; connection < 3; connection++) {
            SimulatedClient other = broker.connect();
            for (int i = -60; i < 60; i++)
                other.consume(i, DestinationKind.QUEUE, "orders", "n = " + i, 0, reply -> {});
            other.closeConsumer(-60, 0, reply -> {});
        }
        assertThat(all(after -> listings.consumers(ALL, 0, after, 50)))
                .hasSize(3 * 119)
                .doesNotHaveDuplicates();
        assertThat(all(after -> listings.connections("", after, 3))).hasSize(4);
        assertThat(all(after -> listings.connections("shop", after, 3))).hasSize(1);
    }

    @Test
    void aConsumerShowsWhatItHoldsAndWhatItsApplicationHasNotSeen() {
        for (int i = 0; i < 5; i++)
            client.send(client.queue("orders"), SimulatedClient.message(7, i, new byte[1], true, 4, 0), code -> {});
        client.consume(1, DestinationKind.QUEUE, "orders", "", 4, reply -> {});
        broker.run();
        client.session.seen(1, 1);
        assertThat(all(after -> listings.consumers(ALL, 1, after, 9)))
                .containsExactly(new ConsumerView("queue://orders", 1, "", "shop", 4, 3, ""));
    }

    @Test
    void subscriptionsOfManyTopicsAreListedOnceAndTheOneThatLagsComesFirst() {
        for (int i = 0; i < 450; i++) client.subscribe(i, "t" + i % 5, "", 0, "n = " + i, 0, reply -> {});
        client.subscribe(999, "z", "eu", SimulatedClient.DURABLE, "", 0, reply -> {});
        client.send(
                client.handle(DestinationKind.TOPIC, "z"),
                SimulatedClient.message(7, 1, new byte[1], true, 4, 0),
                code -> {});
        broker.run();
        assertThat(all(after -> listings.subscriptions(ALL, after, 70)))
                .hasSize(451)
                .doesNotHaveDuplicates()
                .first()
                .extracting("name", "client", "durable", "lag")
                .containsExactly("eu", "shop", true, 1L);
    }

    @Test
    void theFirstRateCoversTheTimeBeforeAnyAdministration() {
        SimulatedBroker fresh = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
        SimulatedClient sender = fresh.connect("shop");
        int queue = sender.queue("early");
        for (int i = 1; i <= 10; i++)
            sender.send(queue, SimulatedClient.message(7, i, new byte[1], true, 4, 0), code -> {});
        fresh.advance(5_000);

        fresh.administer(shard -> shard.listings().sampleRates(1));

        assertThat(fresh.administer(shard -> shard.listings().destinations(ALL, Listings.Order.NAME, "", 9))
                        .items())
                .extracting("inPerSecond")
                .containsExactly(2.0);
    }

    @Test
    void aSubscriptionsRateCountsWhatItSettledInTheLastInterval() {
        client.subscribe(1, "a", "busy", SimulatedClient.DURABLE, "", 100, reply -> {});
        client.subscribe(2, "a", "idle", SimulatedClient.DURABLE, "", 0, reply -> {});
        int topic = client.handle(DestinationKind.TOPIC, "a");
        for (int i = 1; i <= 12; i++)
            client.send(topic, SimulatedClient.message(7, i, new byte[1], true, 4, 0), code -> {});
        broker.run();
        broker.administer(shard -> listings.sampleRates(1));
        client.acknowledge(true, reply -> {}, new long[] {1, 1, 10});
        broker.advance(5_000);
        broker.administer(shard -> listings.sampleRates(1));

        assertThat(all(after -> listings.subscriptions(ALL, "", Listings.SubscriptionOrder.TOPIC, after, 1)))
                .extracting("consumedPerSecond")
                .containsExactly(2.0, 0.0);
        assertThat(all(after -> listings.subscriptions(ALL, "dl", Listings.SubscriptionOrder.LAG, after, 9)))
                .extracting("name")
                .containsExactly("idle");
    }

    private void send(String queue, int messages, long deliverAtMillis) {
        for (int i = 0; i < messages; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[1], true, 4, 0, null, deliverAtMillis);
            broker.receipt(then -> client.send(client.queue(queue), message, then));
        }
    }

    @ParameterizedTest
    @CsvSource({"NAME,abcde", "UNSETTLED,ecabd", "DELAYED,bacde", "CONSUMERS,dceab", "IN,ceabd", "OUT,cabde"})
    void eachOrderPutsTheLargestFirstAndTiesByName(Listings.Order order, String expected) {
        send("e", 4, 0);
        send("c", 5, 0);
        send("b", 1, 2_000_000_000_000L);
        send("a", 1, 0);
        int id = 0;
        for (String queue : List.of("c", "d", "d", "e"))
            client.consume(++id, DestinationKind.QUEUE, queue, "", id == 1 ? 2 : 0, reply -> {});
        broker.run();
        broker.answer(then -> client.acknowledge(true, then, new long[] {1, 1, 2}));
        for (int limit : new int[] {1, 2, 5}) {
            assertThat(all(after -> listings.destinations(ALL, order, after, limit)))
                    .extracting(view -> view.destination().replace("queue://", ""))
                    .containsExactly(expected.split(""));
        }
    }

    @Test
    void onlyExistingQueuesForDeadLettersAreNamed() {
        broker.administer(shard -> shard.changes().set("queue://a", "expiry.queue", "old"));
        broker.administer(shard -> shard.changes().set("queue://b", "expiry.queue", "missing"));
        List.of("old", "a", "DLQ").forEach(client::queue);
        client.handle(DestinationKind.TOPIC, "missing");
        assertThat(listings.deadLetterQueues()).containsExactly("DLQ", "old");
    }
}
