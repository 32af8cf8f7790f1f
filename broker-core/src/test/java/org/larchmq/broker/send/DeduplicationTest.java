package org.larchmq.broker.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.store.io.SimulatedDisk;

class DeduplicationTest extends OrdersQueue {
    private static Draft id(Object id) {
        return message().property(DeduplicationId.PROPERTY, id.toString());
    }

    @Test
    void bothPropertiesShareOneWindowPerDestination() {
        send(
                id("a"),
                id("b"),
                message().property("_AMQ_DUPL_ID", "a"),
                id("c").property("_AMQ_DUPL_ID", "a"),
                id(""),
                id(""));
        producer.send(producer.queue("other"), id("a").encode(9, 0), code -> {});

        assertThat(numbersIn("orders")).containsExactly(1, 2, 4, 5, 6);
        assertThat(numbersIn("other")).containsExactly(9);
        assertThat(broker.administer(Administrator::figures).counts().duplicates())
                .isEqualTo(1);
    }

    @Test
    void duplicateIsConfirmedOnlyOnceTheOriginalIsDurable() {
        List<ErrorCode> receipts = new ArrayList<>();
        stallTheDisk();
        send(id("a").persistent(false));
        broker.connect().send(orders().id(), id("a").persistent(false).encode(2, 0), receipts::add);
        broker.run();
        assertThat(receipts).isEmpty();

        broker.releaseFlushes();
        broker.run();
        assertThat(receipts).containsExactly(ErrorCode.OK);
        losePower();
        assertThat(numbersIn("orders")).containsExactly(1);
    }

    @Test
    void failoverResendOfADroppedDuplicateIsConfirmed() {
        int queue = orders().id();
        for (int i = 1; i <= 3; i++)
            producer.send(queue, SimulatedClient.tracked(id(i / 3).encode(i, 0)), code -> {});

        assertThat(broker.receipt(then -> producer.resend(0, queue, SimulatedClient.tracked(id(0).encode(2, 0)), then)))
                .isEqualTo(ErrorCode.OK);
        assertThat(numbersIn("orders")).containsExactly(1, 3);
    }

    @Test
    void wildcardAndNonDurableSubscribersGetOneCopy() {
        Worker direct = subscriber("s", false, PLENTY);
        SimulatedClient wildcard = broker.connect();
        succeed(then -> wildcard.subscribe(1, ">", "", 0, "", PLENTY, then));
        send(id("a"), id("a"));
        int topic = orders().id();
        succeed(then ->
                producer.commit(1, List.of(topic, topic), List.of(id("a").encode(3, 0), id("b").encode(4, 0)), then));
        succeed(then -> producer.prepareHalf("g", topic, List.of(id("b").encode(5, 0), id("c").encode(6, 0)), then));
        admin("transactions commit ID:7-5");

        assertGot(direct, 1, 4, 6);
        assertThat(wildcard.deliveries)
                .extracting(SimulatedClient.Delivery::messageSequence)
                .containsExactly(1L, 4L, 6L);
    }

    @Test
    void deadLetterRedriveReplayAndImportAreNeverDropped() {
        set("retention.time", "1d");
        set("redelivery.maxDeliveries", 1);
        producer.send(producer.queue("DLQ"), id("a").encode(9, 0), code -> {});
        send(id("a"));
        Worker worker = worker(1);
        succeed(then -> worker.client.giveBack(true, then, new long[] {Worker.ID, 1, 1}));
        worker.disconnect();
        assertThat(numbersIn("DLQ")).containsExactly(9, 1);

        admin("change redrive 100\tbegin\tDLQ\t\tJMSMessageID = 'ID:7-1'");
        assertThat(numbersIn("orders")).containsExactly(1);
        succeed(then -> producer.seek(
                new SeekRequest(MessageSource.queue("orders"), new SeekRequest.Beginning(), false, false), then));
        byte[] exported = id("a").encode(2, 0);
        var imported =
                new ImportedMessage(false, "orders", new MessageRef(ByteBuffer.wrap(exported), 0, exported.length));
        broker.administer(admin -> admin.changes().importMessages(List.of(imported), "", false));

        assertThat(numbersIn("orders")).containsExactly(1, 1, 2);
    }

    @Test
    void windowForgetsItsOldestIdsAndCanBeTurnedOff() {
        set("deduplication.window", 100);
        for (int i = 1; i <= 1000; i++) post(id(i));
        restart();
        for (int i = 901; i <= 1000; i++) post(id(i));
        int forgotten = post(id(600));
        set("deduplication.window", 0);
        int unchecked = post(id(1000));

        assertThat(numbersIn("orders")).hasSize(1002).endsWith(forgotten, unchecked);
    }

    @Test
    void busyDestinationDoesNotEvictAQuietOnesIds() {
        broker = new SimulatedBroker(
                new SimulatedDisk(2),
                clock,
                false,
                SimulatedBroker.SETTINGS.with(SimulatedBroker.SETTINGS.store().withDeduplicationMaxIds(1000)));
        producer = broker.connect();
        for (int i = 0; i < 300; i++) post(id(i));
        for (int i = 0; i < 3000; i++) producer.send(producer.queue("busy"), id(i).encode(i, 0), code -> {});
        for (int i = 0; i < 300; i++) post(id(i));

        assertThat(numbersIn("orders")).hasSize(300);
        assertThat(broker.shard.state().deduplicationWindows().size()).isBetween(900L, 1000L);
    }

    @Test
    void deletingADestinationDeletesItsWindow() {
        send(id("a"));
        restart();
        purge("");
        succeed(then -> producer.delete(orders().id(), then));
        restart();

        assertThat(broker.shard.state().deduplicationWindows().size()).isZero();
    }

    @Test
    void clusterThatIsNotUpgradedRefusesOurPropertyAndIgnoresTheOther() {
        broker.limitFeatureLevel(1);
        send(id("a"));
        send(2, message().property("_AMQ_DUPL_ID", "a"));

        assertThat(producer.sendFailures).singleElement().asString().contains("cluster upgrade");
        assertThat(numbersIn("orders")).containsExactly(2, 3);
    }
}
