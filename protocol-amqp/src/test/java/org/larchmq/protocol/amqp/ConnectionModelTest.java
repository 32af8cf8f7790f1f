package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Several sessions, links and transactions on one connection, against {@link ConnectionModel}. */
class ConnectionModelTest extends AmqpBroker {
    @Test
    @Timeout(1800) // for the seeds of the soak; each read has a timeout of its own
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

    private static void assertHolds(JMSContext jms, String queue, Set<String> expected) {
        List<String> left = new ArrayList<>();
        try (JMSConsumer consumer = jms.createConsumer(jms.createQueue(queue))) {
            while (left.size() < expected.size()) left.add(requireNonNull(consumer.receiveBody(String.class, SOON)));
            assertThat(consumer.receiveNoWait()).isNull();
        }
        assertThat(left).containsExactlyInAnyOrderElementsOf(expected);
    }
}
