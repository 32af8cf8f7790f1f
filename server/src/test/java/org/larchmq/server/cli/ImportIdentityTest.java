package org.larchmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;

/** Files that were not written by this release's full export, which {@code RoundTripTest} covers. Each test has its own names. */
class ImportIdentityTest {
    @TempDir
    static Path directory;

    private static AdministeredBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new AdministeredBroker(directory.resolve("data"), "schedule.max=5", "limits.maxDestinations=50")
                .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aCreatedSubscriptionKeepsItsBacklogForItsConsumerAndIsNeverReplaced() throws Exception {
        String[] create = {"subscription", "create", "news.>", "desk", "--client=paper", "--selector=n > 0"};
        assertThat(ok(create, "--dry-run")).contains("Would create");
        assertThat(ok(create)).contains("Created");
        ok("import", file("{'destination':'topic://news.eu','properties':{'n':1},'body':'first'}"));

        assertThat(ok(create)).contains("exists already");
        assertThat(broker.larchmq("subscription", "create", "news.>", "desk", "--client=paper")
                        .exitCode())
                .isEqualTo(ExitCodes.CONFLICT);
        assertThat(broker.larchmq("subscription", "create", "news", "bad", "--selector=n >")
                        .exitCode())
                .isEqualTo(ExitCodes.USAGE);
        try (JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext()) {
            context.setClientID("paper");
            JMSConsumer desk = context.createDurableConsumer(context.createTopic("news.>"), "desk", "n > 0", false);
            assertThat(desk.receiveBody(String.class, 60_000)).isEqualTo("first");
        }
    }

    @Test
    void theBacklogsOfRelease03AreRetainedOnce() throws Exception {
        String line = "{'destination':'topic://old','subscription':'%s','clientId':'','id':'ID:7-%d','body':'m%2$d'}";
        String file =
                file(line.formatted("a", 1), line.formatted("a", 2), line.formatted("b", 1), line.formatted("b", 2));
        assertThat(refused("import", file)).contains("line 1: ", "larchmq subscription create 'topic://old' 'a'");
        ok("destination", "set", "topic://old", "retention.time", "1d");
        for (String name : List.of("a", "b", "c")) ok("subscription", "create", "old", name);

        ok("import", file);

        assertThat(bodies("topic://old", "subscription", "a")).containsExactly("m1", "m2");
        assertThat(bodies("topic://old", "subscription", "b")).containsExactly("m1", "m2");
        assertThat(bodies("topic://old", "subscription", "c")).isEmpty();
        assertThat(bodies("topic://old", "retained", true)).containsExactly("m1", "m2");
    }

    @Test
    void aDeadLetterReturnsOnlyToTheSubscriptionThatFailedIt() throws Exception {
        ok("subscription", "create", "fx.>", "events", "--client=billing");
        ok("subscription", "create", "fx.eur", "events", "--client=shipping");
        String line =
                "{'destination':'fx-dead','body':'%s','trail':{'origin':'topic://fx.eur','subscription':'events','reason':'bug'%s}}";

        assertThat(ok(
                        "import",
                        file(
                                line.formatted("named", ",'clientId':'billing'"),
                                line.formatted("of 0.3", ",'consumer':'billing (127.0.0.1:4711)'"),
                                line.formatted("ambiguous", ""),
                                line.formatted("unknown", ",'clientId':'sales'"),
                                line.formatted("orphaned", ",'clientId':'shipping','orphaned':true"))))
                .contains("Imported 5 messages; 2 dead letters cannot be redriven");
        broker.larchmq("message", "redrive", "fx-dead", "--yes");

        assertThat(bodies("topic://fx.>", "subscription", "events")).containsExactly("named", "of 0.3");
        assertThat(bodies("topic://fx.eur", "subscription", "events")).isEmpty();
        assertThat(bodies("fx-dead")).containsExactly("ambiguous", "unknown", "orphaned");
    }

    @Test
    void aDeadLetterPastItsTimeToLiveReachesTheSubscribersOfATopic() throws Exception {
        ok("subscription", "create", "late.invoices", "exact");
        ok("subscription", "create", "late.*", "wildcard");
        String file =
                file("{'destination':'DLQ','expiration':1000,'body':'x','trail':{'origin':'invoices','reason':'bug'}}");

        assertThat(ok("import", file, "--to=topic://late.invoices")).isEqualToIgnoringNewLines("Imported 1 message");

        assertThat(bodies("topic://late.invoices", "subscription", "exact")).containsExactly("x");
        try (JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext()) {
            JMSConsumer wildcard = context.createSharedDurableConsumer(context.createTopic("late.*"), "wildcard");
            assertThat(wildcard.receive(60_000).getJMSDestination()).hasToString("topic://late.invoices");
        }
    }

    @Test
    void theSummaryCountsMessagesThatNobodyWillReceive() throws Exception {
        ok("subscription", "create", "picky", "eu", "--selector=region = 'eu'");
        String file = file(
                "{'destination':'topic://picky','properties':{'region':'eu'}}",
                "{'destination':'topic://picky','properties':{'region':'us'}}",
                "{'destination':'topic://picky','subscription':'eu'}",
                "{'destination':'topic://unheard'}",
                "{'destination':'forgetful','consumed':true}",
                "{'destination':'forgetful','expiration':1000}");
        String counts = "6 messages, 1 of them already expired, 4 of them without a receiver";

        assertThat(ok("import", file, "--dry-run")).contains(counts);
        assertThat(ok("import", file)).contains(counts);
    }

