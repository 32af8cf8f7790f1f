package org.larchmq.servers;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.servers.process.ArtemisProcess;
import org.larchmq.servers.process.TestBed;
import org.larchmq.servers.speed.Course;
import org.larchmq.servers.speed.Lap;
import org.larchmq.servers.speed.Runner;
import org.larchmq.servers.speed.Start;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures message-driven beans in each server, beside those of Artemis. No part of the build:
 *
 * <pre>mvn -Pservers -DskipTests -Dskip.artemis=false verify -Dtest=SpeedRun</pre>
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SpeedRun {
    private static final Logger LOG = LoggerFactory.getLogger(SpeedRun.class);
    private static final int ROUNDS = Integer.getInteger("rounds", 9);
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("warmUpSeconds", 30));
    private static final String SERVER = System.getProperty("server");
    private static final int LOOP = 300, MANY = 20_000;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ArtemisProcess artemis = new ArtemisProcess();
    private TestBed bed;

    @BeforeAll
    void start() throws IOException {
        artemis.start();
        bed = TestBed.startForSpeed(SERVER, artemis);
    }

    @AfterAll
    void stop() {
        if (bed != null) bed.close();
        artemis.close();
    }

    private static String global(String name) {
        return SERVER.equals("wildfly") ? "java:/" + name : name;
    }

    private static String references(String adapter) {
        String factory =
                "<resource-ref><res-ref-name>%s</res-ref-name><res-type>%s</res-type><lookup-name>%s</lookup-name></resource-ref>";
        String queue = "<resource-env-ref><resource-env-ref-name>jms/%2$s</resource-env-ref-name>"
                + "<resource-env-ref-type>jakarta.jms.Queue</resource-env-ref-type>"
                + "<lookup-name>%1$s%2$s</lookup-name></resource-env-ref>";
        String own = global("jms/" + adapter + "/");
        return "<web-app xmlns='https://jakarta.ee/xml/ns/jakartaee' version='6.0'>"
                + factory.formatted("jms/broker", "jakarta.jms.ConnectionFactory", own + "broker")
                + factory.formatted("jdbc/orders", "javax.sql.DataSource", global("jdbc/orders"))
                + queue.formatted(own, "in") + queue.formatted(own, "out") + "</web-app>";
    }

    private static WebArchive application(String name, String adapter, int sessions) {
        String property = "<activation-config-property><activation-config-property-name>%s"
                + "</activation-config-property-name><activation-config-property-value>%s"
                + "</activation-config-property-value></activation-config-property>";
        return Applications.withAdapter(name + ".war", adapter, Runner.class, Course.class, Lap.class, Start.class)
                .setWebXML(new StringAsset(references(adapter)))
                .addAsWebInfResource(
                        new StringAsset("<ejb-jar xmlns='https://jakarta.ee/xml/ns/jakartaee' version='4.0'>"
                                + "<enterprise-beans><message-driven><ejb-name>Runner</ejb-name><activation-config>"
                                + property.formatted("destinationLookup", global("jms/" + adapter + "/in"))
                                + property.formatted("maxSession", sessions)
                                + "</activation-config></message-driven></enterprise-beans></ejb-jar>"),
                        "ejb-jar.xml")
                .addAsWebInfResource(
                        new StringAsset("<jboss:ejb-jar xmlns:jboss='urn:jboss:jakartaee:1.0'"
                                + " xmlns='https://jakarta.ee/xml/ns/jakartaee' version='4.0'><assembly-descriptor>"
                                + "<r:resource-adapter-binding xmlns:r='urn:resource-adapter-binding:2.0'>"
                                + "<ejb-name>Runner</ejb-name><r:resource-adapter-name>" + adapter
                                + "</r:resource-adapter-name></r:resource-adapter-binding></assembly-descriptor>"
                                + "</jboss:ejb-jar>"),
                        "jboss-ejb3.xml");
    }

    private void deploy(WebArchive application) {
        var file = bed.directory().resolve(application.getName());
        application.as(ZipExporter.class).exportTo(file.toFile(), true);
        bed.server().deploy(file);
    }

    /** Returns messages a second. */
    private double rate(String application, int messages, String text, int workMillis)
            throws IOException, InterruptedException {
        URI start = URI.create("http://127.0.0.1:%d/%s/start?messages=%d&text=%s&workMillis=%d"
                .formatted(bed.server().httpPort(), application, messages, text, workMillis));
        HttpResponse<String> answer =
                http.send(HttpRequest.newBuilder(start).build(), HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) throw new AssertionError(answer.body());
        return messages * 1e9 / Long.parseLong(answer.body());
    }

    /** Returns messages a second of as many consumers, each with a transacted session, in this process. */
    private double rateOfConsumers(int consumers, int workMillis) throws Exception {
        LarchConnectionFactory factory = new LarchConnectionFactory(bed.broker().url());
        ExecutorService threads = Executors.newFixedThreadPool(consumers);
        try (var connection = factory.createConnection()) {
            Session sending = connection.createSession(Session.SESSION_TRANSACTED);
            Queue queue = sending.createQueue("consumers");
            MessageProducer producer = sending.createProducer(queue);
            for (int i = 0; i < MANY; i++) producer.send(sending.createTextMessage(""));
            sending.commit();
            connection.start();
            CountDownLatch begin = new CountDownLatch(1);
            CountDownLatch left = new CountDownLatch(MANY);
            List<Future<?>> working = new ArrayList<>();
            for (int i = 0; i < consumers; i++) {
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                working.add(threads.submit(() -> {
                    begin.await();
                    // made now: their prefetch would hold all messages before the clock starts
                    consume(session, session.createConsumer(queue), left, workMillis);
                    return null;
                }));
            }
            long start = System.nanoTime();
            begin.countDown();
            left.await();
            double rate = MANY * 1e9 / (System.nanoTime() - start);
            for (Future<?> each : working) each.get();
            return rate;
        } finally {
            threads.shutdownNow();
        }
    }

    private static void consume(Session session, MessageConsumer consumer, CountDownLatch left, int workMillis)
            throws JMSException, InterruptedException {
        while (left.getCount() > 0) {
            if (consumer.receive(100) == null) continue;
            TimeUnit.MILLISECONDS.sleep(workMillis);
            session.commit();
            left.countDown();
        }
    }

    private static String median(String what, double[] rates) {
        double[] sorted = rates.clone();
        Arrays.sort(sorted);
        return "%s: %.0f/s (%.0f to %.0f)"
                .formatted(what, sorted[sorted.length / 2], sorted[0], sorted[sorted.length - 1]);
    }

    /** What a measurement does with one round. */
    private interface Round {
        double rate() throws Exception;
    }

    private static void compare(String one, Round first, String other, Round second, Duration warmUp) throws Exception {
        long warm = System.nanoTime() + warmUp.toNanos();
        do {
            first.rate();
            second.rate();
        } while (System.nanoTime() - warm < 0);
        double[] ours = new double[ROUNDS];
        double[] theirs = new double[ROUNDS];
        double[] ratios = new double[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            ours[i] = first.rate();
            theirs[i] = second.rate();
            ratios[i] = ours[i] / theirs[i];
        }
        Arrays.sort(ratios);
        LOG.info(
                "{}: {}; {}; ratio {}",
                SERVER,
                median(one, ours),
                median(other, theirs),
                "%.2f (%.2f to %.2f)".formatted(ratios[ROUNDS / 2], ratios[0], ratios[ROUNDS - 1]));
    }

    @Test
    void receiveInsertAndSendOnBesideArtemis() throws Exception {
        deploy(application("ours", "larchmq", 15));
        compareWith("Artemis", "artemis");
        if (SERVER.equals("wildfly")) compareWith("Artemis inside the server", "inside");
        bed.server().undeploy("ours.war");
    }

    private void compareWith(String other, String adapter) throws Exception {
        String name = "with-" + adapter;
        deploy(application(name, adapter, 15));
        compare("LarchMQ", () -> rate("ours", LOOP, "hello", 0), other, () -> rate(name, LOOP, "hello", 0), WARM_UP);
        bed.server().undeploy(name + ".war");
    }

    @Test
    void sixtyFourInstancesBesidePlainConsumers() throws Exception {
        deploy(application("many", "larchmq", 64));
        // without work the server's processor time decides; with work, whether all instances are kept busy
        for (int workMillis : new int[] {0, 5}) {
            compare(
                    "64 instances, " + workMillis + " ms of work",
                    () -> rate("many", MANY, "", workMillis),
                    "64 transacted consumers",
                    () -> rateOfConsumers(64, workMillis),
                    workMillis == 0 ? WARM_UP : Duration.ZERO);
        }
        bed.server().undeploy("many.war");
    }
}
