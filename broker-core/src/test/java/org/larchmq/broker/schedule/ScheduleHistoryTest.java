package org.larchmq.broker.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/**
 * Any history of delayed messages that are moved, cancelled and come due while the broker is stopped and killed: each is
 * visible from its time on and not before, is listed until then, and has one outcome.
 */
@Tag("slow")
class ScheduleHistoryTest {
    private static final int STEPS = 150;
    private static final int PRODUCER = 0x1f;
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int[] DELAYS_MILLIS = {1, 1_000, 1_000, 60_000, 10_000_000};

    private enum State {
        WAITING,
        CANCELLED,
        DUE,
        UNKNOWN
    }

    private static final class Message {
        final long number;
        final int queue;
        final boolean isPersistent;
        long due;
        State state = State.WAITING;
        boolean isVisible;

        Message(long number, int queue, boolean isPersistent, long due) {
            this.number = number;
            this.queue = queue;
            this.isPersistent = isPersistent;
            this.due = due;
        }

        @Override
        public String toString() {
            return "message " + number + " due at " + due;
        }
    }

    private final SimulatedClock clock = new SimulatedClock();
    private final TreeMap<Long, Message> messages = new TreeMap<>();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker;
    private SimulatedClient client;
    private Random random;
    private String story;
    private long lastNumber;
    private int lastId;

