package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.DestinationKind;

/** A retained message that is deleted from its topic is gone from the replays of wildcard subscribers too. */
class DeletedMessagesTest extends RetainedOrders {
    private static final List<String> PATTERNS = List.of("prices.>", "prices.*");
    private static final MessageFilter REDS = new MessageFilter(RED, "", "", "");

    private int number;

    @BeforeEach
    void retain() {
        admin("destination set topic://prices.>\tretention.time\t7d");
        PATTERNS.forEach(this::consume);
    }

    private List<Integer> consume(String pattern) {
        Worker worker = new Worker(broker);
        int flags = SimulatedClient.DURABLE | SimulatedClient.SHARED;
        succeed(then -> worker.client.subscribe(Worker.ID, pattern, pattern, flags, "", PLENTY, then));
        return drain(worker);
    }

    private void publish(String topic, Draft draft) {
        byte[] message = draft.encode(++number, clock.currentTimeMillis());
        broker.receipt(then -> producer.send(producer.handle(DestinationKind.TOPIC, topic), message, then));
    }

    private MessageChanges.Step step(MessageFilter filter, String from, int most) {
        var request = new MessageChanges.Request(
                MessageChanges.Change.DELETE, MessageSource.retained(true, "prices.eur"), filter, "");
        return broker.administer(admin -> admin.changes().messages(request, from, most));
    }

    /** Returns the number of messages that the job reports. */
    private int delete(MessageFilter filter, String from) {
        PATTERNS.forEach(this::consume);
        int deleted = 0;
        while (!from.isEmpty()) {
            MessageChanges.Step step = step(filter, from, 100);
            deleted += step.changed();
            from = step.next();
        }
        return deleted;
    }

    private void assertReplayed(Integer... numbers) {
        for (String pattern : PATTERNS) {
            var request = new SeekRequest(
                    MessageSource.subscription(pattern, pattern), new SeekRequest.Beginning(), false, false);
            broker.administer(admin -> admin.seek(request));
            assertThat(consume(pattern)).as(pattern).containsExactly(numbers);
        }
    }

    @Test
    void selectedMessagesOfThatTopicAreGoneHoweverTheyArrived() {
        publish("prices.eur", message().tag("blue"));
        publish("prices.usd", message().tag("red"));
        for (int i = 0; i < 250; i++) publish("prices.eur", message().tag("red").priority(i % 3));
        publish("prices.eur", message().tag("red").dueAfter(100));
        int eur = producer.handle(DestinationKind.TOPIC, "prices.eur");
        succeed(then ->
                producer.commit(1, List.of(eur), List.of(message().tag("red").encode(++number, 0)), then));
        pass(1_000);
        PATTERNS.forEach(this::consume);
        relocateAll();

        assertThat(delete(REDS, "begin")).isEqualTo(252);

        assertReplayed(1, 2);
        crashAndLoseCatalog();
        assertReplayed(1, 2);
    }

    @Test
    void singleMessageIsDeletedByItsPlace() {
        publish("prices.usd", message());
        for (int i = 0; i < 3; i++) publish("prices.eur", message());

        assertThat(delete(MessageFilter.ALL, step(MessageFilter.ALL, "4L1", 0).next()))
                .isEqualTo(1);

        assertReplayed(1, 2, 4);
    }

    @Test
    void messagesThatArriveDuringTheJobStay() {
        publish("prices.eur", message());
        String start = step(MessageFilter.ALL, "begin", 0).next();
        publish("prices.eur", message());

        assertThat(delete(MessageFilter.ALL, start)).isEqualTo(1);

        assertReplayed(2);
    }

    @Test
    void copyIsDeletedWhenTheTopicHasAlreadyTrimmedTheMessage() {
        admin("destination set topic://prices.eur\tretention.time\t1s");
        publish("prices.eur", message().tag("red"));
        publish("prices.eur", message().tag("blue"));
        pass(5_000);

        assertThat(delete(REDS, "begin")).isZero();

        assertReplayed(2);
    }

    @Test
    void refusalForATopicWithoutRetentionNamesThePatterns() {
        admin("destination set topic://prices.eur\tretention.time\tnone");
        publish("prices.eur", message());

        assertThatThrownBy(() -> step(REDS, "begin", 0))
                .hasMessageContainingAll("has no retention", "topic://prices.>", "topic://prices.*");
    }
}
