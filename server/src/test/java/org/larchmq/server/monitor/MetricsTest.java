package org.larchmq.server.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.Inspection;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.session.Views.Backlog;
import org.larchmq.broker.session.Views.Counts;
import org.larchmq.broker.session.Views.DestinationView;
import org.larchmq.broker.session.Views.Failures;
import org.larchmq.broker.session.Views.Figures;
import org.larchmq.broker.session.Views.Peak;
import org.larchmq.broker.session.Views.StoreView;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.broker.sharding.ShardStatus;
import org.larchmq.cluster.status.StatusCodec;
import org.larchmq.protocol.socket.Disconnects;
import org.larchmq.protocol.socket.SocketUsage;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Golden;
import org.larchmq.server.Shop;
import org.larchmq.server.config.AdminSettings;
import org.larchmq.server.json.Json;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

class MetricsTest {
    private static String scrape(AdministeredBroker broker, String pattern, String authorization) {
        return broker.http("GET", "/metrics?destination=" + pattern, authorization, "")
                .body();
    }

    @Test
    void theOutputIsWhatThePageListsAndHasWhatAlertsAndDashboardUse(@TempDir Path data) throws Exception {
        TlsFiles tls = SelfSigned.write(data.resolve("tls"), List.of("localhost"), 30);
        try (var broker = new AdministeredBroker(
                                data.resolve("data"),
                                "mqtt.port=0",
                                "tls.certificate=" + tls.certificate(),
                                "tls.key=" + tls.key())
                        .start();
                Shop shop = new Shop(broker.port())) {
            shop.giveUp("orders", 2, "no stock");
            shop.send("a\"b\\", 3);
            shop.subscribe("prices", "eu");
            broker.items("mqtt session list"); // waits until MQTT has loaded its state
            broker.addUser("prometheus", "viewer");
            String all = broker.get("/metrics").body()
                    + scrape(
                            broker,
                            "*",
                            "Basic "
                                    + Base64.getEncoder()
                                            .encodeToString(("prometheus:" + broker.password).getBytes(UTF_8)));
            Files.writeString(Path.of("target/metrics.txt"), all); // for promtool
            assertThat(all)
                    .contains(
                            "larchmq_messages_unsettled 6.0",
                            "larchmq_messages_dead_lettered_total 2.0",
                            "larchmq_check_status{check=\"dead-letters\"} 1.0",
                            "larchmq_destination_messages_in_total{destination=\"queue://a\\\"b\\\\\"} 3.0")
                    .doesNotContainPattern(" -\\d");
            Golden.assertPart("../docs/reference/metrics.md", table(all));
            String used = Files.readString(Path.of("../deploy/alerts.yaml"))
                    + Json.readObject(Files.readAllBytes(Path.of("../deploy/grafana.json")));
            Pattern.compile("\\b(?!larchmq_bridge_)(larchmq|jvm|process)_\\w+")
                    .matcher(used)
                    .results()
                    .forEach(name -> assertThat(all).containsPattern("\n" + name.group() + "[ {]"));
        }
    }

    @Test
    void manyScrapesWithAPasswordAreOneLoginInTheAudit(@TempDir Path data) throws Exception {
        try (var broker = new AdministeredBroker(data).start()) {
            broker.call("user set", "user", "scraper", "roles", List.of("viewer"));
            broker.setPassword("scraper", broker.password);
            String basic = Base64.getEncoder().encodeToString(("scraper:" + broker.password).getBytes(UTF_8));
            for (int i = 0; i < 3; i++) scrape(broker, "*", "Basic " + basic);
        }
        assertThat(Files.readAllLines(data.resolve("audit.jsonl")))
                .filteredOn(line -> line.contains("\"action\":\"login\""))
                .singleElement()
                .asString()
                .contains("scraper", "127.0.0.1", "/metrics", "\"ok\"");
    }

    private static String table(String metrics) {
        return Pattern.compile("# HELP (\\S+) (.*)\n# TYPE \\S+ (\\w+)\n(.*)")
                .matcher(metrics)
                .results()
                .map(found -> {
                    String labels = Pattern.compile("[{,](?!le=)(\\w+)=")
                            .matcher(found.group(4))
                            .results()
                            .map(label -> label.group(1))
                            .collect(Collectors.joining(", "));
                    return "| `%s` | %s | %s | %s |\n"
                            .formatted(found.group(1), found.group(3), labels, found.group(2));
                })
                .collect(Collectors.joining("", "| metric | type | labels | meaning |\n|---|---|---|---|\n", ""));
    }

    @Test
    void aPatternWithTooManySeriesIsAnError(@TempDir Path data) throws Exception {
        try (var broker = new AdministeredBroker(data, "store.flush=async").start();
                Shop shop = new Shop(broker.port())) {
            int fitting = 15_000 / Metrics.SERIES_PER_DESTINATION;
            for (int i = 1; i < fitting; i++) shop.send("q." + i, 1);
            for (int i = 0; i < Metrics.SERIES_PER_DESTINATION; i++)
                shop.context.createConsumer(shop.context.createTopic("q.prices"));
            assertThat(scrape(broker, "q.*", "Bearer " + broker.owner))
                    .as("non-durable subscriptions have no series")
                    .startsWith("#")
                    .contains("q.prices");
            shop.send("q.last", 1);
            assertThat(scrape(broker, "q.*", "Bearer " + broker.owner)).contains("at most 15000", "narrower pattern");
            assertThat(scrape(broker, "q.7", "Bearer " + broker.owner).lines().filter(line -> !line.startsWith("#")))
                    .hasSize(1 + Metrics.SERIES_PER_DESTINATION);
        }
    }