    @Test
    void aLongHistoryIsNeitherPendingNorLimited() throws Exception {
        ok("destination", "set", "ledger", "retention.time", "1d");
        ok("destination", "set", "ledger", "limit.bytes", "10KiB");

        ok(
                "import",
                file(
                        "{'destination':'ledger','consumed':true}\n".repeat(1_100),
                        "{'destination':'ledger','body':'new'}"));

        assertThat(bodies("ledger")).containsExactly("new");
        assertThat(ok("seek", "ledger", "--to=beginning", "--yes")).contains("by 1,100 messages");
    }

    @Test
    void definitionsOnlyAddAndAreCheckedFirst() throws Exception {
        ok("destination", "set", "kept", "retention.time", "30d");
        ok("subscription", "create", "taken", "taken");
        String shorter = "{'define':'setting','destination':'kept','setting':'retention.time','value':'1d'}";

        assertThat(refused(
                                "import",
                                file(
                                        "{'define':'destination','destination':'never'}",
                                        "{'define':'subscription','destination':'topic://other','subscription':'taken'}",
                                        "{'define':'setting','destination':'never','setting':'limit.whenFull','value':'drop-oldest'}",
                                        "{'define':'destination','destination':'topic://$larchmq.trace'}",
                                        "{'define':'queue'}"))
                        .lines())
                .map(line -> line.substring(0, 7))
                .containsExactly("line 2:", "line 3:", "line 4:", "line 5:", "larchmq");
        assertThat(broker.items("destination list", "search", "never")).isEmpty();
        assertThat(broker.larchmq("import", file(shorter)).err()).contains("Kept retention.time=30d");
        assertThat(broker.items("destination settings"))
                .contains(Map.of("name", "retention.time", "value", "30d", "origin", "queue://kept"));
    }

    @Test
    void aDryRunNamesTheLineAtWhichAnImportWouldStop() throws Exception {
        ok("destination", "set", "small", "limit.messages", "3");
        String good = "{'destination':'plain'}\n".repeat(600);
        String temporary = "temporary-queue-x-" + UUID.randomUUID();
        String many = String.join(
                "\n",
                Stream.generate(() -> "{'destination':'" + UUID.randomUUID() + "'}")
                        .limit(50)
                        .toList());

        Map.of(
                        good + "{'destination':'plain','timestamp':1e999999999}",
                        "line 601: the number 1e999999999 of 'timestamp'",
                        good + "{'destination':'plain','timestamp':1e300}",
                        "line 601: 'timestamp' must be",
                        good + "{'destination':'" + temporary + "'}",
                        "line 601: '" + temporary + "' is reserved",
                        "{'destination':'plain','properties':{'id':12345678901234567890}}",
                        "of 'id' does not fit a long",
                        "{'destination':'small'}\n".repeat(9),
                        "line 4: queue://small would exceed limit.messages (3)",
                        "{'destination':'plain','deliveryTime':'2099-01-01T00:00:00Z'}\n".repeat(9),
                        "line 6: the message would exceed schedule.max",
                        many,
                        "would exceed limits.maxDestinations")
                .forEach((lines, error) -> assertThat(refused("import", file(lines), "--dry-run"))
                        .contains(error, "found 1 invalid line"));
    }

    @Test
    void gzipIsReadWhateverItsNameAndACutOffFileImportsNothing() throws Exception {
        String line = "{\"destination\":\"zipped\",\"body\":\"ä\"}\n";
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        members.write(gzip(line.getBytes(UTF_8)));
        members.write(gzip(line.getBytes(UTF_8)));

        assertThat(refused("import", file(Arrays.copyOf(members.toByteArray(), members.size() - 6))))
                .contains("gzip data is truncated");
        assertThat(refused("import", file("PK\3\4".getBytes(UTF_8)))).contains("this is a zip file");
        ok("import", file(members.toByteArray()));
        ok("import", file(gzip(line.getBytes(UTF_16))));

        assertThat(bodies("zipped")).containsExactly("ä", "ä", "ä");
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        }
        return compressed.toByteArray();
    }

    private static List<Object> bodies(String destination, Object... source) throws IOException {
        return broker
                .items(
                        "message browse",
                        Stream.concat(Stream.of("queue", destination), Stream.of(source))
                                .toArray())
                .stream()
                .map(each -> each.get("preview"))
                .toList();
    }

    /** Single quotes stand for double ones. */
    private static String file(String... lines) {
        return file(String.join("\n", lines).replace('\'', '"').getBytes(UTF_8));
    }

    private static String file(byte[] content) {
        try {
            return Files.write(directory.resolve(UUID.randomUUID() + ".jsonl"), content)
                    .toString();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String ok(String[] words, String more) {
        return ok(Stream.concat(Stream.of(words), Stream.of(more)).toArray(String[]::new));
    }

    private static String ok(String... words) {
        Ran ran = broker.larchmq(words);
        assertThat(ran.exitCode()).as(ran.err()).isZero();
        return ran.out();
    }

    private static String refused(String... words) {
        Ran ran = broker.larchmq(words);
        assertThat(ran.exitCode()).as(ran.toString()).isEqualTo(ExitCodes.USAGE);
        return ran.err();
    }
}
