package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.cluster.link.Question;
import org.larchmq.cluster.member.ClusterSettings;

/** What becomes of the logs of a cluster's brokers over time. All run in this process, with sockets and disks of their own. */
@Tag("slow")
class ClusterLogTest {
    private static final int SEGMENT_BYTES = 1 << 20;

    @TempDir
    private Path directory;

    private final List<Broker> brokers = new ArrayList<>();

    @AfterEach
    void stop() {
        for (Broker broker : brokers) broker.close();
    }

    @Test
    void aNewReplicaBeginsWhereTheLogDoesAndCanLead() throws Exception {
        Broker first = start("first", List.of());
        await("it leads", () -> status(first).contains("answers=leader"));
        send(first, "kept", 10);
        send(first, "passing", 3_000);
        assertThat(receive(first, "passing", 3_000)).isEqualTo(3_000);
        await("the log's beginning is deleted", () -> pass(first) && start(first) > 0);

        start("second", List.of(first.clusterAddress()));
        start("third", List.of(first.clusterAddress()));
        await("all are replicas", () -> status(first).contains("replicas=3"));
        assertThat(segments("second")).first().isNotEqualTo("00000000000000000000.log");

        send(first, "passing", 3_000);
        assertThat(receive(first, "passing", 3_000)).isEqualTo(3_000);
        await(
                "followers delete what the leader has deleted",
                () -> pass(first) && hasDeletedTo("second", start(leader())));

        // a follower that was too far behind has begun anew, and its vote counts only when it has caught up
        TestBrokers.awaitWholeLog(addresses());
        assertThat(first.stop()).isTrue();
        assertThat(receive(leader(), "kept", 10)).isEqualTo(10);
    }

    @Test
    void aMessageThatIsDamagedAtTheLeaderComesFromAnotherBroker() throws Exception {
        Broker first = start("first", List.of());
        start("second", List.of(first.clusterAddress()));
        await("both are replicas", () -> status(first).contains("replicas=2"));
        send(first, "kept", 10);
        send(first, "later", 3_000); // so that the first ones are read from the disk
        Path segment =
                directory.resolve("first/commitlog").resolve(segments("first").get(0));
        flip(segment, Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("x".repeat(1_000)));
        assertThat(receive(first, "kept", 10)).isEqualTo(10);
    }

    @Test
    void aFlippedBitInTheHeaderOfASegmentCostsAReplicaNothing() throws Exception {
        Broker first = start("first", List.of());
        send(first, "kept", 2_000);
        first.stop();
        flip(directory.resolve("first/commitlog").resolve(segments("first").get(0)), 33);
        assertThat(receive(start("first", List.of()), "kept", 2_000)).isEqualTo(2_000);
    }

    private static void flip(Path path, long position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int value = file.read();
            file.seek(position);
            file.write(value ^ 4);
        }
    }

    private Broker start(String name, List<String> seeds) throws Exception {
        BrokerSettings.Store store = new BrokerSettings.Store(
                BrokerSettings.Flush.SYNC, 20, SEGMENT_BYTES, 1 << 20, 1 << 20, 50, 1 << 20, 0);
        BrokerSettings settings =
                BrokerSettings.defaults(directory.resolve(name)).with(store);
        settings = settings.with(settings.network().withPort(0));
        ClusterSettings cluster = new ClusterSettings("test", seeds.isEmpty(), seeds, 0, 3, 1);
        brokers.add(Broker.startMember(settings, cluster, port -> {}));
        return brokers.get(brokers.size() - 1);
    }

    private List<String> addresses() {
        return brokers.stream().map(Broker::clusterAddress).toList();
    }

    private Broker leader() {
        return brokers.get(addresses().indexOf(TestBrokers.awaitLeader(addresses())));
    }

    /** A broker deletes while its log grows. */
    private static boolean pass(Broker broker) throws NamingException {
        send(broker, "passing", 400);
        return receive(broker, "passing", 400) == 400;
    }

    private boolean hasDeletedTo(String name, long offset) throws IOException {
        List<String> segments = segments(name); // none while it begins anew
        return !segments.isEmpty() && segments.get(0).compareTo("%020d.log".formatted(offset)) >= 0;
    }

    private static String status(Broker broker) throws IOException {
        return Question.ask(broker.clusterAddress(), "status", null);
    }

    private static long start(Broker leader) {
        return leader.status().logStartOffset();
    }

    private List<String> segments(String name) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(name).resolve("commitlog"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private static void await(String what, Callable<Boolean> holds) throws Exception {
        long deadline = System.nanoTime() + 90_000_000_000L;
        while (!holds.call()) {
            assertThat(System.nanoTime()).as(what).isLessThan(deadline);
            synchronized (what) {
                what.wait(20);
            }
        }
    }

    private static ConnectionFactory factory(Broker broker) throws NamingException {
        Hashtable<String, Object> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "org.larchmq.jms.LarchInitialContextFactory");
        environment.put(Context.PROVIDER_URL, "failover:(tcp://127.0.0.1:" + broker.port() + ")");
        return (ConnectionFactory) new InitialContext(environment).lookup("ConnectionFactory");
    }

    private static void send(Broker broker, String queue, int messages) throws NamingException {
        try (JMSContext context = factory(broker).createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue to = context.createQueue(queue);
            for (int i = 0; i < messages; i++) context.createProducer().send(to, "x".repeat(1_000));
            context.commit();
        }
    }

    private static int receive(Broker broker, String queue, int messages) throws NamingException {
        int received = 0;
        try (JMSContext context = factory(broker).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(queue));
            while (received < messages && consumer.receive(10_000) != null) received++;
        }
        return received;
    }
}
