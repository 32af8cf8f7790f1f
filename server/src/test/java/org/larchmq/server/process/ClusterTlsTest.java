package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.ClassDataArchive;
import org.larchmq.server.process.TestBrokers.Broker;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

/** A cluster of real processes with TLS, as its clients and its operators use it. */
@Tag("slow")
@ExtendWith(ClassDataArchive.class)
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
            first.process.awaitError("is now a voter (2 of 3)");
            assertThat(TestBrokers.run("cluster", "move", "--seed=" + first.seed))
                    .contains("exit code 1", "speak TLS only");

            String follower = second.process.errors().replaceAll("(?s).*Clients connect with TLS to (\\S+).*", "$1");
            try (JMSContext context = TestBrokers.factory("failover:(tls://" + follower + ")?trust=" + tls.trust())
                    .createContext()) {
                context.createProducer().send(context.createQueue("orders"), "before");
                assertThat(TestBrokers.run("cluster", "move", "--data=" + first.data))
                        .contains("exit code 0");
                context.createProducer().send(context.createQueue("orders"), "after");
            }
            assertThat(TestBrokers.run(
                            "cluster",
                            "ready",
                            "--seed=" + second.seed,
                            "--certificate=" + tls.certificate(),
                            "--key=" + tls.key(),
                            "--trust=" + tls.trust()))
                    .contains("is in sync");
            assertThat(TestBrokers.run("cluster", "backup", "--data=" + first.data, backup.toString()))
                    .contains("exit code 0");
            assertThat(TestBrokers.run("send", "other", "x", "--data=" + first.data))
                    .contains("exit code 0");
            renewalFromAnotherCaIsRejected(tls, first, directory);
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

    private static void renewalFromAnotherCaIsRejected(TlsFiles tls, Broker broker, Path directory) throws Exception {
        String data = "--data=" + broker.data;
        TlsFiles other = SelfSigned.write(directory.resolve("other"), List.of("127.0.0.1"), 1);
        Files.writeString(tls.key(), Files.readString(other.key()));
        Files.writeString(tls.certificate(), Files.readString(other.certificate()));
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(TestBrokers.run("check", "certificate", data))
                        .contains("exit code 2", "would disconnect this broker")
                        .doesNotContain("Replace the files"));
        assertThat(TestBrokers.run("stop", data)).contains("exit code 1", "would lose its quorum");

        Path properties = RunningBroker.fileIn(broker.data);
        Files.writeString(properties, Files.readString(properties).replaceAll("admin=.*", "admin="));
        assertThat(TestBrokers.run("stop", data)).contains("exit code 1", "cannot check", "--force");
    }
}
