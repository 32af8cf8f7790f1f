package org.larchmq.broker.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.query.MessageListing;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;

class MessageChangesTest {
    private static final int SHARED = SimulatedClient.DURABLE | SimulatedClient.SHARED;

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private SimulatedClient client = broker.connect();
    private SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
    private long sequence;
    private int consumers;

    private void restartAfterPowerLoss() {
        disk = disk.afterPowerLoss();
        broker = SimulatedBroker.on(disk, clock);
        client = broker.connect();
        operator = broker.connectAs(Authenticator.OPERATOR);
    }

    private void send(DestinationKind kind, String name, int messages, boolean persistent, int priority) {
        int destination = client.handle(kind, name);
        for (int i = 0; i < messages; i++) {
            byte[] message = SimulatedClient.message(7, ++sequence, new byte[1], persistent, priority, 0);
            client.send(destination, message, code -> {});
        }
        broker.run();
    }

    private Reply ask(String command) {
        return broker.answer(then -> operator.admin(command, then));
    }

    private Map<String, String> change(String command) {
        Reply reply = ask("change " + command);
        assertThat(reply.code()).as(reply.text()).isEqualTo(ErrorCode.OK);
        Map<String, String> fields = new LinkedHashMap<>();
        for (String field : reply.name().stripTrailing().split("\t", -1)) {
            int equals = field.indexOf('=');
            fields.put(field.substring(0, equals), field.substring(equals + 1));
        }
        return fields;
    }

    private long waitingIn(String queue) {
        return broker.shard.state().find(false, queue).unsettledMessages();
    }

