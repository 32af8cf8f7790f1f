package org.larchmq.tck;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.protocol.amqp.AmqpProtocol;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.routing.SlotTable;

/** Runs the conformance suite with its destinations spread by name over three shards. Clients know only a broker of b. */
class ShardedConformanceTest {
    private static final String SUITE = "org.larchmq.tck.conformance";
    private static final String URI_PROPERTY = "conformance.uri";
    private static final String AMQP_PORT_PROPERTY = "conformance.amqpPort";

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void transactionsAndSubscriptionsConform() {
        run(Stream.of("chapter6.TransactionTest", "chapter8.SubscriptionTest")
                .map(name -> DiscoverySelectors.selectClass(SUITE + "." + name))
                .toList());
    }

    @Test
    @Tag("soak")
    @Timeout(900)
    void theWholeSuitePasses() {
        // other clients run only the specification's chapters
        Stream<String> packages = System.getProperty("conformance.client") == null
                ? Stream.of(SUITE)
                : IntStream.rangeClosed(3, 10).mapToObj(chapter -> SUITE + ".chapter" + chapter);
        run(packages.map(DiscoverySelectors::selectPackage).toList());
    }

    private void run(List<? extends DiscoverySelector> tests) {
        Authenticator users = (user, password) ->
                CompletableFuture.completedFuture(user.isEmpty() || (user.equals("ann") && password.equals("secret")));
        var results = new SummaryGeneratingListener();
        try (var cluster = new ShardedCluster(
                directory,
                settings -> settings.with(DestinationSettings.REDELIVERY_DELAYS, "0")
                        .with(users),
                () -> List.of(new ProtocolPort(new AmqpProtocol(), "amqp.port", 0, false)))) {
            new Placements(cluster.addShards("b", "c")).set(">", SlotTable.By.NAME, "main", "b", "c");
            System.setProperty(URI_PROPERTY, "tcp://127.0.0.1:" + cluster.port("b"));
            System.setProperty(
                    AMQP_PORT_PROPERTY, Integer.toString(cluster.leader("b").protocolPort("amqp.port")));
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(tests)
                                    .build(),
                            results);
        } finally {
            System.clearProperty(URI_PROPERTY);
            System.clearProperty(AMQP_PORT_PROPERTY);
        }
        var report = new StringWriter();
        results.getSummary().printFailuresTo(new PrintWriter(report), 12);
        System.out.println(results.getSummary().getTestsSucceededCount() + " conformance tests passed on three shards");
        assertThat(results.getSummary().getTotalFailureCount()).as("%s", report).isZero();
        assertThat(results.getSummary().getTestsSucceededCount()).isPositive();
    }
}
