package org.larchmq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.jms.LarchConnectionFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** A failed commit concerns its own transaction, and not the next one that gets the same session. */
@Timeout(120)
@Tag("slow")
class FailedCommitTest {
    private static final String UNKNOWN = "may or may not be committed";

    private final EmbeddedLarchMQ broker = EmbeddedLarchMQ.inMemory();
    private final ServerSocket relay = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final String url = "failover:(tcp://127.0.0.1:" + relay.getLocalPort()
            + ")?sendTimeout=2s&connectTimeout=2s&timeout=1s&maxReconnectDelay=100ms";
    private final ApplicationContextRunner runner =
            Applications.runner().withPropertyValues("larchmq.broker-url=" + url);
    private volatile boolean losesReplies;

    FailedCommitTest() throws IOException {
        inBackground(this::accept);
    }

    @AfterEach
    void stop() throws IOException {
        relay.close();
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.jms.cache.enabled=true", "larchmq.pool.enabled=true"})
    void transactionsThatSendNothingCommitAfterAnUnknownOutcome(String reuse) {
        runner.withPropertyValues(reuse)
                .run(context -> assertNextTransactionCommits(
                        new JmsTransactionManager(context.getBean(ConnectionFactory.class))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionsThatSendNothingCommitWithoutTheStarter(boolean isLazy) {
        var cache = new CachingConnectionFactory(new LarchConnectionFactory(url));
        try {
            var manager = new JmsTransactionManager(cache);
            manager.setLazyResourceRetrieval(isLazy);
            assertNextTransactionCommits(manager);
        } finally {
            cache.destroy();
        }
    }

    @Test
    void withoutTheStarterOnlyTheApplicationsOwnCommitIsToldAgain() throws JMSException {
        var cache = new CachingConnectionFactory(new LarchConnectionFactory(url));
        var jms = new JmsTemplate(cache);
        try (TestDatabase database = new TestDatabase(TestDatabase.Product.H2);
                Connection connection = cache.createConnection()) {
            try (Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
                session.createProducer(session.createQueue("orders")).send(session.createTextMessage("order"));
                losesReplies = true;
                assertThatThrownBy(session::commit).hasMessageContaining(UNKNOWN);
                awaitReconnect(jms);
                assertThatThrownBy(session::commit).hasMessageContaining(UNKNOWN);
            }

            jms.setSessionTransacted(true); // Spring commits this session after the database
            new TransactionTemplate(new DataSourceTransactionManager(database.pool))
                    .executeWithoutResult(status -> jms.execute(Session::getTransacted));
        } finally {
            cache.destroy();
        }
    }

    private void assertNextTransactionCommits(JmsTransactionManager manager) {
        var transaction = new TransactionTemplate(manager);
        var jms = new JmsTemplate(manager.getConnectionFactory());
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    jms.convertAndSend("orders", "order");
                    losesReplies = true;
                }))
                .hasStackTraceContaining(UNKNOWN);
        awaitReconnect(jms);

        transaction.executeWithoutResult(status -> {});

        assertThat(new Queues(broker.uri().toString()).bodies("orders")).containsExactly("order");
    }

    @Test
    void theSameUserOfACachedSessionIsToldAgain() {
        runner.run(context -> {
            try (Connection connection =
                            context.getBean(ConnectionFactory.class).createConnection();
                    Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
                session.createProducer(session.createQueue("orders")).send(session.createTextMessage("order"));
                losesReplies = true;
                assertThatThrownBy(session::commit).hasMessageContaining(UNKNOWN);
                awaitReconnect(context.getBean(JmsTemplate.class));

                assertThatThrownBy(session::commit).hasMessageContaining(UNKNOWN);
            }
        });
    }

    private void awaitReconnect(JmsTemplate jms) {
        losesReplies = false;
        await().atMost(Applications.WAIT).ignoreExceptions().untilAsserted(() -> jms.convertAndSend("probes", "probe"));
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = relay.accept();
            Socket server = new Socket("127.0.0.1", broker.port());
            inBackground(() -> copy(client, server, false));
            inBackground(() -> copy(server, client, true));
        }
    }

    private void copy(Socket from, Socket to, boolean isReply) throws IOException {
        try (from;
                to) {
            byte[] bytes = new byte[8192];
            for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
                if (!isReply || !losesReplies) to.getOutputStream().write(bytes, 0, count);
            }
        }
    }

    private interface SocketWork {
        void run() throws IOException;
    }

    private static void inBackground(SocketWork work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // the test or one side has closed the socket
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