    static IntStream seeds() {
        int first = Integer.getInteger("larchmq.firstSeed", 1);
        return IntStream.range(
                first, first + Integer.getInteger("larchmq.seeds", Boolean.getBoolean("soak") ? 300 : 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachMessageHasItsTimeAndOneOutcome_7_9(int seed) {
        random = new Random(seed);
        start();
        for (int step = 0; step < STEPS; step++) {
            story = "seed " + seed + ", step " + step + ": ";
            step();
            broker.run();
            timeHasCome();
            assertShown();
            if (random.nextInt(5) == 0) assertListed();
        }
        for (Message message : messages.values()) {
            if (message.state != State.WAITING)
                assertThat(cancel(message)).as(story + message).isEqualTo(message.state);
        }
    }

    private void start() {
        broker = new SimulatedBroker(
                disk,
                clock,
                false,
                false,
                SimulatedBroker.SETTINGS,
                new SimulatedBroker.SmallLog(SEGMENT_BYTES, random));
        client = broker.connectAs(Authenticator.OPERATOR);
        for (int queue = 0; queue < 2; queue++) client.queue("q" + queue);
        broker.run();
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 40) send(1);
        else if (dice < 43) send(1 + random.nextInt(400));
        else if (dice < 60) pass(random.nextInt(DELAYS_MILLIS[random.nextInt(4)]));
        else if (dice < 72) cancelOne();
        else if (dice < 84) moveOne();
        else if (dice < 92) receive(random.nextInt(2));
        else if (dice < 95) deleteQueue(random.nextInt(2));
        else restart(random.nextInt(3));
    }

    private Message any() {
        if (messages.isEmpty()) return null;
        Long number = messages.floorKey(1 + (long) random.nextInt((int) lastNumber));
        return number == null ? messages.firstEntry().getValue() : messages.get(number);
    }

    // ---- what is checked

    private void timeHasCome() {
        for (Message message : messages.values()) {
            if (message.state != State.WAITING || message.due > clock.currentTimeMillis()) continue;
            message.state = State.DUE;
            message.isVisible = true;
        }
    }

    private void assertShown() {
        for (int queue = 0; queue < 2; queue++) {
            int at = queue;
            int id = ++lastId;
            client.deliveries.clear();
            client.consume(id, DestinationKind.QUEUE, "q" + queue, "", 0, SimulatedClient.BROWSER, reply -> {});
            Reply reply;
            do reply = broker.answer(then -> client.browse(id, 1_000, then));
            while (reply.answer() != Answer.Fact.END_OF_QUEUE);
            client.closeConsumer(id, 0, closed -> {});
            assertThat(client.deliveries)
                    .extracting(Delivery::messageSequence)
                    .as(story + " q" + queue)
                    .containsExactlyInAnyOrderElementsOf(messages.values().stream()
                            .filter(message -> message.isVisible && message.queue == at)
                            .map(message -> message.number)
                            .toList());
        }
    }

    private void assertListed() {
        assertThat(broker.scheduled(new ScheduleRequest.Filter("", "", Long.MIN_VALUE, Long.MAX_VALUE)))
                .extracting(view -> "id=" + view.id() + "\tdue=" + view.due().toEpochMilli())
                .as(story + " listed")
                .isEqualTo(messages.values().stream()
                        .filter(message -> message.state == State.WAITING)
                        .sorted(Comparator.comparingLong((Message message) -> message.due)
                                .thenComparingLong(message -> message.number))
                        .map(message -> "id=" + idOf(message) + "\tdue=" + message.due)
                        .toList());
    }

    // ---- steps

    private static String idOf(Message message) {
        return MessageLayout.messageId(PRODUCER, message.number);
    }

    private Reply ask(String command) {
        Reply reply = broker.answer(then -> client.admin("schedule " + command, then));
        assertThat(reply.code()).as(story + reply.text()).isEqualTo(ErrorCode.OK);
        return reply;
    }

    private long someTime() {
        return clock.currentTimeMillis() + random.nextInt(DELAYS_MILLIS[random.nextInt(DELAYS_MILLIS.length)]);
    }

    private void send(int count) {
        story += "send " + count;
        for (; count > 0; count--) {
            Message message = new Message(++lastNumber, random.nextInt(2), random.nextInt(5) > 0, someTime());
            messages.put(message.number, message);
            byte[] body = new byte[random.nextInt(60)];
            byte[] bytes = SimulatedClient.message(
                    PRODUCER, message.number, body, message.isPersistent, 4, 0, null, message.due);
            client.send(
                    client.queue("q" + message.queue),
                    bytes,
                    code -> assertThat(code).isEqualTo(ErrorCode.OK));
        }
    }

    private void pass(int millis) {
        story += millis + " ms pass";
        broker.advance(millis);
    }

    private State cancel(Message message) {
        String line = ask("cancel " + idOf(message)).name();
        return State.valueOf(line.substring(line.lastIndexOf('=') + 1).strip().toUpperCase(Locale.ROOT));
    }

    private void cancelOne() {
        Message message = any();
        if (message == null) return;
        story += "cancel " + message;
        if (message.state == State.WAITING) message.state = State.CANCELLED;
        assertThat(cancel(message)).as(story).isEqualTo(message.state);
    }

    private void moveOne() {
        Message message = any();
        if (message == null) return;
        long due = someTime() - random.nextInt(100);
        story += "move " + message + " to " + due;
        String outcome = ask("move " + idOf(message) + " " + due).name();
        boolean isMoved = message.state == State.WAITING;
        assertThat(outcome)
                .as(story)
                .contains(
                        isMoved
                                ? "outcome=moved"
                                : "outcome=" + message.state.name().toLowerCase(Locale.ROOT));
        if (isMoved) message.due = due;
    }

    private void receive(int queue) {
        story += "receive all of q" + queue;
        int id = ++lastId;
        client.consume(id, DestinationKind.QUEUE, "q" + queue, "", 10_000, reply -> {});
        broker.run();
        client.acknowledge(true, reply -> {}, new long[] {id, 1, 10_000});
        client.closeConsumer(id, 10_000, reply -> {});
        for (Message message : messages.values()) if (message.queue == queue) message.isVisible = false;
    }

    /** Its messages are gone, and another queue of its name knows nothing of them. */
    private void deleteQueue(int queue) {
        story += "delete q" + queue;
        Reply deleted = broker.answer(then -> client.admin("destination delete queue q" + queue, then));
        assertThat(deleted.code()).as(story + deleted.text()).isEqualTo(ErrorCode.OK);
        client.queue("q" + queue);
        messages.values().forEach(message -> {
            if (message.queue == queue) lose(message);
        });
    }

    private static void lose(Message message) {
        message.isVisible = false;
        if (message.state == State.WAITING) message.state = State.UNKNOWN;
    }

    private void restart(int how) {
        story += "restart " + how;
        if (how == 0) {
            client.disconnect();
            assertThat(broker.stop()).isTrue();
        } else {
            messages.values().forEach(message -> {
                if (!message.isPersistent) lose(message);
            });
        }
        disk = how == 1 ? disk.afterPowerLoss() : disk.afterProcessDeath();
        start();
    }
}
