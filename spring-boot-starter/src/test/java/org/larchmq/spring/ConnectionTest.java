package org.larchmq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.TransactionRolledBackException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.Broker;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.jms.ConnectionFactoryUnwrapper;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(120)
class ConnectionTest {
    private final ApplicationContextRunner runner = Applications.runner();

    @TempDir
    Path directory;

    static class IdleListener {
        @JmsListener(destination = "idle")
        void receive(String text) {}
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(HealthIndicator.class).health();
    }

    private static LarchConnectionFactory client(ApplicationContext context) {
        return (LarchConnectionFactory) ConnectionFactoryUnwrapper.unwrap(context.getBean(ConnectionFactory.class));
    }

    @Test
    void connectionsHaveTheNameOfTheApplicationUnlessTheUrlGivesOne() {
        var remote = runner.withPropertyValues("larchmq.broker-url=tcp://127.0.0.1:1");
        remote.run(context -> {
            assertThat(client(context).getApplicationName()).isEqualTo("shop");
            assertThat(context.getBean(ClientFactories.class).createInternal().getApplicationName())
                    .isEqualTo("shop");
        });
        remote.withPropertyValues("spring.application.name=" + "x".repeat(200))
                .run(context -> assertThat(client(context).getApplicationName()).hasSize(100));
        runner.withPropertyValues("larchmq.broker-url=tcp://127.0.0.1:1?applicationName=shop-7")
                .run(context -> assertThat(client(context).getApplicationName()).isEqualTo("shop-7"));
    }

    @Test
    void failoverIsOnByDefaultAndUrlOptionsAreKept() {
        var remote = runner.withPropertyValues(
                "larchmq.broker-url=tcp://broker:1?prefetch=7&startupMaxReconnectAttempts=-1");
        remote.run(context -> {
            assertThat(client(context).getUri()).startsWith("failover:(tcp://broker:1)");
            assertThat(client(context).getPrefetch()).isEqualTo(7);
            assertThat(client(context).getStartupMaxReconnectAttempts()).isEqualTo(-1);
            assertThat(client(context).getMaxReconnectAttempts()).isEqualTo(-1);
        });
        remote.withPropertyValues("larchmq.failover=false")
                .run(context ->
                        assertThat(client(context).getMaxReconnectAttempts()).isZero());
        runner.withPropertyValues("larchmq.broker-url=tcp://broker:1", "larchmq.failover=false")
                .run(context -> assertThat(client(context).isFailover()).isFalse());
    }

    @Test
    void connectionDetailsReplaceProperties() {
        LarchConnectionDetails details = () -> "tcp://details:1";
        runner.withPropertyValues(
                        "larchmq.broker-url=tcp://properties:1",
                        "larchmq.pool.enabled=true",
                        "larchmq.pool.max-connections=3")
                .withBean(LarchConnectionDetails.class, () -> details)
                .run(context -> {
                    assertThat(client(context).getUri()).contains("details:1");
                    assertThat(context.getBean(JmsPoolConnectionFactory.class).getMaxConnections())
                            .isEqualTo(3);
                });
    }

    /** A container that recovers would return sessions to the pool while its other threads are still using them. */
    @Test
    void listenersThatKeepTheirConnectionBypassThePool() {
        runner.withPropertyValues("larchmq.pool.enabled=true")
                .withBean(ThreeListeners.class)
                .run(context -> {
                    new JmsTemplate(client(context)).convertAndSend("a", "order");
                    await().atMost(Applications.WAIT)
                            .until(() -> context.getBean(ThreeListeners.class)
                                    .received
                                    .contains("order"));
                    assertThat(context.getBean(JmsPoolConnectionFactory.class).getNumConnections())
                            .isZero();
                });
    }

    @Test
    void applicationsOwnFactoryDisablesTheStarter() {
        runner.withBean(ConnectionFactory.class, () -> new LarchConnectionFactory("tcp://own:1"))
                .run(context -> assertThat(context)
                        .hasSingleBean(JmsTemplate.class)
                        .doesNotHaveBean(LarchConnectionDetails.class));
    }

    @ParameterizedTest
    @CsvSource({
        "larchmq.brokr-url=tcp://broker, larchmq.brokr-url",
        "larchmq.broker-url=tcp://shop:confidential@broker:port, port",
        "larchmq.pool.enabled=true, pooled-jms",
        "larchmq.mode=embedded, larchmq-embedded",
        "larchmq.ssl.bundle=missing, missing",
        "larchmq.outbox.retention=7, at least 1h"
    })
    void mistakeStopsTheStartWithAReason(String property, String reason) {
        runner.withClassLoader(new FilteredClassLoader(JmsPoolConnectionFactory.class, EmbeddedLarchMQ.class))
                .withPropertyValues(property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageNotContaining("confidential")
                        .rootCause()
                        .hasMessageContaining(reason));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void inMemoryBrokerIsAWarningOnlyIfNobodyAskedForIt(CapturedOutput output) {
        runner.withPropertyValues("larchmq.mode=embedded", "larchmq.broker-url=tcp://localhost:5680")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output.getAll()).containsPattern("INFO .*LMQ644").doesNotContain("larchmq.broker-url");

        runner.run(context -> assertThat(context).hasNotFailed());
        assertThat(output.getAll()).containsPattern("WARN .*LMQ644.*set larchmq.broker-url");
    }

