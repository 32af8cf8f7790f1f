package org.larchmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.protocol.rocketmq.remoting.FakeRocketMq;
import org.larchmq.protocol.rocketmq.remoting.PulledMessage;
import org.larchmq.protocol.rocketmq.remoting.RemotingClient;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.json.Json;

/** The tests share a broker, so each has its own topics and groups. */
@Tag("slow")
class RocketMqImportTest {
    private static final long NOW = System.currentTimeMillis();
    private static final long TEN_DAYS_AGO = NOW - Duration.ofDays(10).toMillis();

    @TempDir
    static Path directory;

    private static AdministeredBroker broker;
    private FakeRocketMq source;

    @BeforeAll
    static void startBroker() throws Exception {
        broker = start("shared");
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @BeforeEach
    void startSource() throws IOException {
        source = new FakeRocketMq();
    }

    @AfterEach
    void stopSource() throws IOException {
        source.close();
    }

    @Test
    void anInterruptedImportResumesAndKeepsOffsetsAndStoreTimes() throws Exception {
        source.create("orders", 1000, 0, 77);
        for (int i = 0; i < 700; i++) source.store("orders", 0, TEN_DAYS_AGO + i, "m" + i, Map.of("TAGS", "t"));
        String large = "x".repeat(600_000);
        source.store("orders", 1, NOW, large, Map.of());
        source.commit("billing", "orders", "{0:1698,1:0,2:77}");
        source.commit("screens@broadcast", "orders", "{0:1698}");
        assertThat(migrate(ExitCodes.OK, "--dry-run")).contains("Would import 701 messages", "retention.time=14d");
        assertThat(broker.larchmq("destination", "show", "topic://orders").exitCode())
                .isEqualTo(ExitCodes.NOT_FOUND);

        source.pullsUntilOutage.set(7);
        assertThat(migrate(ExitCodes.FAILED)).contains("Stopped after 499 messages");
        source.pullsUntilOutage.set(Integer.MAX_VALUE);
        assertThat(migrate(ExitCodes.OK))
                .contains("Imported 202 messages from a; the copy is complete")
                .containsPattern("orders +3 +701 +701 +0")
                .containsPattern("billing +orders +3 +3");

        assertThat(backlog(broker, "billing", "orders", 0)).containsExactly("1698 m698", "1699 m699");
        assertThat(backlog(broker, "billing", "orders", 1)).containsExactly("0 " + large);
        assertThat(call(broker, 30, "billing", "orders", 2, 0).fields().text("offset"))
                .isEqualTo("77");
        assertThat(UTF_8.decode(call(broker, 105, "", "orders", 0, 0).body()).toString())
                .contains("\"brokerName\":\"a\"", "\"writeQueueNums\":3")
                .doesNotContain("larchmq");
        PulledMessage oldest = pull(broker, "reader", "orders", 0, 1000).get(0);
        assertThat(oldest.storedMillis()).isEqualTo(TEN_DAYS_AGO);
        assertThat(oldest.properties()).containsEntry("TAGS", "t");

        source.commit("billing", "orders", "{0:1697,1:0,2:77}");
        assertThat(migrate(ExitCodes.OK)).contains("Imported 0 messages");
        assertThat(backlog(broker, "billing", "orders", 0)).hasSize(3);
    }

    @Test
    void aDeletedGroupGetsNoSubscriptionAndItsRetriesBecomeDeadLetters() throws Exception {
        AdministeredBroker shared = broker;
        try (AdministeredBroker own = start("deleted-group")) {
            broker = own;
            fillWithFailures("parcels", "retired");
            source.commit("couriers", "parcels", "{0:1}");
            source.deleted.add("retired");
            assertThat(migrate(ExitCodes.OK)).contains("The group retired was deleted", "the copy is complete");
            assertThat(run(own, ExitCodes.OK, "subscription", "list"))
                    .contains("couriers")
                    .doesNotContain("retired");
            assertThat(own.unsettled("DLQ")).isEqualTo(3);

            source.deleted.add("couriers");
            assertThat(migrate(ExitCodes.OK)).contains("larchmq subscription delete");
        } finally {
            broker = shared;
        }
    }

    @Test
    void deadLettersGoToTheQueueOfTheirOwnTopic() throws Exception {
        AdministeredBroker shared = broker;
        try (AdministeredBroker own = start("own-queue")) {
            broker = own;
            run(own, ExitCodes.OK, "destination", "set", "topic://crates", "redelivery.deadLetterQueue", "DLQ.{name}");
            fillWithFailures("crates", "packers");
            source.deleted.add("packers");

            migrate(ExitCodes.OK);

            assertThat(own.unsettled("DLQ.crates")).isEqualTo(3);
        } finally {
            broker = shared;
        }
    }

    @Test
    void aDryRunNamesATopicWithoutRetention() throws Exception {
        source.create("unkept", 0);
        source.store("unkept", 0, NOW, "m", Map.of());
        run(broker, ExitCodes.OK, "destination", "set", "topic://unkept", "retention.time", "none");

        assertThat(migrate(ExitCodes.FAILED, "--dry-run")).contains("has no retention", "retention.time");

        run(broker, ExitCodes.OK, "destination", "set", "topic://unkept", "retention.size", "1GiB");
        assertThat(migrate(ExitCodes.OK, "--dry-run")).contains("Would import 1 message");
    }

    @Test
    void aReadOnlyTopicIsReportedAsWritableHere() throws Exception {
        source.create("archive", 0);
        source.perm = 4;
        assertThat(migrate(ExitCodes.OK)).contains("archive is read-only on RocketMQ", "topic://archive readOnly true");
        assertThat(broker.larchmq("destination", "set", "topic://archive", "readOnly", "true")
                        .exitCode())
                .isZero();
    }

    @Test
    void queuesThatAreAddedBetweenRunsAreReportedIfKeysChangeQueue() throws Exception {
        AdministeredBroker shared = broker;
        try (AdministeredBroker own = start("two-brokers");
                FakeRocketMq second = new FakeRocketMq()) {
            broker = own;
            source.register(second);
            second.create("growing", 0, 0);
            source.create("growing", 0, 0);
            assertThat(migrate(ExitCodes.OK)).doesNotContain("overtake");
            source.create("growing", 0, 0, 0);
            assertThat(migrate(ExitCodes.OK, "--dry-run")).contains("overtake");
            for (int run = 0; run < 2; run++) assertThat(migrate(ExitCodes.OK)).contains("overtake");
        } finally {
            broker = shared;
        }
    }

    @Test
    void retriesWaitForTheirGroupAndLateMessagesAreAppended() throws Exception {
        fillWithFailures("jobs", "workers");
        source.create("SCHEDULE_TOPIC_XXXX", 0);
        source.store("SCHEDULE_TOPIC_XXXX", 0, NOW, "late", Map.of("REAL_TOPIC", "jobs"));
        source.online.add("workers");
        assertThat(migrate(ExitCodes.PARTLY))
                .contains("workers, which still consumes", "up to 1 delayed")
                .containsPattern("%RETRY%workers +1 +1 +0 +1");

        source.online.clear();
        source.create("SCHEDULE_TOPIC_XXXX", 1);
        source.store("jobs", 0, NOW, "late", Map.of());
        broker.call("message send", "destination", "topic://jobs", "text", "new");
        call(broker, 15, "workers", "jobs", 0, 2);
        assertThat(migrate(ExitCodes.OK)).contains("Imported 3 messages", "appended with new offsets");
        assertThat(migrate(ExitCodes.OK)).contains("Imported 0 messages");

        assertThat(backlog(broker, "workers", "jobs", 0)).containsExactly("2 new", "3 late");
        assertThat(backlog(broker, "workers", "%RETRY%workers", 0)).containsExactly("0 retry", "1 popped");
        assertThat(pull(broker, "workers", "%RETRY%workers", 0, 0).get(0).reconsumeTimes())
                .isEqualTo(2);
        broker.call("message redrive", "queue", "DLQ");
        await().until(() -> backlog(broker, "workers", "jobs", 0).contains("4 dead"));
    }

    @Test
    void aTopicThatCannotBeCopiedIsNamedWithARemedyAndTheOthersAreCopied() throws Exception {
        for (String topic : List.of("used", "invalid", "good", "unwanted")) {
            source.create(topic, 0);
            if (topic.equals("invalid")) source.store(topic, 0, NOW, "", Map.of("_SYS_MSG_PRIORITY_", "high"));
            source.store(topic, 0, NOW, topic, Map.of());
        }
        source.create("wide", new long[65]);
        broker.call("subscription create", "topic", "used", "name", "audit");
        broker.call("message send", "destination", "topic://used", "text", "own");

        assertThat(migrate(ExitCodes.FAILED, "--exclude", "unw*"))
                .contains("Imported 1 message", "delete topic://used", "65 queues", "offset 0 of a/invalid/0")
                .doesNotContain("unwanted");
        assertThat(migrate(ExitCodes.OK, "--topic", "invalid", "--skip-invalid"))
                .contains("Skipped", "Imported 1");
        assertThat(migrate(ExitCodes.NOT_FOUND, "--topic", "typo")).contains("selects no topic");

        source.create("good", 0);
        source.store("good", 0, NOW + 1, "recreated", Map.of());
        assertThat(migrate(ExitCodes.FAILED, "--topic", "good")).contains("no longer has the messages");
        broker.call("destination delete", "destination", "topic://good");
        assertThat(migrate(ExitCodes.OK, "--topic", "good")).contains("Imported 1 message");
    }

    @Test
    void anErrorOfRocketMqDoesNotRevealTheAccessKey() throws Exception {
        var security = new RemotingClient.Security(UUID.randomUUID().toString(), broker.password, null);
        try (RemotingClient client = new RemotingClient(source.address(), security)) {
            assertThat(client.call("create", 17, Map.of(), 16).remark()).isEqualTo("request of ***");
        }
    }

    @Test
    void aShardedClusterTakesOnlyTheTopicsOnMain() throws Exception {
        fillWithFailures("jobs", "workers");
        try (var main = AdministeredBroker.leader(directory.resolve("main"));
                var other = main.shard("b", directory.resolve("b"), "rocketmq.port=0")) {
            run(main, ExitCodes.OK, "placement", "set", "jobs", "--shards", "main,b", "--by", "key");
            assertThat(run(other, ExitCodes.FAILED, "import", "--from-rocketmq", source.address()))
                    .contains("larchmq placement set 'jobs' --shards main");

            run(main, ExitCodes.OK, "placement", "set", "jobs", "--shards", "main");
            await().until(() ->
                    !run(main, ExitCodes.OK, "migration", "show", "jobs").contains("placement"));
            run(other, ExitCodes.OK, "import", "--from-rocketmq", source.address());
            assertThat(backlog(other, "workers", "jobs", 0)).containsExactly("1 pending");
            assertThat(backlog(other, "workers", "%RETRY%workers", 0)).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--complete", "--definitions", "--selector="})
    void anExportKeepsTheBacklogsAndReusesNoOffset(String option, @TempDir Path files) throws Exception {
        fillWithFailures("jobs", "workers");
        source.store("jobs", 0, NOW, "last", Map.of());
        source.store("%DLQ%workers", 0, NOW, "hopeless", Map.of());
        List<String> topics = List.of("jobs", "%RETRY%workers", "%DLQ%workers");
        String file = files.resolve("all.jsonl").toString();
        try (var first = start("from" + option);
                var second = start("to" + option)) {
            run(first, ExitCodes.OK, "import", "--from-rocketmq", source.address());
            first.call("subscription create", "topic", topics.get(2), "name", "workers@%DLQ%workers", "kind", "group");
            await().until(() -> backlog(first, "workers", "%DLQ%workers", 0).size() == 2);
            run(first, ExitCodes.OK, "export", option, "--file", file);
            if (option.equals("--selector=")) {
                assertThat(run(second, ExitCodes.USAGE, "import", file)).contains("'workers@jobs' --kind group");
                for (String topic : topics)
                    second.call("subscription create", "topic", topic, "name", "workers@" + topic, "kind", "group");
            }
            run(second, ExitCodes.OK, "import", file);

            for (String topic : topics) {
                call(second, 15, "workers", topic, 0, 1); // a running consumer repeats its last commit
                assertThat(pull(second, "workers", topic, 0, 1)).as(topic).isEmpty();
                assertThat(bodies(backlog(second, "workers", topic, 0)))
                        .hasSize(2)
                        .isEqualTo(bodies(backlog(first, "workers", topic, 0)));
            }
        }
    }

    private static AdministeredBroker start(String name) throws Exception {
        return new AdministeredBroker(directory.resolve(name), "rocketmq.port=0", "rocketmq.brokerName=a").start();
    }

    private void fillWithFailures(String topic, String group) throws IOException {
        String retries = "%RETRY%" + group;
        for (String name : List.of(topic, retries, retries + "_" + topic, "%DLQ%" + group)) source.create(name, 0);
        for (String body : List.of("consumed", "pending")) source.store(topic, 0, NOW, body, Map.of());
        for (String body : List.of("consumed", "retry"))
            source.store(retries, 0, NOW, body, Map.of("RETRY_TOPIC", topic));
        source.store(retries + "_" + topic, 0, NOW, "popped", Map.of());
        source.store("%DLQ%" + group, 0, NOW, "dead", Map.of("RETRY_TOPIC", topic));
        source.commit(group, topic, "{0:1}");
        source.commit(group, retries, "{0:1}");
    }

    private String migrate(int exitCode, String... options) {
        Stream<String> words =
                Stream.concat(Stream.of("import", "--from-rocketmq", source.address()), Stream.of(options));
        return run(broker, exitCode, words.toArray(String[]::new));
    }

    private static String run(AdministeredBroker on, int exitCode, String... words) {
        AdministeredBroker.Ran ran = on.larchmq(words);
        assertThat(ran.exitCode()).as("%s", ran).isEqualTo(exitCode);
        return ran.out() + ran.err();
    }

    /** The offset and body of each message from the group's offset on. */
    private static List<String> backlog(AdministeredBroker on, String group, String topic, int queue)
            throws IOException {
        long offset = call(on, 14, group, topic, queue, 0).fields().number("offset", -1);
        return pull(on, group, topic, queue, offset).stream()
                .map(message -> message.offset() + " "
                        + UTF_8.decode(message.decode(queue).body()))
                .toList();
    }

    private static List<String> bodies(List<String> backlog) {
        return backlog.stream().map(each -> each.split(" ")[1]).toList();
    }

    private static List<PulledMessage> pull(AdministeredBroker on, String group, String topic, int queue, long offset)
            throws IOException {
        return PulledMessage.decodeAll(call(on, 11, group, topic, queue, offset).body());
    }

    /** Accepts the refusal of a commit, and a pull without messages. */
    private static RemotingClient.Response call(
            AdministeredBroker on, int code, String group, String topic, int queue, long offset) throws IOException {
        var fields = Json.of("consumerGroup", group, "topic", topic, "queueId", queue, "maxMsgNums", 32);
        fields.putAll(Json.of("queueOffset", offset, "commitOffset", offset, "sysFlag", 4, "subscription", "*"));
        String address = "127.0.0.1:" + on.protocolPort("rocketmq.port");
        try (var client = new RemotingClient(address, new RemotingClient.Security("", "", null))) {
            return client.call("answer", code, fields, code == 15 ? new int[] {1} : new int[] {19, 20, 21});
        }
    }
}
