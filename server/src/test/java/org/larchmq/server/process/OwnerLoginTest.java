package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.ClassDataArchive;

/** {@code send} and {@code receive} with {@code --data}, on brokers that are configured as in a container. */
@Tag("slow")
@ExtendWith(ClassDataArchive.class)
class OwnerLoginTest {
    @Test
    void theOwnerReachesAShardThatAdvertisesAnAddressOfAnotherNetwork(@TempDir Path directory) throws Exception {
        try (AdministeredBroker elsewhere = new AdministeredBroker(directory.resolve("elsewhere")).start();
                TestBrokers brokers = new TestBrokers(directory)) {
            brokers.startOne();
            brokers.start(
                    brokers.add("b"),
                    "--port=0",
                    "--bootstrap",
                    "--set=cluster.shard=b",
                    "--seed=" + brokers.get(0).seed,
                    "--set=cluster.advertiseToClients=127.0.0.1:" + elsewhere.port());
            String data = "--data=" + brokers.get(0).data;
            awaitSuccess("placement", "set", "orders", "--shards=b", data);

            awaitSuccess("send", "orders", "order-1", data);

            assertThat(TestBrokers.run("receive", "orders", "--timeout=60", data))
                    .contains("exit code 0", "order-1");
            assertThat(elsewhere.larchmq("destination", "list").out()).doesNotContain("orders");
        }
    }

    /** The new shard registers in the background. */
    private static void awaitSuccess(String... command) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(TestBrokers.run(command)).startsWith("exit code 0"));
    }
}