    /** Has a new consumer of a queue give up everything that it gets. */
    private void giveUp(String queue, String reason) {
        client.deliveries.clear();
        client.consume(++consumers, DestinationKind.QUEUE, queue, "", 1000, reply -> {});
        broker.run();
        for (SimulatedClient.Delivery delivery : List.copyOf(client.deliveries)) {
            client.session.giveBack(consumers, delivery.sequence(), new OnReturn(0, reason, ""));
        }
        client.closeConsumer(consumers, 1000, reply -> {});
        broker.run();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deadLettersGoBackToWhereTheyCameFromAndBeginAnew(boolean persistent) {
        send(DestinationKind.QUEUE, "orders", 3, persistent, 4);
        giveUp("orders", "no stock");
        assertThat(waitingIn("orders")).isZero();
        assertThat(change("redrive\t100\tbegin\tDLQ\t"))
                .containsEntry("next", "")
                .containsEntry("changed", "3")
                .containsEntry("failed", "0");
        assertThat(waitingIn("DLQ")).isZero();
        client.deliveries.clear();
        client.consume(99, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        broker.run();
        assertThat(client.deliveries).hasSize(3).allSatisfy(delivery -> {
            assertThat(delivery.count()).isEqualTo(1);
            assertThat(delivery.trail().isDeadLetter()).isFalse();
            assertThat(delivery.trail().redriven()).isEqualTo(1);
        });
    }

    @Test
    void ofThreeSubscriptionsOnlyTheOneThatGaveUpGetsTheMessageAgain() {
        for (int i = 1; i <= 3; i++) client.subscribe(i, "prices", "sub" + i, SHARED, "", 10, reply -> {});
        broker.run();
        send(DestinationKind.TOPIC, "prices", 1, true, 4);
        client.session.giveBack(2, 1, new OnReturn(0, "unwanted", ""));
        broker.run();
        client.deliveries.clear();
        assertThat(change("redrive\t100\tbegin\tDLQ\t\t\ttopic://prices")).containsEntry("changed", "1");
        assertThat(client.deliveries)
                .extracting(SimulatedClient.Delivery::consumerId)
                .containsExactly(2);
        client.session.giveBack(2, 2, new OnReturn(0, "unwanted", ""));
        client.closeConsumer(2, 2, reply -> {});
        broker.run();
        assertThat(ask("subscription delete sub2").code()).isEqualTo(ErrorCode.OK);
        assertThat(change("redrive\t100\tbegin\tDLQ\t"))
                .containsEntry("changed", "0")
                .containsEntry("failed", "1")
                .hasEntrySatisfying("why", why -> assertThat(why).contains("'sub2'", "no longer exists"));
        assertThat(waitingIn("DLQ")).isEqualTo(1);
    }

    @Test
    void aFilterChoosesAndPagesEndWhereTheQueueEndedWhenTheyBegan() {
        send(DestinationKind.QUEUE, "orders", 150, true, 4);
        giveUp("orders", "no stock");
        send(DestinationKind.QUEUE, "others", 150, true, 4);
        giveUp("others", "malformed");
        assertThat(waitingIn("DLQ")).isEqualTo(300);
        String next = "begin";
        int changed = 0;
        while (!next.isEmpty()) {
            Map<String, String> page = change("redrive\t60\t" + next + "\tDLQ\t\t\tqueue://orders\tstock");
            changed += Integer.parseInt(page.get("changed"));
            next = page.get("next");
            giveUp("orders", "no stock, again"); // they come behind, and are not brought back again
        }
        assertThat(changed).isEqualTo(150);
        assertThat(waitingIn("DLQ")).isEqualTo(300);
        var search = new MessageListing.Search("DLQ", new MessageFilter("", "queue://orders", "", ""), 0, 0);
        assertThat(broker.shard
                        .administrator()
                        .messages()
                        .page(search, "begin", 500)
                        .items())
                .hasSize(150)
                .extracting(message -> message.trail().orElseThrow())
                .allMatch(trail -> trail.reason().equals("no stock, again") && trail.redriven() == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyLeavesTheOriginalWhoeverHoldsIt(boolean persistent) {
        send(DestinationKind.QUEUE, "orders", 3, persistent, 4);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1, reply -> {});
        client.queue("archive");
        broker.run();
        assertThat(change("copy\t100\tbegin\torders\tarchive")).containsEntry("changed", "3");
        assertThat(waitingIn("orders")).isEqualTo(3);
        restartAfterPowerLoss();
        assertThat(waitingIn("orders")).isEqualTo(persistent ? 3 : 0);
        assertThat(waitingIn("archive")).isEqualTo(3);
    }

    @Test
    void aPurgeDoesNotGoOnInANewQueueOfTheSameName() {
        send(DestinationKind.QUEUE, "orders", 5, true, 4);
        String next = change("purge\t1\tbegin\torders").get("next");
        ask("destination delete queue orders");
        send(DestinationKind.QUEUE, "orders", 5, true, 4);
        assertThat(ask("change purge\t9\t" + next + "\torders").text()).contains("deleted meanwhile");
        assertThat(waitingIn("orders")).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatConsumersHoldStays(boolean persistent) {
        send(DestinationKind.QUEUE, "orders", 5, persistent, 4);
        client.consume(50, DestinationKind.QUEUE, "orders", "", 2, reply -> {});
        broker.run();
        assertThat(change("purge\t100\tbegin\torders\t"))
                .containsEntry("changed", "3")
                .containsEntry("held", "2");
        assertThat(waitingIn("orders")).isEqualTo(2);

        client.acknowledge(true, reply -> {}, new long[] {50, 1, 2});
        broker.run();
        assertThat(waitingIn("orders")).isZero();
    }

    /** With a consumer that picks, which looks at what came back. */
    @ParameterizedTest
    @CsvSource({"true, ''", "false, ''", "true, a", "false, a"})
    void whatWaitsForItsRedeliveryIsChangedLikeOthers(boolean persistent, String key) {
        int orders = client.queue("orders");
        for (int i = 1; i <= 3; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[1], persistent, 4, 0);
            client.send(orders, key.isEmpty() ? message : SimulatedClient.keyed(key, message), code -> {});
        }
        client.consume(50, DestinationKind.QUEUE, "orders", "", 3, reply -> {});
        broker.run();
        for (int i = 1; i <= 3; i++) client.session.giveBack(50, i, new OnReturn(60_000, "", ""));
        broker.run();
        client.queue("archive");
        assertThat(change("move\t1\tbegin\torders\tarchive")).containsEntry("changed", "1");
        assertThat(change("purge\t100\tbegin\torders\t")).containsEntry("changed", "2");
        assertThat(waitingIn("orders")).isZero();
        client.deliveries.clear();
        client.consume(51, DestinationKind.QUEUE, "orders", "JMSPriority >= 0", 10, reply -> {});
        broker.advance(61_000);
        assertThat(client.deliveries).isEmpty();
        byte[] next = SimulatedClient.message(7, 4, new byte[1], persistent, 4, 0);
        client.send(orders, key.isEmpty() ? next : SimulatedClient.keyed(key, next), code -> {});
        broker.advance(1_000);
        assertThat(client.deliveries).hasSize(1);
    }

    @Test
    void messagesMoveToAnotherQueueAsTheyAre() {
        send(DestinationKind.QUEUE, "orders", 2, true, 9);
        send(DestinationKind.QUEUE, "orders", 2, false, 4);
        client.queue("archive");
        assertThat(change("move\t100\tbegin\torders\tarchive")).containsEntry("changed", "4");
        restartAfterPowerLoss();
        client.consume(1, DestinationKind.QUEUE, "archive", "", 10, reply -> {});
        broker.run();
        assertThat(client.deliveries).hasSize(4).allSatisfy(delivery -> {
            assertThat(delivery.trail().originName()).isEqualTo("orders");
            assertThat(delivery.trail().isDeadLetter()).isFalse();
        });
        assertThat(change("redrive\t100\tbegin\tarchive\t")).containsEntry("held", "4");
    }

    @Test
    void whatCannotBeDoneIsRefusedWithASentence() {
        client.queue("orders");
        assertThat(ask("change move\t9\tbegin\torders\tnowhere").text())
                .contains("target queue 'nowhere' does not exist");
        assertThat(ask("change move\t9\tbegin\torders\torders").text()).contains("already");
        assertThat(ask("change purge\t9\tbegin\tnowhere\t").code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(ask("change purge\t9\tbegin\torders\t\tn >").code()).isEqualTo(ErrorCode.INVALID_SELECTOR);

        assertThat(ask("change purge\t9\t1-2\torders\t").text()).contains("'1-2' is not one");

        send(DestinationKind.QUEUE, "orders", 1, true, 4);
        assertThat(change("redrive\t9\tbegin\torders\t").get("why")).contains("is not a dead letter");
    }

    @Test
    void whatFoundNoRoomIsNotOvertaken() {
        send(DestinationKind.QUEUE, "orders", 3, true, 4);
        client.queue("archive");
        broker.shard.log().heedPressure(() -> CommitLog.REFUSING);
        String next = change("move\t1\tbegin\torders\tarchive").get("next");
        broker.shard.log().heedPressure(() -> 0);
        ask("change move\t100\t" + next + "\torders\tarchive");
        change("move\t100\tbegin\torders\tarchive");
        client.consume(1, DestinationKind.QUEUE, "archive", "", 10, reply -> {});
        broker.run();
        assertThat(client.deliveries)
                .extracting(SimulatedClient.Delivery::messageSequence)
                .containsExactly(1L, 2L, 3L);
    }
}
