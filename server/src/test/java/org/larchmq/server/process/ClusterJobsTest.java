package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.ClassDataArchive;
import org.larchmq.server.json.Json;
import org.larchmq.server.process.TestBrokers.Broker;

@Tag("slow")
@ExtendWith(ClassDataArchive.class)
class ClusterJobsTest {
    @Test
    void theNumberOfAJobNamesNoJobOfTheNextLeader(@TempDir Path directory) throws Exception {
        try (TestBrokers brokers = new TestBrokers(directory)) {
            Broker first = brokers.add("first");
            Broker second = brokers.add("second");
            brokers.start(first, "--port=0", "--bootstrap");
            brokers.start(second, "--port=0", "--seed=" + first.seed);
            first.process.awaitError("is now a voter (2 of 3)");
            Object before = purge(brokers, first);
            assertThat(TestBrokers.run("cluster", "move", "--seed=" + first.seed))
                    .startsWith("exit code 0\n");
            Object after = purge(brokers, second);

            assertThatThrownBy(() -> admin(second).call("job cancel", Map.of("id", before)))
                    .hasMessageContaining("a change of the leader interrupts a job");
            assertThat(admin(second).call("job show", Map.of("id", after))).containsEntry("id", after);
        }
    }

    /** Returns the number of the job. */
    private static Object purge(TestBrokers brokers, Broker leader) throws Exception {
        try (var context = brokers.factory().createContext()) {
            context.createProducer().send(context.createQueue("orders"), "order");
        }
        Map<String, Object> outcome = admin(leader).call("destination purge", Map.of("queue", "orders"));
        return Json.object(outcome.get("job")).get("id");
    }

    private static AdminClient admin(Broker broker) throws IOException {
        return AdminClient.of(RunningBroker.read(broker.data).orElseThrow());
    }
}
