package org.larchmq.broker.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.RecordStore;
import org.larchmq.broker.session.Retainer;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.RetainRequest;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** After any crash, the records equal a state of the reference map that is no older than the last confirmation. */
class RecordStoreSimulationTest {

    @Test
    void recordsSurviveCrashesFullDisksAndRelocation() {
        simulate(4);
    }

    @Test
    @Tag("soak")
    void withManySeeds() {
        simulate(300);
    }

    private static void simulate(int seeds) {
        int refusals = 0;
        for (int seed = 0; seed < seeds; seed++) {
            Run run = new Run(seed);
            try {
                run.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
            refusals += run.refusals;
        }
        assertThat(refusals).isPositive();
    }

    private static final class Run {
        private static final int SEGMENT_BYTES = 64 << 10;

        private final Random random;
        private final SimulatedClock clock = new SimulatedClock();
        private final List<Map<String, String>> history = new ArrayList<>(List.of(Map.of()));
        private SimulatedDisk disk;
        private SimulatedBroker broker;
        private RecordStore store;
        private SimulatedClient producer;
        private int topic;
        private long sequence;
        private int confirmed;
        private int refusals;
        private int sends;

        Run(long seed) {
            random = new Random(seed);
            disk = new SimulatedDisk(seed);
        }

        void run() {
            start();
            change("never changed", "so it must be relocated");
            broker.run();
            for (int life = 0; life < 12; life++) {
                if (random.nextBoolean()) disk.losePowerAtWrite(1 + random.nextInt(300));
                try {
                    for (int i = 0; i < 500 && !broker.shard.isDown(); i++) step();
                } catch (RuntimeException e) {
                    if (!disk.hasLostPower()) throw e;
                }
                if (!disk.hasLostPower()) assertThat(broker.failure).isNull();
                crash();
                start();
            }
            assertThat(sends).isPositive();
            assertThat(broker.shard.log().startOffset()).isGreaterThan(SEGMENT_BYTES);
            for (String key : current().keySet()) change(key, null);
            for (int i = 0; i < 2; i++) change(RecordBatch.SESSION + i, null); // a crash can leave a patch behind
            assertThat(broker.shard.state().recordQueue().unsettledMessages()).isZero();
        }

        private void step() {
            String key = "k/" + random.nextInt(1 + random.nextInt(40));
            int choice = random.nextInt(400);
            if (choice >= 130 && choice < 205) key = RecordBatch.SESSION + random.nextInt(2);
            if (choice < 10) send(key);
            else if (choice >= 130 && choice < 200) change(key, edited(current().get(key)));
            else if (choice < 200) change(key, random.nextLong() + "x".repeat(random.nextInt(1500)));
            else if (choice < 280) change(key, null);
            else if (choice < 370) broker.runOne();
            else if (choice < 393) broker.advance(random.nextInt(600));
            else if (choice < 398) disk.capacity(Long.MAX_VALUE / 200);
            else if (choice < 399) disk.capacity(0);
            else broker.fillTheLog(disk, 10_000);
            if (broker.shard.isDown()) return;
            byte[] value = store.get(key);
            assertThat(value == null ? null : new String(value, UTF_8))
                    .isEqualTo(current().get(key));
        }

        /** Small edits, and returns to a first value that is just too short for a patch. */
        private String edited(String value) {
            if (value == null || random.nextInt(10) == 0) return "filter ".repeat(292);
            int at = random.nextBoolean() ? value.length() : random.nextInt(value.length());
            return new StringBuilder(value)
                    .replace(at, at + random.nextInt(30), "" + random.nextLong())
                    .toString();
        }

        private void change(String key, String value) {
            Map<String, String> next = new TreeMap<>(current());
            next.compute(key, (same, old) -> value);
            try {
                if (value == null) store.delete(key);
                else store.put(key, value.getBytes(UTF_8));
            } catch (ProtocolException e) {
                if (e.code() == ErrorCode.DISK_FULL) {
                    refusals++;
                    return;
                }
                assertThat(disk.hasLostPower()).as("%s", broker.failure).isTrue();
            }
            int number = history.size();
            history.add(next);
            store.whenDurable(() -> assertThat(++confirmed).isEqualTo(number));
        }

        /** A producer writes the record, alone or in a transaction, or stages one that it never commits. */
        private void send(String key) {
            if (!broker.shard.log().acceptsMessages() || producer.isGone()) return;
            broker.run();
            String value = "sent " + ++sequence;
            store.retainWith((name, message) -> new Retainer.Value(key, value.getBytes(UTF_8), () -> {}));
            byte[] message = SimulatedClient.with(
                    RetainRequest.PROPERTY, true, SimulatedClient.message(7, sequence, new byte[1], true, 4, 0));
            int mode = random.nextInt(3);
            if (mode == 0) {
                producer.send(sequence, topic, message, code -> {});
                return;
            }
            Map<String, String> next = new TreeMap<>(current());
            next.put(key, value);
            int number = history.size();
            history.add(next);
            Consumer<ErrorCode> answered = code -> {
                if (code == ErrorCode.OK) confirmed = Math.max(confirmed, number);
            };
            if (mode == 1) producer.send(topic, message, answered);
            else producer.commit(sequence, List.of(topic), List.of(message), reply -> answered.accept(reply.code()));
            broker.run();
            if (confirmed == number) sends++;
            else if (!broker.shard.isDown() && !Arrays.equals(store.get(key), value.getBytes(UTF_8)))
                history.remove(number);
            else store.whenDurable(() -> confirmed = number);
        }

        private void crash() {
            disk = disk.hasLostPower() || random.nextBoolean() ? disk.afterPowerLoss() : disk.afterProcessDeath();
            disk.capacity(Long.MAX_VALUE / 200);
            if (random.nextInt(3) > 0) return;
            // as after a restore, which has only the log
            for (String path : disk.paths()) if (path.startsWith(DataDirectory.CATALOG)) disk.delete(path);
        }

        private void start() {
            var log = new SimulatedBroker.SmallLog(SEGMENT_BYTES, random);
            broker = new SimulatedBroker(disk, clock, random.nextBoolean(), false, SimulatedBroker.SETTINGS, log);
            store = broker.shard.door().mqttRecords();
            Map<String, String> loaded = new TreeMap<>();
            store.watch("", (key, value) -> loaded.put(key, new String(value, UTF_8)));
            store.load(() -> {});
            broker.run();
            assertThat(history.lastIndexOf(loaded)).isGreaterThanOrEqualTo(confirmed);
            history.clear();
            history.add(new TreeMap<>(loaded));
            producer = broker.connect();
            producer.open(DestinationKind.TOPIC, "state", reply -> topic = (int) reply.value());
            broker.run();
            confirmed = 0;
        }

        private Map<String, String> current() {
            return history.get(history.size() - 1);
        }
    }
}
