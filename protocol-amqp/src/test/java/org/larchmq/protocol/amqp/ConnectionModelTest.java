package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.broker.ShardedCluster;

/** Several sessions, links and transactions on one connection, against {@link ConnectionModel}. */
class ConnectionModelTest extends AmqpBroker {
    @Test
    @Timeout(1800) // for the seeds of the soak; each read has a timeout of its own
    @Tag("slow")
    void everyMessageEndsWhereTheModelSays() throws Exception {
        JMSContext jms = larch("");
        Set<String> events = new TreeSet<>();
        for (int seed = 0; seed < (Boolean.getBoolean("soak") ? 300 : 6); seed++) {
            try (RawClient client = new RawClient(port())) {
                var model = new ConnectionModel(client, List.of(name + ".a" + seed, name + ".b" + seed), seed);
                for (int step = 0; step < 1000; step++) model.step();
                model.finish().forEach((queue, expected) -> assertHolds(jms, queue, expected));
                events.addAll(model.events().keySet());
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(events).contains("commit", "failed commit", "rollback", "delivery", "drain", "detach", "end");
    }

    /** The model has no groups, because their messages can be taken back from a receiver. */
    @Test
    @Tag("slow")
    @Timeout(1800)
    void groupsAreCommittedOnceAndInOrderWhateverIsRolledBack() throws Exception {
        JMSContext jms = larch("");
        for (int seed = 0; seed < (Boolean.getBoolean("soak") ? 200 : 12); seed++) {
            try (RawClient client = new RawClient(port()).open()) {
                collectGroups(jms, client, name + ".g" + seed, new Random(seed * 7919L));
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static void collectGroups(JMSContext jms, RawClient client, String queue, Random random)
            throws IOException {
        ShardedCluster.get(administrator()
                .submit(admin -> admin.changes().set("queue://" + queue, "redelivery.maxDeliveries", "1000")));
        int groups = 1 + random.nextInt(4);
        int size = 1 + random.nextInt(6);
        int total = 8 * size;
        for (int number = 0; number < total; number++)
            jms.createProducer()
                    .setProperty("JMSXGroupID", "g" + number % groups)
                    .send(jms.createQueue(queue), Integer.toString(number));
        var receiver = new BatchReceiver(client, queue, 1 + random.nextInt(12), random.nextBoolean());
        for (int failures = 0; receiver.committed.size() < total; ) {
            if (failures == 0 && random.nextInt(3) == 0) receiver.collect(1 + random.nextInt(size), false);
            failures = receiver.collect(size, true) ? 0 : failures + 1;
            assertThat(failures).as("commits that fail in a row").isLessThanOrEqualTo(groups + 1);
        }
        assertThat(receiver.committed).doesNotHaveDuplicates();
        receiver.committed.stream()
                .collect(Collectors.groupingBy(number -> number % groups))
                .values()
                .forEach(group -> assertThat(group).isSorted());
    }

    private static void assertHolds(JMSContext jms, String queue, Set<String> expected) {
        List<String> left = new ArrayList<>();
        try (JMSConsumer consumer = jms.createConsumer(jms.createQueue(queue))) {
            while (left.size() < expected.size()) left.add(requireNonNull(consumer.receiveBody(String.class, SOON)));
            assertThat(consumer.receiveNoWait()).isNull();
        }
        assertThat(left).containsExactlyInAnyOrderElementsOf(expected);
    }
}
