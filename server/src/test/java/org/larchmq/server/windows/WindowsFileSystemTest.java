package org.larchmq.server.windows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Broker;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.security.InitialUser;
import org.larchmq.server.security.LocalSecret;
import org.larchmq.server.security.Security;
import org.larchmq.store.io.NioDisk;

/** A whole broker on a file system with the restrictions of Windows. */
class WindowsFileSystemTest {
    private static final int WAIT_MILLIS = 60_000;

    private final WindowsLikeFileSystem windows = new WindowsLikeFileSystem();

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "clustered: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aBrokerRecyclesSegmentsRestartsAndRebuildsItsCatalog(boolean clustered) throws Exception {
        Path data = windows.wrap(directory.resolve("data"));
        NioDisk disk = new NioDisk(data);
        run(data, clustered, context -> {
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, "first").send(orders, "second");
            context.createProducer().setDeliveryDelay(3_600_000).send(orders, "delayed");
            for (int round = 0; round < 2; round++) {
                String oldest = disk.list("commitlog").get(0);
                await().pollInSameThread()
                        .atMost(Duration.ofMillis(WAIT_MILLIS))
                        .until(() -> {
                            passTraffic(context);
                            return !disk.exists("commitlog/" + oldest);
                        });
            }
        });
        run(data, clustered, context -> assertThat(nextOrder(context)).isEqualTo("first"));
        assertThat(disk.list("catalog")).isNotEmpty();
        disk.list("catalog").forEach(name -> disk.delete("catalog/" + name));
        run(data, clustered, context -> assertThat(nextOrder(context)).isEqualTo("second"));

        assertThat(windows.provider().sharingViolations).isEmpty();
        assertThat(windows.provider().openFiles()).isEmpty();
    }

    @Test
    void theFileSystemEnforcesItsRestrictions() throws IOException {
        Path file = Files.createFile(windows.wrap(directory.resolve("file")));
        assertThatThrownBy(() -> FileChannel.open(file.getParent())).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> Files.getPosixFilePermissions(file)).isInstanceOf(UnsupportedOperationException.class);
        try (FileChannel open = FileChannel.open(file)) {
            Path other = Files.createFile(file.resolveSibling("other"));
            assertThatThrownBy(() -> Files.move(other, file, StandardCopyOption.REPLACE_EXISTING))
                    .isInstanceOf(AccessDeniedException.class);
            Files.delete(file);
            assertThatThrownBy(() -> Files.createFile(file)).isInstanceOf(AccessDeniedException.class);
        }
    }

    private static void passTraffic(JMSContext context) {
        Queue traffic = context.createQueue("traffic");
        try (JMSConsumer consumer = context.createConsumer(traffic)) {
            context.createProducer().send(traffic, new byte[1_000_000]);
            assertThat(consumer.receiveBody(byte[].class, WAIT_MILLIS)).hasSize(1_000_000);
        }
    }

    private static String nextOrder(JMSContext context) {
        return context.createConsumer(context.createQueue("orders")).receiveBody(String.class, WAIT_MILLIS);
    }

    private static void run(Path data, boolean clustered, Consumer<JMSContext> work) throws Exception {
        List<String> given =
                new ArrayList<>(List.of("network.port=0", "store.segmentSize=2MiB", "store.checkpointInterval=100ms"));
        if (clustered) given.addAll(List.of("cluster.name=shop", "cluster.replicas=1"));
        Configuration configuration = Configuration.load(
                Optional.empty(),
                Map.of(),
                given.stream().map(Configuration.Given::parse).toList());
        InitialUser.create(
                configuration.usersFile(data),
                Map.of("LARCHMQ_INITIAL_USER", "shop", "LARCHMQ_INITIAL_PASSWORD", "test"));
        try (Security security = new Security(configuration.security(data), LocalSecret.random(), clustered)) {
            BrokerSettings settings = configuration.brokerSettings(data, security);
            try (Broker broker = clustered
                            ? Broker.startMember(
                                    settings, configuration.cluster(true).orElseThrow(), port -> {})
                            : Broker.start(settings);
                    JMSContext context = new LarchConnectionFactory("failover:(tcp://127.0.0.1:" + broker.port() + ")")
                            .createContext("shop", "test")) {
                work.accept(context);
            }
        }
    }
}
