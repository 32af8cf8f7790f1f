package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.Views.ScheduledView;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;

/** Delayed messages are cancelled, moved and listed, each with one outcome that a crash does not change. */
class SchedulingTest {
    private static final int PRODUCER = 0x1f;

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private SimulatedClient client = broker.connect();
    private int orders = client.queue("orders");

    private static String id(long sequence) {
        return MessageLayout.messageId(PRODUCER, sequence);
    }

    private void send(long sequence, long delayMillis) {
        send(sequence, delayMillis, 0);
    }

    private void send(long sequence, long delayMillis, long expiration) {
        long due = clock.currentTimeMillis() + delayMillis;
        byte[] body = {(byte) sequence};
        client.send(
                orders, SimulatedClient.message(PRODUCER, sequence, body, true, 4, expiration, null, due), code -> {});
        broker.run();
    }

    private Reply ask(SimulatedClient by, String command) {
        List<Reply> replies = new ArrayList<>();
        by.admin(command, replies::add);
        broker.run();
        return replies.get(0);
    }

    private String cancel(long sequence) {
        String line = ask(client, "schedule cancel " + id(sequence)).name();
        assertThat(line).startsWith("id=" + id(sequence) + "\toutcome=").endsWith("\n");
        return line.substring(line.lastIndexOf('=') + 1).strip();
    }

