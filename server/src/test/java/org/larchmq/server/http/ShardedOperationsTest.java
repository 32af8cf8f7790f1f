package org.larchmq.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Queue;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.server.Shop;
import org.larchmq.server.cli.ExitCodes;
import org.larchmq.server.json.Json;
import org.larchmq.server.operation.Operation;
import org.larchmq.server.process.AdminClient;

/** Administers three shards through a follower of main and the leader of b. Answers are checked against the OpenAPI document. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class ShardedOperationsTest {
    private static final List<String> ALL = List.of("main", "b", "c");
    private static final int MESSAGES = 24;

    private Path directory;
    private AdministeredBroker main, follower, b, c;
    private Contract contract;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        main = AdministeredBroker.leader(directory.resolve("main"));
        follower = main.follower(directory.resolve("follower"));
        b = main.shard("b", directory.resolve("b"));
        c = main.shard("c", directory.resolve("c"));
        contract = new Contract(follower);
        awaitServing();
        run("placement set keyed.> --shards main,b,c --by key");
        run("placement set named.> --shards main,b,c --by name");
        run("placement set billing.> --shards b");
    }

    @AfterAll
    void stop() {
        Stream.of(c, b, follower, main).filter(Objects::nonNull).parallel().forEach(AdministeredBroker::close);
    }

    private void awaitServing() {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            for (AdministeredBroker asked : List.of(main, b))
                assertThat(asked.items("shard list"))
                        .extracting("state")
                        .containsExactly("serving", "serving", "serving");
        });
    }

    private Map<String, Object> call(String path, Object... arguments) {
        HttpResponse<String> response = contract.call(Operation.API + path, Json.of(arguments));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Json.readObject(response.body().getBytes(UTF_8));
    }

    private List<Map<String, Object>> items(String path, Object... arguments) {
        return Json.objects(call(path, arguments).get("items"));
    }

    private List<Map<String, Object>> allPages(String path, int limit, Object... arguments) {
        List<Map<String, Object>> all = new ArrayList<>();
        Object after = "";
        do {
            Map<String, Object> page = call(
                    path,
                    Stream.concat(Stream.of(arguments), Stream.of("limit", limit, "after", after))
                            .toArray());
            assertThat(Json.objects(page.get("items"))).hasSizeLessThanOrEqualTo(limit);
            all.addAll(Json.objects(page.get("items")));
            after = page.get("next");
        } while (!after.equals(""));
        return all;
    }

    private String run(String line, Object... more) {
        return exits(ExitCodes.OK, line, more);
    }

    private String exits(int exitCode, String line, Object... more) {
        Ran ran = b.larchmq(
                Stream.concat(Stream.of(line.split(" ")), Stream.of(more).map(Object::toString))
                        .toArray(String[]::new));
        assertThat(ran.exitCode()).as("%s: %s", line, ran).isEqualTo(exitCode);
        return ran.out() + ran.err();
    }

    private static String line(String queue, int number, Object... more) {
        Map<String, Object> line = Json.of(
                "destination",
                queue,
                "body",
                "m" + number,
                "properties",
                Map.of("JMSXGroupID", "g" + number, "JMS_LARCH_KEYS", queue));
        line.putAll(Json.of(more));
        return Json.text(line);
    }

    private void store(IntFunction<String> lines) {
        assertThat(call(
                        "message/import",
                        "lines",
                        IntStream.range(0, MESSAGES).mapToObj(lines).collect(Collectors.joining("\n"))))
                .containsEntry("rejection", "")
                .containsEntry("imported", (long) MESSAGES);
    }

    private void fill(String queue) {
        store(number -> line(queue, number));
    }

    @Test
    void anExportReportsTheRetainedMessagesThatAPatternHides() throws Exception {
        run("destination set topic://twin.* retention.time 1d");
        store(number -> line("topic://twin.*", number));
        run("subscription create topic://twin.* twin");

        assertThat(exits(ExitCodes.PARTLY, "export topic://twin.* --complete --file", directory.resolve("twin.jsonl")))
                .contains("Skipped the retained messages of the topic named topic://twin.*");

        run("subscription delete twin --yes");
        run("destination unset topic://twin.*");
    }

    @Test
    void aDryRunNamesTheLimitOfOneShard() throws Exception {
        run("destination set keyed.small limit.messages 2");
        run("destination create keyed.small");
        Path file = Files.writeString(directory.resolve("small.jsonl"), (line("keyed.small", 1) + "\n").repeat(7));

        assertThat(exits(ExitCodes.USAGE, "import --dry-run", file))
                .contains("would exceed limit.messages (2 on each of 3 shards)");
    }

    @Test
    void sendAndReceiveReachMainFromTheDirectoryOfAnotherShard() {
        run("send elsewhere hello");
        assertThat(run("receive elsewhere --timeout 60")).contains("hello");
    }

    @Test
    void listsHaveEachDestinationOnceWithItsTotalsAtAnyPageSize() {
        fill("keyed.listed");
        store(number -> line("named.listed" + number % 8, number));
        for (int limit : List.of(1, 4, 100)) {
            for (String sort : List.of("name", "unsettled")) {
                List<Map<String, Object>> rows = allPages("destination/list", limit, "search", "listed", "sort", sort);
                assertThat(rows)
                        .extracting("destination")
                        .hasSize(9)
                        .doesNotHaveDuplicates()
                        .isSorted();
                assertThat(rows.get(0))
                        .containsEntry("unsettled", (long) MESSAGES)
                        .containsEntry("shards", ALL);
            }
        }
        assertThat(Json.objects(
                        call("destination/show", "destination", "keyed.listed").get("partitions")))
                .extracting("shard")
                .isEqualTo(ALL);
        assertThat(call("overview")).containsEntry("shards", ALL);
        assertThat(call("status", "shard", "c")).containsEntry("listening", "tcp://127.0.0.1:" + c.port());
        call("history", "destination", "keyed.listed");
        assertThat(exits(ExitCodes.NOT_FOUND, "status --shard x")).contains("main, b, c");
        exits(ExitCodes.NOT_FOUND, "message browse keyed.misspelt");
    }

    @Test
    void moveAsksOnlyTheShardsThatHaveItsSource() throws IOException {
        run("destination create billing.failed");
        run("destination create billing.fixed");
        run("send billing.failed poison");
        run("message deadletter billing.failed --selector TRUE --yes");

        run("message move DLQ billing.fixed --yes");
        assertThat(b.unsettled("billing.fixed")).isEqualTo(1);
    }

    @Test
    void placesAndJobsLeadBackToTheirShard() throws IOException {
        fill("keyed.jobs");
        List<Map<String, Object>> messages = allPages("message/browse", 5, "queue", "keyed.jobs");
        assertThat(messages).extracting("place").hasSize(MESSAGES).doesNotHaveDuplicates();
        Map<String, Object> last = messages.get(MESSAGES - 1);
        assertThat(items("message/browse", "queue", "keyed.jobs", "last", true, "limit", 1))
                .containsExactly(last);
        assertThat(call("message/show", "queue", "keyed.jobs", "place", last.get("place")))
                .containsEntry("text", last.get("preview"));
        run("message delete keyed.jobs --yes --place", last.get("place"));

        run("destination create billing.archive");
        assertThat(exits(ExitCodes.CONFLICT, "message move keyed.jobs billing.archive --yes"))
                .contains("main, c");
        assertThat(b.unsettled("keyed.jobs")).isEqualTo(MESSAGES - 1);
        Object onC = items("message/browse", "queue", "keyed.jobs", "shard", "c")
                .get(0)
                .get("place");
        assertThat(exits(ExitCodes.CONFLICT, "message copy keyed.jobs billing.archive --yes --place", onC))
                .contains("not on shard c");
        run("destination create keyed.copies --shard b");
        run("message copy keyed.jobs keyed.copies --yes --place", onC);
        assertThat(b.unsettled("keyed.copies")).isEqualTo(1);
        run("destination create keyed.archive --shard b");
        assertThat(run("message move keyed.jobs keyed.archive --yes --rate 20"))
                .contains("on shard main", "on shard c");
        assertThat(b.unsettled("keyed.archive")).isEqualTo(MESSAGES - 1);
        assertThat(Json.objects(
                        call("destination/purge", "queue", "keyed.archive").get("jobs")))
                .extracting("shard")
                .isEqualTo(ALL);
        assertThat(items("job/list")).extracting("shard").containsAll(ALL);
        run("destination delete keyed.jobs --yes");
        assertThat(items("destination/list", "search", "keyed.jobs")).isEmpty();
    }

    @Test
    void scheduledMessagesAreListedEarliestFirstAndFoundById() {
        store(number -> line("keyed.later", number, "deliveryTime", (2200 - number) + "-01-01T00:00:00Z"));
        List<Map<String, Object>> scheduled = allPages("schedule/list", 5, "destination", "keyed.later");
        assertThat(scheduled)
                .extracting("due")
                .hasSize(MESSAGES)
                .doesNotHaveDuplicates()
                .isSorted();
        Object id = items("schedule/list", "destination", "keyed.later", "shard", "c")
                .get(0)
                .get("id");
        assertThat(call("schedule/show", "queue", "keyed.later", "id", id)).containsEntry("shard", "c");
        call("schedule/move", "id", id, "due", "2099-01-01T00:00:00Z");
        assertThat(call("schedule/cancel", "id", id)).containsEntry("count", 1L);
        run("schedule cancel --destination keyed.later --yes");
        assertThat(items("schedule/list", "destination", "keyed.later")).isEmpty();
    }

    @Test
    void findTraceSeekAndSqlCoverAllPartitions() throws IOException {
        run("destination set keyed.kept retention.time 1h");
        run("destination set keyed.kept trace on");
        fill("keyed.kept");
        assertThat(allPages("message/find", 10, "key", "keyed.kept"))
                .extracting("id")
                .hasSize(MESSAGES)
                .doesNotHaveDuplicates();
        for (int limit : List.of(1, 10)) {
            assertThat(allPages("message/scan", limit, "text", "ED.KEP"))
                    .extracting(match -> Json.object(match.get("message")).get("place"))
                    .hasSize(MESSAGES)
                    .doesNotHaveDuplicates();
        }
        assertThat(call("message/scan", "text", "absent", "destination", "keyed.kept"))
                .containsEntry("scanned", (long) MESSAGES)
                .containsEntry("stored", (long) MESSAGES);
        assertThat(items("message/trace", "id", "keyed.kept"))
                .extracting("shard")
                .containsAll(ALL);
        assertThat(items("destination/retention", "destination", "keyed.kept"))
                .extracting("messages")
                .containsExactly((long) MESSAGES);
        run("destination purge keyed.kept --yes");
        assertThat(call("seek", "destination", "keyed.kept", "to", "beginning"))
                .containsEntry("count", (long) MESSAGES);
        assertThat(run("sql", "SELECT COUNT(*) FROM messages WHERE destination = 'queue://keyed.kept'"))
                .contains(" " + MESSAGES);
    }

    @Test
    void exportAndImportMoveMessagesOfAnySizeBetweenShards() throws IOException {
        fill("keyed.source");
        String large = "x".repeat(700_000);
        Path file = directory.resolve("export.jsonl");
        run("export keyed.source --file", file);
        Files.writeString(file, line("keyed.source", 0, "body", large), StandardOpenOption.APPEND);
        run("import --to billing.copy", file);
        Files.delete(file);
        run("export billing.copy --file", file);
        assertThat(Files.readAllLines(file)).hasSize(MESSAGES + 1).anyMatch(line -> line.contains(large));
    }

    @Test
    void subscriptionsAndTheirHistoryAreExportedAndImportedOverShards() throws IOException {
        run("destination set topic://keyed.rates.> retention.time 1d");
        List<String> names = List.of("one", "two", "any");
        for (String name : names)
            run("subscription create", name.equals("any") ? "keyed.rates.*" : "keyed.rates.eur", name);
        fill("topic://keyed.rates.eur");
        run("destination purge topic://keyed.rates.eur --subscription one --shard b --yes");
        Path before = directory.resolve("rates-before.jsonl");
        Path after = directory.resolve("rates-after.jsonl");
        String export = "export topic://keyed.rates.eur topic://keyed.rates.* --complete --file";
        run(export, before);
        for (String name : names) run("subscription delete --yes", name);
        run("destination delete topic://keyed.rates.eur --yes");
        call("destination/delete", "destination", "topic://keyed.rates.*");

        long lines = Files.readAllLines(before).size() - 5;
        assertThat(run("import", before)).contains("Imported " + lines + " messages, and 5 definitions");

        run(export, after);
        assertThat(after).hasSameTextualContentAs(before);
        for (String name : names) run("subscription delete --yes", name);
    }

    @Test
    void aCompleteExportHasTheDeduplicationIdsOfEveryShard() throws IOException {
        String line = "{\"destination\":\"keyed.paid\",\"properties\":{\"JMS_LARCH_DEDUP_ID\":\"%d\"}}";
        Path sends = Files.write(
                directory.resolve("paid.jsonl"),
                IntStream.range(0, 20).mapToObj(line::formatted).toList());
        Path export = directory.resolve("paid-export.jsonl");
        run("import", sends);
        run("export keyed.paid --complete --file", export);
        run("destination delete keyed.paid --yes");

        run("import", export);

        assertThat(run("import", sends)).contains("20 of them dropped as duplicates");
        run("destination delete keyed.paid --yes");
    }

    @Test
    void usersAndSettingsTakeEffectOnEveryShardBeforeTheCallReturns() throws IOException {
        run("destination create billing.paused");
        run("role add clerk");
        run("permission grant clerk send,manage billing.#");
        AdminClient clerk = c.addUser("clerk", "clerk");
        clerk.call("message send", Map.of("destination", "billing.paused", "text", "x"));
        assertThatThrownBy(() -> clerk.call("message browse", Map.of("queue", "billing.paused")))
                .hasMessageContaining("may not call");
        for (boolean paused : List.of(true, false)) {
            clerk.call(paused ? "destination pause" : "destination resume", Map.of("destination", "billing.paused"));
            assertThat(items("destination/list", "search", "billing.paused").get(0))
                    .containsEntry("paused", paused)
                    .containsEntry("unsettled", 1L);
        }
        exits(ExitCodes.NOT_FOUND, "destination pause billing.misspelt");
        assertThat(b.items("audit", "search", "message.send"))
                .extracting("user")
                .contains("clerk");
    }

    @Test
    void aSettingWarnsOfAWiderSubscriptionOnAnotherShard() {
        run("subscription create billing.wide.> wide");

        assertThat(run("destination set topic://billing.wide.a limit.messages 5"))
                .contains("wider wildcard");
        assertThat(run("destination set topic://billing.wide.> limit.messages 5"))
                .doesNotContain("wider wildcard");
        run("subscription delete wide --yes");
    }

    @Test
    void deletingASubscriptionWarnsOfScheduledMessagesOnAnotherShard() {
        run("subscription create billing.due due");
        assertThat(run("subscription delete due --dry-run")).doesNotContain("scheduled messages");

        run("message send topic://billing.due later --delay 1h");
        assertThat(run("subscription delete due --dry-run")).containsOnlyOnce("scheduled messages");
        run("subscription delete due --yes");
        run("destination delete topic://billing.due --yes");
    }

    @Test
    void aSettingWarnsOfNonDurableSubscribersOnAnotherShard() {
        try (JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + b.port()).createContext()) {
            context.createConsumer(context.createTopic("billing.live.*"));

            assertThat(run("destination set topic://billing.live.a limit.messages 5"))
                    .containsOnlyOnce("wider wildcard")
                    .doesNotContain("subscribe again");
            assertThat(run("destination set topic://billing.live.* redelivery.maxDeliveries 3"))
                    .containsOnlyOnce("until they subscribe again")
                    .doesNotContain("wider wildcard");
        }
    }

    @Test
    void aPauseWarnsOfANonDurableWildcardOnAnotherShard() {
        run("destination create topic://billing.tap.a");
        assertThat(run("destination pause topic://billing.tap.a")).doesNotContain("wider wildcard");
        try (JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + b.port()).createContext()) {
            context.createConsumer(context.createTopic("billing.tap.*"));

            assertThat((String) call("destination/pause", "destination", "topic://billing.tap.a")
                            .get("summary"))
                    .startsWith("Paused")
                    .containsOnlyOnce("wider wildcard");
        }
        run("destination delete topic://billing.tap.a --yes");
    }

    @Test
    void aSettingWarnsOfAPlainNameWhoseTopicIsOnAnotherShard() {
        run("destination create topic://billing.plain");

        assertThat(run("destination set billing.plain trace on --dry-run")).containsOnlyOnce("a plain name means");
        run("destination delete topic://billing.plain --yes");
    }

    @Test
    void aRefusedPlacementListsAllObstaclesBeforeItsRemedy() {
        for (String queue : List.of("timed.a", "timed.b")) {
            run("destination create", queue);
            run("message send", queue, "x", "--delay", "1h", "--properties", "JMS_LARCH_TIMER=t");
        }

        assertThat(exits(ExitCodes.CONFLICT, "placement set timed.> --shards b"))
                .containsSubsequence("timed.a", "timed.b", "Remedy: wait until they are due")
                .containsOnlyOnce("Remedy:");
        for (String queue : List.of("timed.a", "timed.b")) run("destination delete --yes", queue);
    }

    @Test
    void aSubscriptionKeepsItsSettingsOnEveryShardAndAcrossAMove() throws Exception {
        run("placement set paced.> --shards b");
        run("subscription create paced.events a/b");
        run("subscription set paced.events a/b redelivery.maxDeliveries 1");
        run("subscription pause paced.events a/b");
        store(number -> line("topic://paced.events", number));

        run("placement set paced.> --shards b,c --by key --move");

        assertThat(items("subscription/list", "search", "a/b").get(0))
                .containsEntry("paused", true)
                .containsEntry("lag", (long) MESSAGES);
        assertThat(run("subscription settings paced.events a/b")).containsPattern("redelivery.maxDeliveries +1 ");
        run("subscription set paced.events a/b consumers.rate 1000/s");
        try (JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + b.port())
                .createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createSharedDurableConsumer(context.createTopic("paced.events"), "a/b");
            assertThat(consumer.receiveNoWait()).isNull();
            run("subscription resume paced.events a/b");

            LarchMessages.pauseConsumers(consumer.receive(20_000), Duration.ofHours(1));
            context.rollback();
            await().untilAsserted(() -> {
                for (String shard : List.of("b", "c"))
                    assertThat(items("subscription/list", "search", "a/b", "shard", shard)
                                    .get(0))
                            .containsEntry("paused", true);
            });

            run("subscription resume paced.events a/b");
            for (int i = 0; i < MESSAGES; i++)
                assertThat(consumer.receive(20_000)).isNotNull();
            context.commit();
        }
        run("subscription delete a/b --yes");
    }

    @Test
    void waitingForTheRateOfOneShardDoesNotTimeOutAMessageOfAnother() {
        run("placement set slow.> --shards b,c --by key");
        run("destination set queue://slow.orders consumers.rate 4/s");
        run("destination set queue://slow.orders consumers.timeout 1s");
        try (JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + b.port())
                .createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue("slow.orders");
            for (int i = 0; i < 9; i++)
                context.createProducer()
                        .setProperty("JMSXGroupID", i == 0 ? "g0" : "g74")
                        .send(queue, "order");
            context.commit();
            assertThat(Stream.of("b", "c")
                            .map(shard -> items("message/browse", "queue", "slow.orders", "shard", shard)
                                    .size()))
                    .containsExactlyInAnyOrder(1, 8);

            JMSConsumer consumer = context.createConsumer(queue);
            for (int i = 0; i < 9; i++) assertThat(consumer.receive(20_000)).isNotNull();
            context.commit();
        }
    }

    @Test
    void deadLettersAreGroupedAndRedrivenOnTheirShards() throws Exception {
        fill("keyed.failing");
        try (Shop shop = new Shop(main.port())) {
            JMSConsumer consumer = shop.context.createConsumer(shop.context.createQueue("keyed.failing"));
            for (int i = 0; i < MESSAGES; i++)
                LarchMessages.onReturn(consumer.receive(60_000)).deadLetter("no stock");
            shop.context.rollback();
            Map<String, Object> row =
                    items("consumer/list", "destination", "keyed.failing").get(2);
            assertThat(Json.objects(call("connection/show", "id", row.get("connection"), "shard", row.get("shard"))
                            .get("consumers")))
                    .hasSize(1);
        }
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(Json.objects(call("message/dead").get("groups")))
                                .extracting("messages")
                                .containsExactly((long) MESSAGES));
        Path file = directory.resolve("dead.jsonl");
        run("export DLQ --file", file);
        run("destination purge DLQ --yes");
        run("import", file);
        run("message redrive DLQ --yes");
        assertThat(b.unsettled("keyed.failing")).isEqualTo(MESSAGES);
    }

    @Test
    @Order(Integer.MAX_VALUE - 1) // it leaves DLQ on a shard where other tests expect none
    void aRedriveNeverSplitsAGroupAndItsRemedyWorks() throws Exception {
        run("placement set split.> --shards b");
        fill("split.orders");
        run("message deadletter split.orders --selector TRUE --yes");
        run("placement set split.> --shards b,c --by key");

        assertThat(exits(ExitCodes.PARTLY, "message redrive DLQ --origin queue://split.orders --yes"))
                .contains("two consumers could hold that group", "placement set 'split.>' --shards b,c --move");
        assertThat(b.unsettled("split.orders")).isBetween(1L, MESSAGES - 1L);

        run("placement set split.> --shards b,c --move");
        run("message redrive DLQ --origin queue://split.orders --yes");
        assertThat(b.unsettled("split.orders")).isEqualTo(MESSAGES);

        run("message deadletter split.orders --selector TRUE --yes");
        run("placement unset split.>");
        assertThat(exits(ExitCodes.PARTLY, "message redrive DLQ --origin queue://split.orders --yes"))
                .contains("placement unset 'split.>' --move");
        run("placement unset split.> --move");
        run("message redrive DLQ --origin queue://split.orders --yes");
        assertThat(b.unsettled("split.orders")).isEqualTo(MESSAGES);
        run("destination delete split.orders --yes");
    }

    @Test
    void aMoveOrCopyNeverSplitsAGroup() throws Exception {
        fill("whole");
        run("destination create keyed.target");

        for (String command : List.of("copy", "move"))
            assertThat(exits(ExitCodes.PARTLY, "message " + command + " whole keyed.target --yes"))
                    .contains("two consumers could hold that group", "import --to");
        long refused = b.unsettled("whole");
        assertThat(refused).isBetween(1L, MESSAGES - 1L);
        assertThat(b.unsettled("keyed.target")).isEqualTo(2 * (MESSAGES - refused));

        run("destination set keyed.target ordering none");
        run("message move whole keyed.target --yes");
        assertThat(b.unsettled("whole")).isZero();
        run("destination delete keyed.target --yes");
        run("destination delete whole --yes");
    }

    @Test
    void subscriptionsBranchesAndGroupsAreManagedWhereverTheyAre() throws Exception {
        try (Shop shop = new Shop(c.port())) {
            shop.subscribe("keyed.prices", "wide");
            shop.subscribe("billing.prices", "narrow");
            fill("topic://keyed.prices");
            assertThat(allPages("subscription/list", 1)).extracting("lag").containsExactly(MESSAGES + 1L, 1L);
            Map<String, Object> dryRun = call("subscription/delete", "name", "narrow", "dryRun", true);
            assertThat(dryRun).containsEntry("count", 1L);
            assertThat(Json.objects(dryRun.get("sample"))).hasSize(1);
            assertThat(call("subscription/delete", "name", "wide")).containsEntry("count", MESSAGES + 1L);
            run("subscription delete narrow --yes");
            assertThat(items("subscription/list")).isEmpty();

            String branch = shop.prepare("billing.payments", 1);
            assertThat(items("transactions/list")).extracting("shard").containsExactly("b");
            run("transactions commit --yes", branch);
            run("transactions forget --yes", branch);
            assertThat(b.unsettled("billing.payments")).isEqualTo(1);

            shop.failKey("keyed.steps", "a");
            assertThat(items("keys/list", "queue", "keyed.steps"))
                    .extracting("name")
                    .containsExactly("a");
            run("keys retry keyed.steps a");
        }
    }

    @Test
    void onlyTheOwnerOfADataDirectoryGetsALoginOnOtherShards() throws IOException {
        assertThat(follower.larchmq("send", "billing.typed", "hello"))
                .extracting(Ran::err)
                .isEqualTo("");
        assertThat(c.larchmq("receive", "billing.typed", "--timeout", "60").out())
                .contains("hello");

        Map<String, String> login = Map.of(
                "id",
                "one",
                "verifier",
                ScramVerifier.of(main.password, ScramVerifier.MIN_ITERATIONS).text());
        var factory = new LarchConnectionFactory("tcp://127.0.0.1:" + b.port());
        AdminClient admin = main.addUser("boss", "admin");
        assertThatThrownBy(() -> admin.call("connection admit", login)).hasMessageContaining("only the owner");
        assertThatThrownBy(() -> factory.createContext("$local:one", main.password))
                .isInstanceOf(JMSSecurityRuntimeException.class);
        main.client(main.owner).call("connection admit", login);
        assertThatThrownBy(() -> factory.createContext("$local:one", "wrong"))
                .isInstanceOf(JMSSecurityRuntimeException.class);
        try (JMSContext context = factory.createContext("$local:one", main.password)) {
            context.createConsumer(context.createQueue("billing.typed"));
            assertThat(items("consumer/list", "destination", "billing.typed"))
                    .extracting("user")
                    .containsOnly("$local");
        }
    }

    @Test
    void aBacklogMovesWithItsRule() {
        fill("moving");
        assertThat(exits(ExitCodes.USAGE, "placement set moving --shards b --rate 5"))
                .contains("add --move");
        assertThat(run("placement set moving --shards b --move --dry-run")).contains(MESSAGES + " pending");
        run("placement set moving --shards b --move --rate 1 --no-wait");
        assertThat(call("move/show")).containsEntry("done", false);
        assertThat(run("move show")).startsWith("The messages of 'moving' are moving");
        assertThat(call("move/stop", "dryRun", true).get("details")).asString().contains("stays on main");

        assertThat(run("placement set moving --shards b --move")).contains("The move has ended");
        assertThat(items("message/browse", "queue", "moving", "shard", "b")).hasSize(MESSAGES);
        run("placement prune moving");
    }

    @Test
    void aHeldPartitionIsExplainedUntilItIsReleased() {
        fill("growing");
        assertThat(call("placement/set", "pattern", "growing", "shards", "main, b", "by", "key", "dryRun", true))
                .containsEntry("changing", List.of());
        assertThat(items("placement/list")).extracting("pattern").doesNotContain("growing");
        var change = CompletableFuture.supplyAsync(() -> run("placement set growing --shards main,b --by key"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> b.get("/metrics").body().contains("larchmq_partitions_held{shard=\"b\"} 1"));
        assertThat(call("placement/show", "pattern", "growing").get("waitingFor"))
                .asString()
                .contains("main");
        run("placement release growing --dry-run");
        assertThat(exits(1, "check placement")).contains("growing");
        run("placement release growing --yes");
        assertThat(change).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aLostShardIsNamedThenRestoredDrainedAndRemoved() throws Exception {
        fill("keyed.lost");
        String keyless = queueThatSendsKeylessMessagesTo("c");
        Path backup = directory.resolve("backup");
        assertThat(c.larchmq("backup", backup.toString()).out()).contains("shard 'c'");
        c.close();
        assertThat(call("destination/list")).containsEntry("missingShards", List.of("c"));
        assertThat(items("shard/list")).extracting("state").containsExactly("serving", "serving", "unreachable");
        assertThat(exits(ExitCodes.PARTLY, "destination show keyed.lost")).contains("shard c");
        assertThat(exits(ExitCodes.PARTLY, "role add late")).contains("shard c");
        assertThat(exits(2, "check shards")).contains("shard c");
        for (String check : List.of("check memory", "check circuits"))
            assertThat(exits(1, check)).contains("shard c", "incomplete");
        exits(0, "check ready");
        for (String command : List.of("message browse keyed.lost", "destination purge keyed.lost --yes", "export"))
            assertThat(exits(ExitCodes.FAILED, command)).contains("shard c");
        assertThat(follower.get("/health/checks").statusCode()).isEqualTo(200);
        assertThat(exits(ExitCodes.FAILED, "message send", keyless, "hello")).contains("shard c");
        exits(ExitCodes.PARTLY, "destination set", keyless, "ordering", "none");
        run("message send", keyless, "hello");
        run("message send", keyless, "hello", "--properties", "JMSXGroupID=" + keyless);
        // an ID that equals the name has the same slot
        exits(ExitCodes.FAILED, "message send", keyless, "hello", "--properties", "JMS_LARCH_DEDUP_ID=" + keyless);

        c = main.prepareShard("c", backup).start();
        c.get("/health/live");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(main.larchmq("check", "shards").out())
                        .contains("larchmq shard replace c")
                        .doesNotContain("--force"));
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> run("shard replace c"));
        awaitServing();
        assertThat(b.unsettled("keyed.lost")).isEqualTo(MESSAGES);

        for (Map<String, Object> row : items("destination/list", "kind", "queue", "shard", "c"))
            run("destination purge --yes --shard c", row.get("destination"));
        run("destination set keyed.lost retention.time 1h");
        fill("keyed.lost");
        run("destination purge keyed.lost --yes");
        run("shard drain c");
        assertThat(items("shard/list").get(2)).containsEntry("state", "drained");
        assertThat(exits(ExitCodes.CONFLICT, "shard remove c --yes"))
                .containsSubsequence("keyed.lost", "Remedy: resolve");
        for (Map<String, Object> row : items("destination/retention", "shard", "c"))
            run("destination delete --yes --shard c", row.get("destination"));
        run("shard remove c --dry-run");
        assertThat(items("shard/list")).hasSize(3);
        run("shard remove c --yes");
        assertThat(items("shard/list")).extracting("shard").containsExactly("main", "b");
    }

    private String queueThatSendsKeylessMessagesTo(String shard) {
        for (int number = 0; number < MESSAGES; number++) {
            String queue = "keyed.keyless" + number;
            call("destination/create", "destination", queue);
            call("message/send", "destination", queue, "text", "hello");
            if (!items("message/browse", "queue", queue, "shard", shard).isEmpty()) return queue;
        }
        throw new AssertionError("no name has a slot of shard " + shard);
    }
}
