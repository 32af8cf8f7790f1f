package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.process.TestBrokers.Broker;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

/** A cluster of real processes with TLS, as its clients and its operators use it. */
class ClusterTlsTest {
    @Test
    void clientsFollowTheLeaderAndABackupHasTheirMessages(@TempDir Path directory) throws Exception {
        TlsFiles tls = SelfSigned.write(directory.resolve("tls"), List.of("127.0.0.1"), 1);
        Path config = Files.writeString(
                directory.resolve("tls.yaml"),
                "tls:%n  certificate: %s%n  key: %s%n  trust: %s%n"
                        .formatted(tls.certificate(), tls.key(), tls.trust()));
        Path backup = directory.resolve("backup");
        try (TestBrokers brokers = new TestBrokers(directory)) {
            Broker first = brokers.add("first");
            Broker second = brokers.add("second");
            brokers.start(first, "--port=0", "--config=" + config, "--bootstrap");
            brokers.start(second, "--port=0", "--config=" + config, "--seed=" + first.seed);
            first.process.awaitError("2 of 3 replicas confirm from now on");
            assertThat(brokers.run("cluster", "move", "--seed=" + first.seed))
                    .contains("exit code 1", "speak TLS only");

            String follower = second.process.errors().replaceAll("(?s).*Clients connect with TLS to (\\S+).*", "$1");
            try (JMSContext context = TestBrokers.factory("failover:(tls://" + follower + ")?trust=" + tls.trust())
                    .createContext()) {
                context.createProducer().send(context.createQueue("orders"), "before");
                assertThat(brokers.run("cluster", "move", "--data=" + first.data))
                        .contains("exit code 0");
                context.createProducer().send(context.createQueue("orders"), "after");
            }
            assertThat(brokers.run(
                            "cluster",
                            "ready",
                            "--seed=" + second.seed,
                            "--certificate=" + tls.certificate(),
                            "--key=" + tls.key(),
                            "--trust=" + tls.trust()))
                    .contains("is in step");
            assertThat(brokers.run("cluster", "backup", "--data=" + first.data, backup.toString()))
                    .contains("exit code 0");
        }
        try (TestBrokers restored = new TestBrokers(directory)) {
            restored.start(restored.add("backup"), "--port=0", "--bootstrap");
            try (JMSContext context = restored.factory().createContext()) {
                JMSConsumer orders = context.createConsumer(context.createQueue("orders"));
                assertThat(orders.receiveBody(String.class, 30_000)).isEqualTo("before");
                assertThat(orders.receiveBody(String.class, 30_000)).isEqualTo("after");
            }
        }
    }
}