    @Test
    void aBrokerThatServesNoClientsSaysWhyItHasNoDestinations(@TempDir Path data) throws Exception {
        try (var broker = new AdministeredBroker(data)) {
            String owner = "Bearer " + broker.owner;
            broker.start(() -> assertThat(scrape(broker, "*", owner)).contains("\nlarchmq_destinations_shown 0.0"));
            assertThat(scrape(broker, "*", owner)).contains("\nlarchmq_destinations_shown 1.0");
        }
    }

    @Test
    void theHistoryIsBoundedAndNeverNegative() {
        History history = new History();
        List<Address> watched = List.of();
        for (int i = 0; i < 1_000; i++) {
            Counts counts = new Counts(i % 7, 0, 0, 0, 0, 0, 0);
            history.watch(
                    new Address(false, "q" + i),
                    new DestinationView("", 0, 0, 0, 0, 0, false, false, false, counts, 0, 0, 0, 0, false, false));
            watched = history.addTotal(counts, 0);
        }
        assertThat(watched).hasSize(History.MOST_DESTINATIONS).contains(new Address(false, "q999"));
        assertThat(history.ofBroker()).hasSize(History.MOST_SAMPLES).allMatch(sample -> sample.inPerSecond() >= 0);
    }

    @Test
    void everyCheckCanFailAndThenHasARemedy() {
        Peak much = new Peak("queue://orders", 11);
        Figures figures = new Figures(
                new Backlog(
                        1,
                        0,
                        0,
                        11,
                        11,
                        much,
                        much,
                        0,
                        "",
                        "billing@orders",
                        "devices.7.#",
                        "A consumer hangs",
                        new Failures(1, 2, "A circuit is open", "Message 1", "queue://in", "Message 2"),
                        new Views.Unconsumed("Message 3", "larchmq subscription set", "orders", "Selectors read much")),
                null,
                new StoreView(0, 0, 1, false, true, 95, 100),
                0,
                0,
                null,
                "Settings are missing from the configuration",
                "Committed messages have waited",
                "shipping@orders");
        Reading reading = new Reading(
                Instant.EPOCH,
                Node.Phase.STOPPING,
                100,
                Optional.of(new Inspection.Vitals(
                        10,
                        10,
                        0,
                        0,
                        Map.of(),
                        0,
                        0,
                        Map.of("larch", 10),
                        HeapLimit.NONE,
                        "",
                        SocketUsage.NOT_CHARGED,
                        Disconnects.Count.NONE)),
                Optional.of(figures),
                Optional.of(StatusCodec.decode("cluster=shop\twanted=3\nbroker=a:1\trole=leader\tstate=in step")),
                Optional.of(new Reading.Certificate(Instant.MAX, "", "the key does not fit")),
                Optional.of(new ShardHealth(
                        "main",
                        List.of(new ShardStatus(
                                new ShardInfo("b", 1, List.of()), Optional.empty(), 1, List.of(), false)),
                        Optional.of(new ShardHealth.Pending(List.of("orders"), 1, 1, 60, List.of())))),
                Optional.empty(),
                Optional.empty());
        assertThat(Checks.of(reading, new AdminSettings.Thresholds(10, 10, 10)))
                .allMatch(check ->
                        check.status() != Check.Status.OK && !check.remedy().isEmpty())
                .extracting(Check::name)
                .containsExactlyElementsOf(EnumSet.complementOf(EnumSet.of(
                        Check.Name.LEADER,
                        Check.Name.ARCHIVE,
                        Check.Name.ZONES,
                        Check.Name.SITES,
                        Check.Name.LDAP,
                        Check.Name.LDAP_SERVERS,
                        Check.Name.OIDC,
                        Check.Name.MQTT_LIMITS,
                        Check.Name.MQTT_ORPHANS,
                        Check.Name.BINDINGS))); // tested separately
    }

    @ParameterizedTest
    @CsvSource({
        "'', 2",
        "replica in step, 1",
        "replica away, 2",
        "learner behind, 2",
        "replica connected;replica connected, 0",
        "replica in step;replica in step;replica behind, 1"
    })
    void replicasThatWereNeverAddedAreMissingToo(String others, int missing) throws Exception {
        String status = "cluster=shop\twanted=3\nbroker=a:1\trole=leader\tstate=in step"
                + others.replaceAll("(\\w+) ([^;]+);?", "\nbroker=b:1\trole=$1\tstate=$2");
        Reading reading = new Reading(
                Instant.EPOCH,
                Node.Phase.SERVING,
                100,
                Optional.empty(),
                Optional.empty(),
                Optional.of(StatusCodec.decode(status)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        assertThat(new String(Metrics.ofBroker(reading, List.of()), UTF_8))
                .contains("\nlarchmq_replicas_missing " + missing + ".0");
    }
}
