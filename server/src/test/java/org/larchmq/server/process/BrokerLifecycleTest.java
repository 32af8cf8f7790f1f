package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.server.LarchProcess;
import org.larchmq.server.Shop;

/** The crash smoke test: a standalone broker process is killed, restarted and stopped. */
class BrokerLifecycleTest {
    private static final int ORDERS = 10;

    @Test
    void confirmedMessagesSurviveAKillAndSigtermStopsGracefully(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (LarchProcess broker = LarchProcess.main(directory, "start", "--port=0", "--data=" + data)) {
            try (Shop shop = new Shop(broker.awaitReady())) {
                shop.send("orders", ORDERS);
            }
            broker.kill();
        }
        assertThat(RunningBroker.read(data).orElseThrow().process()).isEmpty();
        Ran verify = AdministeredBroker.run("verify", "--data=" + data);
        assertThat(verify.exitCode()).as(verify.err()).isZero();
        assertThat(verify.out().lines()).first().asString().endsWith("no corruption");

        try (LarchProcess broker = LarchProcess.main(directory, "start", "--port=0", "--data=" + data)) {
            int port = broker.awaitReady();
            assertThat(RunningBroker.read(data).orElseThrow().port()).isEqualTo(port);
            assertStatus(data, port);
            assertOrdersArrive(port);

            broker.terminate();
            assertThat(broker.nextLine()).isEqualTo("LarchMQ stopped");
            assertThat(broker.awaitExit()).isZero();
            assertThat(broker.errors())
                    .doesNotContain("\tat ")
                    .contains("Java " + System.getProperty("java.version"), "heap up to", "direct memory up to")
                    .contains("Data directory " + data, "store.flush=sync", "0 users in", "security.anonymous=true")
                    .contains("limits.maxMessage=100MiB", "network.port=0", "is listening on 127.0.0.1:" + port);
            assertThat(RunningBroker.read(data)).isEmpty();
        }
    }

    private static void assertStatus(Path data, int port) {
        Ran status = AdministeredBroker.run("status", "--data=" + data);
        assertThat(status.exitCode()).as(status.err()).isZero();
        assertThat(status.out()).startsWith("process: ");
        assertThat(status.out().lines()).element(1).isEqualTo("listening: tcp://127.0.0.1:" + port);
    }

    private static void assertOrdersArrive(int port) throws Exception {
        try (Shop shop = new Shop(port)) {
            JMSConsumer consumer = shop.context.createConsumer(shop.context.createQueue("orders"));
            for (int n = 0; n < ORDERS; n++) {
                assertThat(consumer.receive(60_000).getIntProperty("n")).isEqualTo(n);
            }
        }
    }
}