    @Test
    void embeddedBrokerKeepsMessagesInItsDataDirectory() {
        runner.withPropertyValues("larchmq.embedded.data-directory=" + directory)
                .run(context -> context.getBean(LarchTemplate.class).send("kept", "order"))
                .run(context -> assertThat(Queues.of(context).bodies("kept")).containsExactly("order"));
    }

    @Test
    @Tag("slow")
    void sslBundleAndLoginAreUsed() throws Exception {
        TlsFiles files = SelfSigned.write(directory, List.of("localhost"), 2);
        String password = UUID.randomUUID() + "&%";
        Authenticator users =
                (user, given) -> CompletableFuture.completedFuture(user.equals("shop") && given.equals(password));
        BrokerSettings defaults = BrokerSettings.defaults(directory);
        BrokerSettings settings = defaults.with(defaults.network().withPort(0))
                .with(users)
                .with(new TlsSettings(0, files, TlsSettings.ClientCertificates.REQUIRED, false));
        try (Broker broker = Broker.startInMemory(settings, 64 << 20)) {
            var secured = runner.withPropertyValues(
                    "larchmq.broker-url=tls://localhost:" + broker.tlsPort(),
                    "larchmq.user=shop",
                    "larchmq.password=" + password,
                    "larchmq.ssl.bundle=mq",
                    "larchmq.health.timeout=60s",
                    "spring.ssl.bundle.pem.mq.truststore.certificate="
                            + files.certificate().toUri(),
                    "spring.ssl.bundle.pem.mq.keystore.certificate="
                            + files.certificate().toUri(),
                    "spring.ssl.bundle.pem.mq.keystore.private-key="
                            + files.key().toUri());
            secured.run(context -> {
                context.getBean(LarchTemplate.class).send("secure", "order");
                assertThat(context.getBean(JmsTemplate.class).receiveAndConvert("secure"))
                        .isEqualTo("order");
            });
            secured.withPropertyValues("larchmq.broker-url=tls://127.0.0.1:" + broker.tlsPort())
                    .run(context -> assertThat(health(context).toString())
                            .contains("DOWN", "127.0.0.1", "certificate")
                            .doesNotContain(password));
        }
    }

