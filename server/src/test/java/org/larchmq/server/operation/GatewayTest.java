package org.larchmq.server.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import javax.management.JMX;
import javax.management.ObjectName;
import javax.management.timer.Timer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.RuleStore;
import org.larchmq.broker.access.User;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Shop;
import org.larchmq.server.jmx.BrokerMXBean;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.process.Administration;
import org.slf4j.LoggerFactory;

/** What holds for all operations. */
class GatewayTest {
    private AdministeredBroker broker;
    private Shop shop;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data).start();
        shop = new Shop(broker.port());
        shop.send("orders", 3);
    }

    @AfterEach
    void stop() {
        shop.close();
        broker.close();
    }

    @Test
    void aPermissionServesForItsDestinationAndADryRunShowsNoContentsWithoutBrowse() throws IOException {
        broker.call("permission grant", "role", "everybody", "permissions", "manage,consume", "pattern", "orders");
        AdminClient ann = broker.addUser("ann");
        assertThat(ann.call("destination purge", Map.of("queue", "orders", "dryRun", true)))
                .containsEntry("count", 3L)
                .containsEntry("sample", List.of());
        assertThatThrownBy(() -> ann.call("message move", Map.of("queue", "orders", "target", "loot")))
                .hasMessage(
                        "user 'ann' may not call 'message move'. Remedy: ask an administrator for the role 'operator', or for the permission 'send' on queue://loot");
        broker.call("message delete", "queue", "orders", "selector", "n = 0");
        assertThatThrownBy(() -> ann.call("job show", Map.of("id", 1))).hasMessageContaining("may not");
        ann.call("destination purge", Map.of("queue", "orders"));
        assertThat(ann.call("job show", Map.of("id", 2, "wait", 10))).containsEntry("state", "done");
    }

    @Test
    @Tag("slow")
    void aPermissionToPauseCannotUseUpTheRoomForSettings() throws IOException {
        for (int first = 0; first < 9_000; first += 500) setOrdering(IntStream.range(first, first + 500));
        broker.call("permission grant", "role", "everybody", "permissions", "manage", "pattern", "orders");
        AdminClient ann = broker.addUser("ann");
        Map<String, String> orders = Map.of("destination", "orders");
        assertThatThrownBy(() -> ann.call("destination pause", orders)).hasMessageContaining("reserved for operators");
        broker.addUser("otto", "operator").call("destination pause", orders);
        broker.call("destination set", "destination", "orders", "setting", "ordering", "value", "none");
        ann.call("destination resume", orders); // needs no room
    }

    @Test
    @Tag("slow")
    void permissionsOnQueuesCannotTakeAllPlacesForJobs() throws IOException {
        shop.send("orders", 300);
        broker.call("destination create", "destination", "copies");
        broker.call("permission grant", "role", "everybody", "permissions", "browse,send", "pattern", "#");
        Map<String, Object> slowCopy = Map.of("queue", "orders", "target", "copies", "rate", 1);
        AdminClient ann = broker.addUser("ann");
        AdminClient bob = broker.addUser("bob");
        for (AdminClient user : List.of(ann, ann, ann, bob, bob, bob)) user.call("message copy", slowCopy);
        assertThatThrownBy(() -> bob.call("message copy", slowCopy)).hasMessageContaining("reserved for operators");
        assertThat(broker.addUser("otto", "operator").call("message copy", slowCopy))
                .containsKey("job");
    }

    private void setOrdering(IntStream queues) {
        broker.administration
                .node()
                .ask(shard -> CompletableFuture.allOf(
                        queues.mapToObj(n -> shard.changes().set("queue://q" + n, "ordering", "none"))
                                .toArray(CompletableFuture<?>[]::new)));
    }

    @Test
    void noPermissionOpensTheTemporaryQueueOfAnotherConnection() throws Exception {
        broker.call("permission grant", "role", "everybody", "permissions", "all", "pattern", "#");
        String replies = shop.context.createTemporaryQueue().getQueueName();
        AdminClient ann = broker.addUser("ann", "viewer");
        assertThatThrownBy(() -> ann.call("message move", Map.of("queue", replies, "target", "orders")))
                .hasMessageContaining("may not");
    }

    @Test
    void aTokenFollowsChangesOfItsUser() throws IOException {
        AdminClient ann = broker.addUser("ann", "operator");
        ann.call("message browse", Map.of("queue", "orders"));
        broker.call("user set", "user", "ann", "roles", List.of("viewer"));
        assertThatThrownBy(() -> ann.call("message browse", Map.of("queue", "orders")))
                .hasMessageContaining("may not");
        broker.call("user set", "user", "ann", "password", broker.password + "2");
        assertThatThrownBy(() -> ann.call("whoami", Map.of())).hasMessageContaining("expired");
    }

    @Test
    @Tag("slow")
    void theAuditHasChangesLooksAndRefusalsButNoContentsOrSecrets() throws IOException {
        broker.call("user set", "user", "ann", "password", broker.password, "roles", List.of("operator"));
        AdminClient ann = broker.client("").logIn("ann", broker.password);
        ann.call("message send", Map.of("destination", "orders", "text", "confidential"));
        ann.call("message browse", Map.of("queue", "orders"));
        assertThatThrownBy(() -> ann.call("message browse", Map.of("queue", "orders", "selector", "a confidential")))
                .isInstanceOf(AdminException.class);
        assertThatThrownBy(() -> ann.call("audit", Map.of())).isInstanceOf(AdminException.class);
        ann.call("destination purge", Map.of("queue", "orders"));
        ann.call("job show", Map.of("id", 1, "wait", 10));
        List<Map<String, Object>> events = broker.items("audit");
        assertThat(events)
                .filteredOn("user", "ann")
                .map(event -> event.get("action") + " " + event.get("result") + " " + event.get("count"))
                .contains(
                        "login ok 0",
                        "message.send ok 1",
                        "message.browse ok 4",
                        "message.browse failed 0",
                        "audit refused 0",
                        "destination.purge ok 4");
        assertThat(events.toString()).doesNotContain("confidential", broker.password, ann.token());
    }

    @Test
    void noDryRunChangesAnything() throws Exception {
        broker.call("destination set", "destination", "orders", "setting", "retention.time", "value", "1h");
        shop.giveUp("failing", 1, "no stock");
        shop.sendDelayed("orders", 1);
        shop.subscribe("prices", "eu");
        String branch = shop.prepare("payments", 1);
        broker.call("user set", "user", "ann");
        broker.call("role add", "role", "shop");
        Map<String, Object> values = Map.of(
                "accessKey",
                broker.call("accesskey create", "user", "ann").get("accessKey"),
                "destination",
                "orders",
                "queue",
                "DLQ",
                "target",
                "orders",
                "name",
                "eu",
                "user",
                "ann",
                "role",
                "shop",
                "to",
                "beginning");
        String before = everything();
        for (Operation each : Operations.all()) {
            if (each.effect() != Operation.Effect.DESTROYS) continue;
            if (each.scope() == Scope.MAIN) continue; // these need several shards; see ShardedOperationsTest
            Map<String, Object> arguments = Json.of("dryRun", true);
            if (each.name().equals("message deadletter")) arguments.put("selector", "TRUE");
            for (Parameter<?> parameter : each.parameters()) {
                if (values.containsKey(parameter.name())) arguments.put(parameter.name(), values.get(parameter.name()));
                else if (parameter.isRequired()) arguments.put("id", each.name().startsWith("connection") ? 1 : branch);
            }
            assertThat(broker.client(broker.owner).call(each.name(), arguments).get("summary"))
                    .asString()
                    .startsWith("Would ");
        }
        assertThat(everything()).isEqualTo(before);
    }

    private String everything() throws IOException {
        StringBuilder all = new StringBuilder();
        for (String what : List.of(
                "destination", "subscription", "connection", "transactions", "job", "user", "role", "accesskey"))
            all.append(broker.items(what + " list"));
        return all.toString().replaceAll("Seconds=\\d+", "");
    }

    @Test
    void aReloadAppliesWhatItCanAndNamesTheRest() throws IOException {
        Path file = broker.data.resolve("larchmq.yaml");
        Files.writeString(file, "checks:\n  lag: 2\nstore:\n  flush: never\n");
        assertThatThrownBy(() -> broker.call("reload"))
                .hasMessageContainingAll("larchmq.yaml:4", "nothing was changed");
        assertThat(broker.larchmq("check", "lag").exitCode()).isZero();
        Files.writeString(file, "checks:\n  lag: 2\nstore:\n  flush: async\n");
        assertThat(broker.call("reload"))
                .containsEntry(
                        "summary",
                        "The configuration is valid. Applied: checks.lag. A restart is needed for: store.flush");
        assertThat(broker.larchmq("check", "lag").exitCode()).isEqualTo(1);
        assertThat(broker.items("settings"))
                .contains(Map.of("name", "store.flush", "value", "sync", "origin", "default"));
    }

    @Test
    void validatingAFileWarnsOfValuesThatAreTakenAsNames() throws IOException {
        Path file = broker.data.resolve("larchmq.yaml");
        Files.writeString(file, "expiry.queue: None\ndestinations.rules:\n  queue://a:\n    expiry.queue: off\n");
        for (String said : List.of(
                broker.call("reload").toString(),
                broker.larchmq("config", "--config", file.toString()).err()))
            assertThat(said).contains("expiry.queue=None is taken as", "expiry.queue=off is taken as");
    }

    private ObjectName beanName() throws Exception {
        return new ObjectName("org.larchmq:type=Broker,port=" + broker.port());
    }

    private BrokerMXBean bean() throws Exception {
        broker.get("/health/live");
        var server = ManagementFactory.getPlatformMBeanServer();
        ObjectName name = beanName();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> server.isRegistered(name));
        return JMX.newMXBeanProxy(server, name, BrokerMXBean.class);
    }

    @Test
    void httpIsServedAlthoughTheBeansNameIsTaken(@TempDir Path data) throws Exception {
        var server = ManagementFactory.getPlatformMBeanServer();
        int port = broker.port();
        ObjectName name = beanName();
        shop.close();
        broker.close();
        server.registerMBean(new Timer(), name);
        var logger = (Logger) LoggerFactory.getLogger(Administration.class);
        var warnings = new ListAppender<ILoggingEvent>();
        warnings.list = new CopyOnWriteArrayList<>();
        warnings.start();
        logger.addAppender(warnings);
        try {
            broker = new AdministeredBroker(data, "network.port=" + port).start();
            shop = new Shop(port);
            broker.get("/health/live");
            Awaitility.await()
                    .until(() -> warnings.list.stream()
                            .anyMatch(event -> event.getMessage().startsWith("LMQ423")));
            assertThat(broker.get("/health/live").statusCode()).isEqualTo(200);
        } finally {
            logger.detachAppender(warnings);
            server.unregisterMBean(name);
        }
    }

    @Test
    void jmxShowsAJobAsAViewerSeesIt() throws Exception {
        broker.call("message delete", "queue", "orders", "selector", "n = 0");
        assertThat(bean().query("job show", "{\"id\": 1, \"wait\": 10}")).contains("\"done\"");
    }

    /** A remote JMX client cannot read an exception whose cause is of a class that it lacks. */
    @Test
    void jmxRefusesMalformedArgumentsWithASentenceAndNoCause() throws Exception {
        BrokerMXBean bean = bean();
        assertThatThrownBy(() -> bean.query("destination list", "{oops"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("not a JSON object", "pass {}")
                .hasNoCause();
    }

    @Test
    void jmxShowsFiguresAndNeitherChangesNorReveals() throws Exception {
        BrokerMXBean bean = bean();
        var server = ManagementFactory.getPlatformMBeanServer();
        ObjectName name = beanName();
        assertThat(bean.getUnsettledMessages()).isEqualTo(3);
        assertThat(bean.getChecks()).containsEntry("ready", "ok");
        assertThat(bean.query("destination list", "{}")).contains("queue://orders");
        assertThat(server.getMBeanInfo(name).getAttributes()).noneMatch(attribute -> attribute.isWritable());
        for (String other : List.of("destination purge", "message browse", "console", "audit")) {
            assertThatThrownBy(() -> bean.query(other, "{}")).hasMessageContaining("only what a viewer may see");
        }
    }

    private AdminClient byTicketOf(AdminClient client) throws IOException {
        String login =
                Json.text(Map.of("ticket", client.call("console", Map.of()).get("token")));
        String answer = broker.http("POST", "/api/v1/login", "", login).body();
        return broker.client((String) Json.readObject(answer.getBytes(UTF_8)).get("token"));
    }

    @Test
    void aLogoutEndsTheTokensThatWereMadeFromTheLogin() throws IOException {
        AdminClient ann = broker.addUser("ann", "viewer");
        AdminClient thief = byTicketOf(byTicketOf(ann));
        thief.call("whoami", Map.of());
        broker.http("POST", "/api/v1/logout", "Bearer " + ann.token(), "");
        assertThatThrownBy(() -> thief.call("whoami", Map.of())).hasMessageContaining("expired");
    }

    @Test
    void aTokenDoesNotComeBackWithItsUser() throws IOException {
        AdminClient ann = broker.addUser("ann", "viewer");
        Access access = broker.administration.node().settings().authenticator().access();
        User before = access.rules().user("ann"); // users with certificates are all alike in this way
        broker.call("user remove", "user", "ann");
        access.change(rules -> rules.withUser("ann", none -> before)).join();
        assertThatThrownBy(() -> ann.call("whoami", Map.of())).hasMessageContaining("expired");
    }

    @Test
    void aChangeOfRulesThatNoMajorityHasConfirmedIsInDoubt() throws IOException {
        Access access = broker.administration.node().settings().authenticator().access();
        access.keepIn(new RuleStore() {
            @Override
            public AccessRules rules() {
                return AccessRules.FRESH;
            }

            @Override
            public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
                return CompletableFuture.failedFuture(new TimeoutException());
            }
        });
        assertThatThrownBy(() -> broker.call("role add", "role", "shop")).hasMessageContaining("may still take effect");
        assertThat(broker.items("audit", "search", "role.add"))
                .extracting("detail")
                .containsExactly("no-answer");
    }
}
