package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.cluster.member.ClusterSettings;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.slf4j.LoggerFactory;

@Tag("slow")
class RestoredShardsTest {
    @TempDir
    Path directory;

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void captureLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        root.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        root.detachAppender(log);
    }

    /** The silent seed stands for a broker that is starting at the same time. */
    @Test
    void aRehearsalUnderAnotherNameLeavesTheLiveClusterAlone() throws Exception {
        try (var main = AdministeredBroker.leader(directory.resolve("main"));
                var b = main.shard("b", directory.resolve("b"));
                var silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            fillAndBackUp(main);
            try (var copyOfB = restore("rehearsal", "b", "127.0.0.1:" + silent.getLocalPort());
                    var copy = restore("rehearsal", "main", copyOfB.clusterAddress(), b.clusterAddress())) {
                assertThat(log.list).noneMatch(line -> line.getMessage().contains("LMQ575"));
                eventually(
                        () -> assertThat(copy.larchmq("check", "ready").out()).contains("refuses clients"));
                eventually(() -> run(copy, "shard replace main"));
                eventually(() -> run(copy, "shard replace b"));
                eventually(() -> run(copy, "destination show topic://t"));
                assertThat(copy.unsettled("topic://t")).isEqualTo(1);
                run(copy, "subscription delete audit --yes");

                assertThat(main.unsettled("topic://t")).isEqualTo(1);
                run(main, "check shards");
            }
        }
    }

    @Test
    void aConflictingBacklogIsSavedAndPurgedBeforeTheReplacement() throws Exception {
        try (var main = AdministeredBroker.leader(directory.resolve("main"))) {
            try (var b = main.shard("b", directory.resolve("b"))) {
                fillAndBackUp(main);
                run(b, "subscription delete audit --yes");
                run(b, "subscription create t audit --selector a=1");
            }
            try (var restored = restore("test", "b", main.clusterAddress())) {
                String purge = "destination purge 'topic://t' --subscription 'audit' --shard b";
                eventually(() ->
                        assertThat(main.larchmq("shard", "replace", "b").err()).contains(purge));

                Path saved = directory.resolve("saved.jsonl");
                run(restored, "export --shard b topic://t --file " + saved);
                assertThat(saved).content().contains("payment");
                run(restored, purge.replace("'", "") + " --yes");
                assertThat(restored.get("/health/ready").statusCode()).isEqualTo(503);
                run(main, "shard replace b");
                eventually(() ->
                        assertThat(restored.get("/health/ready").statusCode()).isEqualTo(200));
            }
        }
    }

    /** The returning shard knows only the first replacement of main, so the second one has to be repeated. */
    @Test
    void theCheckNamesTheReplacementOfMainInsteadOfTheRemovalOfARunningShard() throws Exception {
        AdministeredBroker original = AdministeredBroker.leader(directory.resolve("main"));
        try (var b = original.shard("b", directory.resolve("b"))) {
            try (original) {
                fillAndBackUp(original);
                run(original, "backup " + directory.resolve("copy"));
            }
            try (var first = b.prepareShard("main", directory.resolve("copy")).start()) {
                eventually(() -> run(first, "shard replace main"));
                eventually(() -> run(b, "check shards"));
            }
        }
        try (var main = restore("test", "main")) {
            eventually(() -> run(main, "shard replace main --force"));
            try (var b = main.prepareShard("b", directory.resolve("b")).start()) {
                eventually(
                        () -> assertThat(main.larchmq("shard", "list").out()).contains("larchmq shard replace main"));

                assertThat(main.larchmq("check", "shards").out())
                        .contains("larchmq shard replace main")
                        .doesNotContain("start shard", "shard remove");
                eventually(() -> run(main, "shard replace main"));
                eventually(() -> run(main, "check shards"));
                eventually(() -> run(b, "check shards"));
            }
        }
    }

    private void fillAndBackUp(AdministeredBroker main) throws Exception {
        eventually(() -> run(main, "check shards"));
        run(main, "placement set t --shards b");
        run(main, "subscription create t audit");
        main.call("message send", "destination", "topic://t", "text", "payment");
        log.list.clear();
        run(main, "backup --all-shards " + directory.resolve("set"));
        assertThat(log.list).noneMatch(line -> line.getLoggerName().endsWith("StoreRecovery"));
    }

    private AdministeredBroker restore(String cluster, String shard, String... seeds) throws Exception {
        var settings = new ClusterSettings(cluster, true, List.of(seeds), 0, 1, 8).withShard(shard);
        return AdministeredBroker.prepareMember(directory.resolve("set").resolve(shard), settings, Broker::start)
                .start();
    }

    private static void run(AdministeredBroker broker, String command) {
        Ran ran = broker.larchmq(command.split(" "));
        assertThat(ran.exitCode()).as("%s: %s", command, ran).isZero();
    }

    private static void eventually(Runnable assertion) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion::run);
    }
}