    /** Any wait for failover, which takes five minutes, exceeds the test's timeout. */
    @Test
    @Tag("slow")
    void healthStartAndShutdownDoNotWaitForAStoppedBroker() {
        try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.inMemory()) {
            runner.withPropertyValues("larchmq.broker-url=" + broker.uri())
                    .withBean(IdleListener.class)
                    .run(context -> {
                        await().atMost(Applications.WAIT)
                                .until(() -> health(context).getStatus().equals(Status.UP));
                        context.getBean(LarchTemplate.class).send("idle", "opens the cached connection");
                        broker.close();
                        assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
                    })
                    .run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.DOWN));
        }
    }

    @Test
    void cachedConnectionIsResetOnlyByItsOwnFailure() {
        try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.inMemory()) {
            runner.withPropertyValues("larchmq.broker-url=" + broker.uri(), "larchmq.failover=false")
                    .run(context -> {
                        CachingConnectionFactory cache = context.getBean(CachingConnectionFactory.class);
                        context.getBean(JmsTemplate.class).send("q", session -> {
                            cache.onException(new TransactionRolledBackException("reported by a listener container"));
                            return session.createTextMessage("order");
                        });
                        assertThat(Queues.of(context).bodies("q")).containsExactly("order");
                        broker.close();
                        await().atMost(Applications.WAIT).until(() -> !cache.isRunning());
                    });
        }
    }

    static class ThreeListeners {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @JmsListener(destination = "a")
        @JmsListener(destination = "b")
        @JmsListener(destination = "c")
        void receive(String text) {
            received.add(text);
        }
    }

    @Test
    @Tag("soak")
    void silentBrokerDelaysTheStartOnceAndListenersConnectLater() throws IOException {
        ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        int port = silent.getLocalPort();
        long start = System.nanoTime();
        try (silent) {
            runner.withPropertyValues("larchmq.broker-url=tcp://127.0.0.1:" + port + "?maxReconnectDelay=200ms")
                    .withBean(ThreeListeners.class)
                    .run(context -> {
                        silent.close();
                        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(29));

                        try (EmbeddedLarchMQ broker =
                                EmbeddedLarchMQ.builder().port(port).start()) {
                            for (String queue : List.of("a", "b", "c"))
                                context.getBean(LarchTemplate.class).send(queue, queue);
                            await().atMost(Applications.WAIT)
                                    .untilAsserted(() -> assertThat(context.getBean(ThreeListeners.class).received)
                                            .containsExactlyInAnyOrder("a", "b", "c"));
                            context.close();
                        }
                    });
        }
    }

    static class Relay {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        private final JmsTemplate jms;

        Relay(JmsTemplate jms) {
            this.jms = jms;
        }

        @JmsListener(destination = "a", concurrency = "2")
        void forward(String text) {
            jms.convertAndSend("b", text);
            if (text.equals("fails")) throw new IllegalStateException("thrown by the test");
        }

        @JmsListener(destination = "b")
        void receive(String text) {
            received.add(text);
        }

        @TopicListener(topic = "events", subscription = "audit")
        void audit(String text) {
            received.add(text);
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "'', spring.jms.client-id=shop-1, true",
        "'', spring.jms.client-id=shop-1, false",
        "?clientId=shop-1, spring.jms.cache.enabled=true, true",
        "?clientId=shop-1, larchmq.pool.enabled=true, true",
        "?clientId=shop-1, spring.jms.client-id=shop-1, false"
    })
    void listenersAndTemplatesWorkWithAClientIdAcrossARestart(String options, String property, boolean failover) {
        EmbeddedLarchMQ first =
                Applications.configure(EmbeddedLarchMQ.builder()).start();
        try (first;
                TestDatabase database = new TestDatabase(TestDatabase.Product.H2)) {
            int port = first.port();
            String url = "tcp://127.0.0.1:" + port;
            var transaction = new TransactionTemplate(new DataSourceTransactionManager(database.pool));
            runner.withPropertyValues("larchmq.broker-url=" + url + options, property, "larchmq.failover=" + failover)
                    .withBean(DataSource.class, () -> database.pool)
                    .withBean(Relay.class)
                    .run(context -> {
                        LarchTemplate larch = context.getBean(LarchTemplate.class);
                        BlockingQueue<String> received = context.getBean(Relay.class).received;
                        larch.send("a", "fails");
                        larch.send("a", "plain");
                        larch.send(OutboundMessage.toTopic("events", "event"));
                        transaction.executeWithoutResult(status -> larch.send("a", "outbox"));
                        await().atMost(Applications.WAIT)
                                .untilAsserted(() ->
                                        assertThat(received).containsExactlyInAnyOrder("plain", "event", "outbox"));
                        assertThat(health(context).getStatus()).isEqualTo(Status.UP);

                        first.close();
                        try (EmbeddedLarchMQ second =
                                EmbeddedLarchMQ.builder().port(port).start()) {
                            await().atMost(Applications.WAIT).ignoreExceptions().untilAsserted(() -> {
                                larch.send(OutboundMessage.toTopic("events", "later event"));
                                transaction.executeWithoutResult(status -> larch.send("a", "later"));
                                assertThat(received).contains("later", "later event");
                            });
                            context.close();
                            new LarchConnectionFactory(url + "?clientId=shop-1")
                                    .createConnection()
                                    .close();
                        }
                    });
        }
    }

    @Test
    void clientIdOfTheListenersDoesNotKeepAnotherInstanceFromSending() {
        try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.inMemory()) {
            var instance = runner.withPropertyValues("larchmq.broker-url=" + broker.uri(), "spring.jms.client-id=shop")
                    .withBean(IdleListener.class);
            instance.run(first -> instance.run(second -> {
                second.getBean(LarchTemplate.class).send("q", "order");
                assertThat(Queues.of(second).bodies("q")).containsExactly("order");
            }));
        }
    }

    static class ThreeSubscribers {
        @TopicListener(topic = "events", subscription = "a")
        void first(String text) {}

        @TopicListener(topic = "events", subscription = "b")
        void second(String text) {}

        @TopicListener(topic = "events", subscription = "c")
        void third(String text) {}
    }

    /** Each login takes six seconds, so a limit for each listener would add up to 54. */
    @Test
    @Tag("soak")
    void slowBrokerDelaysTheStartByTwentySecondsAtMost() throws Exception {
        var isSlow = new AtomicBoolean(true);
        Authenticator users = (user, password) ->
                new CompletableFuture<Boolean>().completeOnTimeout(true, isSlow.get() ? 6 : 0, TimeUnit.SECONDS);
        BrokerSettings defaults = BrokerSettings.defaults(directory);
        try (Broker broker = Broker.startInMemory(
                defaults.with(defaults.network().withPort(0)).with(users), 64 << 20)) {
            long start = System.nanoTime();
            runner.withPropertyValues(
                            "larchmq.broker-url=tcp://127.0.0.1:" + broker.port(),
                            "larchmq.user=shop",
                            "larchmq.password=secret")
                    .withBean(ThreeListeners.class)
                    .withBean(ThreeSubscribers.class)
                    .run(context -> {
                        isSlow.set(false);
                        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(35));

                        for (String queue : List.of("a", "b", "c"))
                            context.getBean(LarchTemplate.class).send(queue, queue);
                        await().atMost(Applications.WAIT)
                                .until(() -> context.getBean(ThreeListeners.class)
                                                .received
                                                .size()
                                        == 3);
                    });
        }
    }

    @Test
    void silentBrokerIsDown() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
            runner.withPropertyValues(
                            "larchmq.broker-url=tcp://127.0.0.1:" + silent.getLocalPort(),
                            "larchmq.health.timeout=200ms")
                    .run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.DOWN));
        }
    }
}