    private List<Long> delivered() {
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1_000_000, reply -> {});
        broker.run();
        return client.deliveries.stream().map(Delivery::messageSequence).toList();
    }

    private void restartAfterPowerLoss() {
        disk = disk.afterPowerLoss();
        broker = SimulatedBroker.on(disk, clock);
        client = broker.connect();
        orders = client.queue("orders");
    }

    @Test
    void aMessageIsCancelledOrDueOrUnknownAndStaysSoOverAPowerLoss() {
        send(1, 1_000);
        send(2, 1_000);
        send(3, -5); // its time has passed
        assertThat(cancel(1)).isEqualTo("cancelled");
        for (int i = 0; i < 2; i++) {
            assertThat(cancel(1)).isEqualTo("cancelled");
            assertThat(cancel(3)).isEqualTo("due");
            assertThat(cancel(4)).isEqualTo("unknown");
            restartAfterPowerLoss();
        }
        broker.advance(1_000);
        assertThat(cancel(2)).isEqualTo("due");
        assertThat(delivered()).containsExactly(3L, 2L);
    }

    @Test
    void theOutcomeIsRememberedInCheckpoints() {
        send(1, 1_000);
        send(2, 10);
        assertThat(cancel(1)).isEqualTo("cancelled");
        broker.advance(10);
        client.disconnect();
        broker.stop();
        broker = SimulatedBroker.on(disk, clock);
        client = broker.connect();
        assertThat(cancel(1)).isEqualTo("cancelled");
        assertThat(cancel(2)).isEqualTo("due");
    }

    @Test
    void cancellingRightAfterAStartWaitsForNothingButItsCommit() {
        int messages = 3 * 4_050;
        for (int i = 0; i < messages; i++) sendWithoutWaiting(i);
        broker.run();
        client.disconnect();
        broker.stop();
        broker = SimulatedBroker.on(disk, clock);
        client = broker.connect();
        List<Reply> replies = new ArrayList<>();
        client.admin("schedule cancel " + id(7), replies::add);
        assertThat(broker.shard.state().schedule().size()).isEqualTo(messages - 1);
        client.flush();
        assertThat(replies).isEmpty();
        broker.run();
        assertThat(replies.get(0).name()).endsWith("outcome=cancelled\n");
    }

    /** The journal refuses an entry in the same way when the cluster's feature level is too low for it. */
    @Test
    void aCancellationWhoseEntryIsRefusedChangesNothingAndTheBrokerGoesOn() {
        var small = new SimulatedBroker.SmallLog(64 << 10, new Random(1));
        broker = new SimulatedBroker(new SimulatedDisk(2), clock, false, false, SimulatedBroker.SETTINGS, small);
        client = broker.connect();
        orders = client.queue("orders");
        for (long sequence = 1; sequence <= 1_000; sequence++) send(sequence, 1_000_000);

        Reply refused = ask(client, "schedule cancelall \t\t\t\t");

        assertThat(refused.code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(broker.failure).isNull();
        assertThat(cancel(1)).isEqualTo("cancelled");
    }

    private void sendWithoutWaiting(long sequence) {
        long due = clock.currentTimeMillis() + 1_000_000;
        client.send(
                orders, SimulatedClient.message(PRODUCER, sequence, new byte[1], true, 4, 0, null, due), code -> {});
    }

    @Test
    void aMessageIsUnknownBeforeItsTransactionCommits() {
        long due = clock.currentTimeMillis() + 1_000;
        client.send(5, orders, SimulatedClient.message(PRODUCER, 1, new byte[1], true, 4, 0, null, due), code -> {});
        broker.run();
        assertThat(cancel(1)).isEqualTo("unknown");
        client.commit(5, List.of(), List.of(), reply -> {});
        broker.run();
        assertThat(cancel(1)).isEqualTo("cancelled");
        broker.advance(1_000);
        assertThat(delivered()).isEmpty();
    }

    @Test
    void aMessageIsMovedToAnotherInstantAndSaysSo() {
        send(1, 1_000);
        send(2, 500);
        long later = clock.currentTimeMillis() + 2_000;
        assertThat(ask(client, "schedule move " + id(2) + " " + later).name()).endsWith("outcome=moved\n");
        restartAfterPowerLoss();
        broker.advance(1_999);
        assertThat(delivered()).containsExactly(1L);
        broker.advance(1);
        assertThat(client.deliveries).hasSize(2);
        assertThat(ask(client, "schedule move " + id(2) + " 5").name()).endsWith("outcome=due\n");
    }

    @Test
    void aMessageIsNotMovedPastItsExpiration() {
        long expiration = clock.currentTimeMillis() + 1_000;
        send(1, 500, expiration);
        Reply reply = ask(client, "schedule move " + id(1) + " " + expiration);
        assertThat(reply.code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertThat(reply.text()).contains("expires at");
    }

    @Test
    void waitingMessagesAreListedPageByPage() {
        for (int i = 0; i < 2_500; i++) send(i, 10_000 + i * 7919 % 2_500);
        long from = clock.currentTimeMillis() + 10_100;
        assertThat(broker.scheduled(new ScheduleRequest.Filter("queue", "orders", from, from + 2_000)))
                .hasSize(2_000)
                .doesNotHaveDuplicates()
                .extracting(ScheduledView::due)
                .isSorted();
        assertThat(broker.scheduled(new ScheduleRequest.Filter("topic", "orders", 0, Long.MAX_VALUE)))
                .isEmpty();
    }

    @Test
    void waitingMessagesAreListedAndCancelledPageByPage() {
        SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
        for (int i = 0; i < 2_500; i++) send(i, 10_000 + i * 7919 % 2_500);
        long from = clock.currentTimeMillis() + 10_100;
        String filter = "\tqueue\torders\t" + from + "\t" + (from + 2_000);
        List<String> listed = pages(operator, "list", filter);
        assertThat(listed).hasSize(2_000).isSortedAccordingTo((a, b) -> due(a).compareTo(due(b)));
        assertThat(pages(operator, "count", filter)).containsExactly("messages=1000", "messages=1000", "messages=0");
        assertThat(pages(operator, "list", "\ttopic\torders\t\t")).isEmpty();
        pages(operator, "cancelall", filter);
        assertThat(broker.shard.state().schedule().size()).isEqualTo(500);
        assertThat(pages(client, "list", "\t\t\t\t")).hasSize(500);
    }

    private static String due(String line) {
        return line.substring(line.indexOf("due="), line.indexOf("\tkind"));
    }

    private List<String> pages(SimulatedClient by, String verb, String filter) {
        List<String> lines = new ArrayList<>();
        String next = "";
        do {
            List<String> page = ask(by, "schedule " + verb + " " + next + filter)
                    .name()
                    .lines()
                    .toList();
            next = page.get(0).substring("next=".length());
            lines.addAll(page.subList(1, page.size()));
        } while (!next.isEmpty());
        return lines;
    }

    @Test
    void whatIsNoMessageIdOrTimeIsRefused() {
        for (String operands :
                List.of("cancel ID:zz-1", "cancel 5", "move ID:1-2 soon", "move ID:1-2", "hold ID:1-2")) {
            assertThat(ask(client, "schedule " + operands).code()).as(operands).isEqualTo(ErrorCode.ILLEGAL_STATE);
        }
    }

    /** However they are sent; a full schedule takes messages without a delay, and others when there is room again. */
    @Test
    void oneMessageTooManyIsRefusedWithTheNameOfTheSetting() {
        disk = new SimulatedDisk(2);
        broker = new SimulatedBroker(disk, clock, false, SimulatedBroker.SETTINGS.with(new BrokerSettings.Schedule(1)));
        client = broker.connect();
        orders = client.queue("orders");
        long due = clock.currentTimeMillis() + 60_000;
        byte[] second = SimulatedClient.message(PRODUCER, 2, new byte[1], true, 4, 0, null, due);
        send(1, 60_000);
        assertThat(broker.used("delayed messages")).isEqualTo(1);
        assertThat(broker.receipt(then -> client.send(orders, second, then))).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(client.sendFailures).last().asString().contains("schedule.max", "larchmq schedule cancel");
        assertThat(broker.receipt(then -> client.send(9, orders, second, then))).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(broker.answer(then -> client.prepareHalf("shop", orders, List.of(second), then))
                        .code())
                .isEqualTo(ErrorCode.LIMIT_REACHED);
        byte[] now = SimulatedClient.message(PRODUCER, 3, new byte[1], true, 4, 0);
        assertThat(broker.receipt(then -> client.send(orders, now, then))).isEqualTo(ErrorCode.OK);
        assertThat(cancel(1)).isEqualTo("cancelled");
        assertThat(broker.receipt(then -> client.send(orders, second, then))).isEqualTo(ErrorCode.OK);
    }

    @Test
    void messagesWithTheEarliestPossibleTimeDoNotHoldUpOthers() {
        for (int i = 0; i < 1_000; i++) send(i, 1, Long.MIN_VALUE);
        send(1_000, 10);

        broker.advance(10);

        assertThat(delivered()).containsExactly(1_000L);
    }

    @Test
    void noMessageIsMovedAtTheHighWaterMark() {
        send(1, 1_000);
        broker.shard.log().heedPressure(() -> CommitLog.REFUSING);

        assertThat(ask(client, "schedule move " + id(1) + " 5").code()).isEqualTo(ErrorCode.DISK_FULL);
        assertThat(cancel(1)).isEqualTo("cancelled");
    }

    @Test
    void movingADamagedMessageIsRefusedAndTheBrokerGoesOn() {
        send(1, 1_000);
        long entry = broker.shard.state().schedule().find(PRODUCER, 1).physicalOffset();
        broker.damage(disk, entry);

        assertThat(ask(client, "schedule move " + id(1) + " 5").text()).contains("corrupt");
        assertThat(cancel(1)).isEqualTo("cancelled");
    }
}
