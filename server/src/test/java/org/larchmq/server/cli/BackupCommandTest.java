package org.larchmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.server.Shop;
import org.larchmq.server.security.UsersFile;
import org.slf4j.LoggerFactory;

class BackupCommandTest {
    private static final String[] BUSY = {"store.segmentSize=1MiB", "store.checkpointInterval=10ms"};

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void backupsUnderLoadRestoreEveryConfirmedMessageAndTheUsers(boolean isCluster) throws Exception {
        Path data = directory.resolve("data");
        Map<Path, Integer> confirmedBefore = new LinkedHashMap<>();
        String password;
        try (var broker =
                isCluster ? AdministeredBroker.leader(data, BUSY) : new AdministeredBroker(data, BUSY).start()) {
            broker.addUser("ann", "viewer");
            password = broker.password;
            AtomicInteger confirmed = new AtomicInteger();
            AtomicBoolean stop = new AtomicBoolean();
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> load(broker, confirmed, stop), task -> new Thread(task).start());
            try {
                await("the broker relocates and deletes")
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> !Files.exists(data.resolve("commitlog/00000000000000000000.log")));
                for (int i = Boolean.getBoolean("soak") ? 30 : 2; i > 0; i--) {
                    Path backup = directory.resolve("backup" + i);
                    confirmedBefore.put(backup, confirmed.get());
                    assertSucceeds(broker.larchmq("backup", backup.toString()));
                }
            } finally {
                stop.set(true);
                load.get(2, TimeUnit.MINUTES);
            }
        }

        boolean asCluster = false;
        for (var backup : confirmedBefore.entrySet()) {
            try (var restored = asCluster
                            ? AdministeredBroker.leader(backup.getKey(), BUSY)
                            : new AdministeredBroker(backup.getKey()).start();
                    Shop shop = new Shop(restored.port())) {
                JMSConsumer kept = shop.context.createConsumer(shop.context.createQueue("kept"));
                for (int n = 0; n < backup.getValue(); n++)
                    assertThat(kept.receiveBody(String.class, 60_000)).isEqualTo("" + n);
                assertThat(restored.unsettled("passing"))
                        .as("acknowledged messages stay gone")
                        .isLessThanOrEqualTo(1);
                assertThat(restored.client("").logIn("ann", password).call("destination list", Map.of()))
                        .containsKey("items");
            }
            asCluster = !asCluster;
        }
    }

    @Test
    @Tag("slow")
    void aReplicaThatBecomesStandaloneHasTheUsersOfItsCluster() throws Exception {
        Path data = directory.resolve("data");
        try (var standalone = new AdministeredBroker(data).start()) {
            standalone.addUser("ann");
        }
        try (var cluster = AdministeredBroker.leader(data)) {
            cluster.addUser("bob");
            cluster.call("user remove", "user", "ann");
        }
        assertSucceeds(AdministeredBroker.run("cluster", "recover", "--accept-loss", "--standalone", "--data=" + data));
        try (var standalone = new AdministeredBroker(data).start()) {
            assertThat(standalone.larchmq("user", "list").out()).contains("bob").doesNotContain("ann");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("soak")
    void aClusterOnABackupWarnsIfItIgnoresChangesOfTheUsersFile(boolean isChanged) throws Exception {
        Path copy = directory.resolve("copy");
        try (var cluster = AdministeredBroker.leader(directory.resolve("data"))) {
            cluster.addUser("ann", "viewer");
            assertSucceeds(cluster.larchmq("backup", copy.toString()));
        }
        if (isChanged) assertSucceeds(AdministeredBroker.run("user", "remove", "ann", "--yes", "--data=" + copy));
        Logger logger = (Logger) LoggerFactory.getLogger("org.larchmq.broker.ClusterRules");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            try (var cluster = AdministeredBroker.leader(copy)) {
                cluster.addUser("bob");
            }
            AdministeredBroker.leader(copy).close();
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .filteredOn(line -> line.getMessage().contains("LMQ443"))
                .hasSize(isChanged ? 1 : 0);
    }

    @Test
    @Tag("slow")
    void dataThatReturnsToAClusterHasTheUsersOfTheStandaloneBroker() throws Exception {
        Path copy = directory.resolve("copy");
        try (var cluster = AdministeredBroker.leader(directory.resolve("data"))) {
            cluster.addUser("ann");
            assertSucceeds(cluster.larchmq("backup", copy.toString()));
        }
        Path second = directory.resolve("second");
        try (var standalone = new AdministeredBroker(copy).start()) {
            standalone.addUser("bob");
            standalone.call("user remove", "user", "ann");
            assertSucceeds(standalone.larchmq("backup", second.toString()));
        }
        for (Path data : List.of(copy, second)) {
            try (var cluster = AdministeredBroker.leader(data)) {
                assertThat(cluster.larchmq("user", "list").out())
                        .contains("bob")
                        .doesNotContain("ann");
            }
        }
    }

    @Test
    void aCopyWithoutItsFormatFileIsNotRepaired() throws Exception {
        Path backup = directory.resolve("backup");
        try (var broker = new AdministeredBroker(directory.resolve("data")).start()) {
            assertSucceeds(broker.larchmq("backup", backup.toString()));
        }
        Files.delete(backup.resolve("format"));

        Ran repair = AdministeredBroker.run("repair", "--data=" + backup);

        assertThat(repair.err()).contains("MISSING_FORMAT");
        assertThat(repair.exitCode()).isNotZero();
        assertThat(backup.resolve("manifest")).exists();
    }

    @Test
    void usersAreFoundWhereTheRunningBrokerHasThem() throws Exception {
        Path backup = directory.resolve("backup");
        try (var broker = new AdministeredBroker(
                        directory.resolve("data"), "security.usersFile=" + directory.resolve("elsewhere.yaml"))
                .start()) {
            broker.addUser("ann");
            assertSucceeds(broker.larchmq("backup", backup.toString()));
            assertThat(backup.resolve("restored")).isEmptyFile();
            assertThat(broker.larchmq("backup", backup.toString()).err()).contains("exists already");
            assertThat(broker.larchmq(
                                    "backup",
                                    broker.data.resolve("commitlog/copy").toString())
                            .err())
                    .contains("inside the data directory");
        }
        assertThat(new UsersFile(backup.resolve("users.yaml")).rules().findUser("ann"))
                .isPresent();
        assertSucceeds(AdministeredBroker.run("user", "list", "--data=" + backup));
        assertThat(backup.resolve("manifest")).exists();
        assertSucceeds(AdministeredBroker.run("role", "add", "auditor", "--data=" + backup));
        assertSucceeds(AdministeredBroker.run("verify", "--data=" + backup));
    }

    @Test
    void backupOfAStoppedBrokerSaysHowToFindItsUsers() throws Exception {
        String data = "--data=" + directory.resolve("data");
        String setting = "security.usersFile=" + directory.resolve("elsewhere.yaml");
        try (var broker = new AdministeredBroker(directory.resolve("data"), setting).start()) {
            broker.addUser("ann");
        }
        Files.delete(directory.resolve("data/broker.properties")); // as the process does when it stops

        assertThat(AdministeredBroker.run("backup", directory.resolve("first").toString(), data)
                        .out())
                .contains("0 users", "--config");
        assertThat(AdministeredBroker.run("backup", directory.resolve("second").toString(), data, "--set", setting)
                        .out())
                .contains("1 user")
                .doesNotContain("--config");

        Files.copy(directory.resolve("elsewhere.yaml"), directory.resolve("data/users.yaml")); // as after a restore
        assertThat(AdministeredBroker.run("backup", directory.resolve("third").toString(), data)
                        .out())
                .contains("1 user", "--config");
    }

    @Test
    void anIncompleteCopyIsRefusedUntilItsLossIsAccepted() throws Exception {
        Path backup = directory.resolve("backup");
        try (var broker = new AdministeredBroker(directory.resolve("data"), BUSY).start()) {
            broker.call("destination create", "destination", "orders");
            for (int i = 0; i < 20; i++)
                broker.call("message send", "destination", "orders", "text", "x".repeat(60_000));
            assertSucceeds(broker.larchmq("backup", backup.toString()));
        }
        assertSucceeds(AdministeredBroker.run("verify", "--data=" + backup));
        String last = "commitlog/00000000000001048576.log";
        for (String file : List.of(last, "commitlog/closed")) Files.delete(backup.resolve(file));

        assertThat(AdministeredBroker.run("verify", "--data=" + backup).exitCode())
                .isEqualTo(ExitCodes.DAMAGED);
        assertThat(AdministeredBroker.run("start", "--port=0", "--data=" + backup)
                        .err())
                .contains(last + " is missing", "larchmq repair");
        assertThat(AdministeredBroker.run("repair", "--data=" + backup).out()).contains(last);
        try (var restored = new AdministeredBroker(backup).start()) {
            assertThat(restored.unsettled("orders")).isBetween(1L, 19L);
        }
    }

    @Test
    void corruptionInTheLastSegmentIsNotTakenForItsEnd() throws Exception {
        Path data = directory.resolve("data");
        try (var broker = new AdministeredBroker(data).start();
                Shop shop = new Shop(broker.port())) {
            shop.send("orders", 100);
        }
        try (FileChannel segment =
                FileChannel.open(data.resolve("commitlog/00000000000000000000.log"), StandardOpenOption.WRITE)) {
            segment.write(ByteBuffer.wrap("corrupt".getBytes(UTF_8)), 5_000);
        }

        Ran ran = AdministeredBroker.run(
                "backup", "--data=" + data, directory.resolve("backup").toString());

        assertThat(ran.err()).contains("DAMAGED_ENTRY");
        assertThat(directory.toFile().list()).containsExactly("data");
    }

    private static void load(AdministeredBroker broker, AtomicInteger confirmed, AtomicBoolean stop) {
        try (Shop shop = new Shop(broker.port())) {
            JMSContext context = shop.context;
            JMSConsumer passing = context.createConsumer(context.createQueue("passing"));
            while (!stop.get()) {
                context.createProducer()
                        .send(context.createQueue("kept"), "" + confirmed.get())
                        .send(context.createQueue("passing"), new byte[30_000]);
                context.commit();
                confirmed.incrementAndGet();
                assertThat(passing.receive(60_000)).isNotNull();
            }
        }
    }

    private static void assertSucceeds(Ran ran) {
        assertThat(ran.exitCode()).as(ran.err()).isZero();
    }
}
