package org.larchmq.ra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TopicConnectionFactory;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.LocalTransaction;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.security.PasswordCredential;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import javax.security.auth.Subject;
import javax.transaction.xa.XAResource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.checker.waiting.Await;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Schedule;
import org.larchmq.jms.extension.TransactionalProducer;
import org.larchmq.ra.outbound.LarchManagedConnectionFactory;
import org.larchmq.ra.outbound.LarchManagedQueueConnectionFactory;
import org.larchmq.ra.outbound.LarchManagedTopicConnectionFactory;

/** Connections of applications: what the Connectors and Jakarta EE specifications demand of handles and their pool. */
@Timeout(60)
class OutboundTest {
    @TempDir
    static Path store;

    private final TransactionManager transactions = TestServer.transactions();
    private final TestPool pool = new TestPool();
    private EmbeddedLarchMQ broker;
    private LarchManagedConnectionFactory managed;
    private ConnectionFactory factory;

    @BeforeAll
    static void configure() throws Exception {
        TestServer.configureTransactions(store);
    }

    @BeforeEach
    void start() throws Exception {
        broker = EmbeddedLarchMQ.inMemory();
        LarchResourceAdapter adapter = new LarchResourceAdapter();
        adapter.setUrl(broker.uri());
        managed = new LarchManagedConnectionFactory();
        managed.setResourceAdapter(adapter);
        factory = (ConnectionFactory) managed.createConnectionFactory(pool);
    }

    @AfterEach
    void stop() throws Exception {
        pool.close();
        broker.close();
    }

    private void send(String text) {
        try (JMSContext context = factory.createContext()) {
            context.createProducer().send(context.createQueue("q"), text);
        }
    }

    private String received() {
        try (JMSContext context = broker.connectionFactory().createContext()) {
            return context.createConsumer(context.createQueue("q")).receiveBodyNoWait(String.class);
        }
    }

    @Test
    void whatIsSentInATransactionGoesWithIt() throws Exception {
        transactions.begin();
        send("a");
        send("b");
        assertThat(received()).isNull();
        transactions.commit();
        assertThat(received()).isEqualTo("a");
        assertThat(received()).isEqualTo("b");
        transactions.begin();
        send("c");
        transactions.rollback();
        assertThat(received()).isNull();
    }

    @Test
    void theArgumentsOfASessionAreIgnored() throws Exception {
        transactions.begin();
        sendWith("a", false, Session.AUTO_ACKNOWLEDGE);
        assertThat(received()).isNull();
        transactions.commit();
        assertThat(received()).isEqualTo("a");
        sendWith("b", true, Session.SESSION_TRANSACTED);
        assertThat(received()).as("sent without a transaction").isEqualTo("b");
    }

    private void sendWith(String text, boolean transacted, int acknowledgeMode) throws JMSException {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(transacted, acknowledgeMode)) {
            session.createProducer(session.createQueue("q")).send(session.createTextMessage(text));
        }
    }

    @Test
    void withoutATransactionEverythingTakesEffectAtOnce() {
        send("a");
        assertThat(received()).isEqualTo("a");
        send("b");
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            assertThat(context.createConsumer(context.createQueue("q")).receiveBody(String.class, 10_000))
                    .isEqualTo("b");
        }
        assertThat(received()).isNull();
        assertThat(pool.made).as("connections to the broker").isOne();
    }

    @Test
    void aSessionIsTransactedOnlyInATransaction() throws Exception {
        transactions.begin();
        try (JMSContext context = factory.createContext()) {
            assertThat(context.getTransacted()).isTrue();
            assertThat(context.getSessionMode()).isEqualTo(JMSContext.SESSION_TRANSACTED);
        } finally {
            transactions.commit();
        }
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
            assertThat(session.getTransacted()).isFalse();
            assertThat(session.getAcknowledgeMode()).isEqualTo(Session.AUTO_ACKNOWLEDGE);
            assertThatThrownBy(session::commit).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(session::rollback).isInstanceOf(IllegalStateException.class);
            session.recover();
        }
    }

    @Test
    void theVendorExtensionsWorkThroughHandles() throws Exception {
        transactions.begin();
        try (JMSContext context = factory.createContext()) {
            LarchExtensions.of(context)
                    .send(
                            context.createQueue("q"),
                            List.of(context.createTextMessage("a"), context.createTextMessage("b")));
        }
        assertThat(received()).isNull();
        transactions.commit();
        assertThat(received()).isEqualTo("a");
    }

    @Test
    void aDelayedMessageIsCancelledThroughAHandle() throws Exception {
        try (JMSContext context = factory.createContext()) {
            Instant due = Instant.now().plusSeconds(3600);
            Message reminder = LarchMessages.deliverAt(context.createTextMessage("a"), due);
            context.createProducer().send(context.createQueue("q"), reminder);
            Schedule schedule = LarchExtensions.of(context).schedule();
            assertThat(schedule.cancel(reminder.getJMSMessageID())).isEqualTo(Schedule.Answer.CANCELLED);
        }
    }

    private static final class DecidesAsTold implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object decision) {
            return (Decision) decision;
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.UNKNOWN;
        }
    }

    @Test
    void aHalfMessageSentThroughAHandleIsNoPartOfTheServersTransaction() throws Exception {
        transactions.begin();
        try (JMSContext context = factory.createContext()) {
            Queue queue = context.createQueue("q");
            TransactionalProducer producer = LarchExtensions.of(context).transactional("shop", new DecidesAsTold());
            producer.send(queue, context.createTextMessage("never"), Decision.ROLLBACK);
            producer.send(queue, context.createTextMessage("a"), Decision.COMMIT);
        } finally {
            transactions.rollback();
        }
        assertThat(received()).isEqualTo("a");
        assertThat(received()).isNull();
    }

    @Test
    void anAdministeredQueueCanStandWhereverADestinationCan() throws JMSException {
        AdministeredQueue queue = new AdministeredQueue();
        queue.setName("q");
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession()) {
            var message = session.createTextMessage("a");
            message.setJMSReplyTo(queue);
            session.createProducer(queue).send(message);
            connection.start();
            assertThat(session.createConsumer(queue).receive(10_000).getJMSReplyTo())
                    .hasToString("queue://q");
        }
    }

    @Test
    void whatIsClosedDoesNotReachTheNextUser() throws JMSException {
        Connection first = factory.createConnection();
        Session session = first.createSession();
        Queue queue = session.createQueue("q");
        MessageProducer producer = session.createProducer(queue);
        MessageConsumer consumer = session.createConsumer(queue);
        first.start();
        first.close();
        try (Connection second = factory.createConnection()) {
            assertThat(pool.made).isOne();
            assertThatThrownBy(() -> producer.send(session.createMessage())).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(consumer::receiveNoWait).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(first::createSession).isInstanceOf(IllegalStateException.class);
            Session next = second.createSession();
            next.createProducer(queue).send(next.createTextMessage("a"));
            assertThat(next.createConsumer(queue).receive(200))
                    .as("the connection is not started")
                    .isNull();
        }
        assertThat(received()).isEqualTo("a");
    }

    @Test
    void whatThePlatformForbidsIsRefusedWithARemedy() throws JMSException {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession()) {
            assertThatThrownBy(connection::createSession).hasMessageContaining("at most one open session");
            assertThatThrownBy(connection::stop).hasMessageContainingAll("stop()", "6.7");
            assertThatThrownBy(() -> connection.setClientID("c")).hasMessageContaining("connection factory");
            assertThatThrownBy(() ->
                            session.createConsumer(session.createQueue("q")).setMessageListener(message -> {}))
                    .hasMessageContaining("message-driven bean");
        }
    }

    private static CompletionListener listener() {
        return new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                throw new AssertionError("nothing was sent");
            }

            @Override
            public void onException(Message message, Exception exception) {
                throw new AssertionError("nothing was sent");
            }
        };
    }

    @Test
    void nothingThatSection12_2ForbidsIsPossible() throws JMSException {
        CompletionListener told = listener();
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession();
                MessageConsumer consumer = session.createConsumer(session.createQueue("q"));
                MessageProducer producer = session.createProducer(session.createQueue("q"))) {
            Topic topic = session.createTopic("t");
            Message message = session.createMessage();
            List<ThrowingCallable> forbidden = List.of(
                    connection::createSession,
                    () -> connection.createConnectionConsumer(topic, null, null, 1),
                    () -> connection.createSharedConnectionConsumer(topic, "s", null, null, 1),
                    () -> connection.createDurableConnectionConsumer(topic, "s", null, null, 1),
                    () -> connection.createSharedDurableConnectionConsumer(topic, "s", null, null, 1),
                    () -> connection.setClientID("c"),
                    connection::stop,
                    () -> connection.setExceptionListener(null),
                    () -> session.setMessageListener(null),
                    session::getMessageListener,
                    session::run,
                    () -> consumer.setMessageListener(null),
                    consumer::getMessageListener,
                    () -> producer.send(message, told),
                    () -> producer.send(message, 2, 4, 0, told),
                    () -> producer.send(topic, message, told),
                    () -> producer.send(topic, message, 2, 4, 0, told));
            for (ThrowingCallable call : forbidden) assertThatThrownBy(call).hasMessageContaining("6.7");
        }
        try (JMSContext context = factory.createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
            List<ThrowingCallable> forbidden = List.of(
                    () -> context.createContext(JMSContext.AUTO_ACKNOWLEDGE),
                    () -> context.setClientID("c"),
                    context::stop,
                    () -> context.setExceptionListener(null),
                    () -> consumer.setMessageListener(null),
                    consumer::getMessageListener,
                    () -> context.createProducer().setAsync(listener()).send(context.createQueue("q"), "a"));
            for (ThrowingCallable call : forbidden) {
                assertThatThrownBy(call).isInstanceOf(JMSRuntimeException.class).hasMessageContaining("6.7");
            }
        }
    }

    @Test
    void aLostConnectionLeavesThePoolOnce() throws Exception {
        send("a");
        ManagedConnection idle = pool.free.iterator().next();
        assertThat(managed.getInvalidConnections(pool.free)).isEmpty();
        Connection second = factory.createConnection();
        Connection third = factory.createConnection();
        Session session = third.createSession();
        Queue queue = session.createQueue("q");
        second.close();
        broker.close();
        Await.until(
                "both connections are known as lost",
                () -> !managed.getInvalidConnections(Set.of(idle)).isEmpty() && pool.dropped() != 0);
        assertThatThrownBy(() -> session.createProducer(queue)).isInstanceOf(JMSException.class);
        assertThat(pool.dropped()).isOne();
    }

    @Test
    void aReusedConnectionReportsItsLoss() throws Exception {
        send("a");
        factory.createConnection();
        assertThat(pool.made).isOne();
        broker.close();
        Await.until("the pool is told", () -> pool.dropped() == 1);
    }

    @Test
    void twoHandlesShareOneConnectionAndItsTransaction() throws Exception {
        ManagedConnection shared = managed.createManagedConnection(null, null);
        pool.free.add(shared);
        List<Object> handles = List.of(shared.getConnection(null, null), shared.getConnection(null, null));
        shared.getLocalTransaction().begin();
        for (Object each : handles) {
            try (Connection handle = (Connection) each) {
                Session session = handle.createSession();
                session.createProducer(session.createQueue("q")).send(session.createTextMessage("shared"));
            }
        }
        assertThat(received()).isNull();
        shared.getLocalTransaction().commit();
        assertThat(List.of(received(), received())).containsOnly("shared");
    }

    @Test
    void queueAndTopicConnectionsSendAndReceive() throws Exception {
        var queues = new LarchManagedQueueConnectionFactory();
        queues.setUrl(broker.uri());
        try (var connection = ((QueueConnectionFactory) queues.createConnectionFactory(pool)).createQueueConnection()) {
            var session = connection.createQueueSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createSender(session.createQueue("q")).send(session.createTextMessage("sent"));
        }
        assertThat(received()).isEqualTo("sent");
        var topics = new LarchManagedTopicConnectionFactory();
        topics.setUrl(broker.uri());
        try (var connection = ((TopicConnectionFactory) topics.createConnectionFactory(pool)).createTopicConnection()) {
            var session = connection.createTopicSession(false, Session.AUTO_ACKNOWLEDGE);
            var subscriber = session.createSubscriber(session.createTopic("t"));
            connection.start();
            session.createPublisher(subscriber.getTopic()).publish(session.createTextMessage("published"));
            assertThat(subscriber.receive().getBody(String.class)).isEqualTo("published");
        }
    }

    @Test
    void aLostConnectionIsNotMatched() throws Exception {
        send("a");
        assertThat(managed.matchManagedConnections(pool.free, null, null)).isNotNull();
        broker.close();
        Await.until(
                "the loss is known",
                () -> !managed.getInvalidConnections(pool.free).isEmpty());
        assertThat(managed.matchManagedConnections(pool.free, null, null)).isNull();
    }

    @Test
    void aLocalTransactionIsOneOfTheBrokerAlone() throws Exception {
        Connection connection = factory.createConnection();
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(session.createQueue("q"));
        ManagedConnection behind = managed.createManagedConnection(null, null);
        behind.associateConnection(connection);
        LocalTransaction local = behind.getLocalTransaction();
        local.begin();
        producer.send(session.createTextMessage("a"));
        local.rollback();
        local.begin();
        producer.send(session.createTextMessage("b"));
        assertThat(received()).isNull();
        local.commit();
        assertThat(received()).isEqualTo("b");
        behind.destroy();
    }

    @Test
    void credentialsOfTheApplicationChooseTheConnection() throws Exception {
        try (EmbeddedLarchMQ guarded =
                EmbeddedLarchMQ.builder().user("ann", "secret").start()) {
            managed.setUrl(guarded.uri());
            try (Connection connection = factory.createConnection("ann", "secret")) {
                assertThat(connection.getMetaData()).isNotNull();
            }
            assertThatThrownBy(() -> factory.createConnection("ann", "wrong"))
                    .isInstanceOf(JMSSecurityException.class)
                    .hasMessageContaining(guarded.uri());
            assertThatThrownBy(() -> factory.createContext("ann", "wrong"))
                    .isInstanceOf(JMSSecurityRuntimeException.class);
            pool.close();
            pool.free.clear();
        }
    }

    @Test
    void credentialsOfTheServerGoBeforeThoseOfTheFactory() throws Exception {
        try (EmbeddedLarchMQ guarded =
                EmbeddedLarchMQ.builder().user("ann", "secret").start()) {
            managed.setUrl(guarded.uri());
            managed.setUserName("nobody");
            PasswordCredential ann = new PasswordCredential("ann", "secret".toCharArray());
            ann.setManagedConnectionFactory(managed);
            ManagedConnection made =
                    managed.createManagedConnection(new Subject(true, Set.of(), Set.of(), Set.of(ann)), null);
            assertThat(made.getMetaData().getUserName()).isEqualTo("ann");
            assertThat(managed.matchManagedConnections(Set.of(made), null, null))
                    .isNull();
            made.destroy();
        }
    }

    @Test
    void aPasswordInTheUrlIsNotShown() {
        managed.setUrl("tcp://127.0.0.1:1?user=ann&password=hidden");
        assertThatThrownBy(factory::createConnection)
                .hasMessageContaining("127.0.0.1:1")
                .hasMessageNotContaining("hidden");
        assertThat(factory.toString()).doesNotContain("hidden");
    }

    @Test
    void aTransactionThatTimedOutDoesNotReachTheNextUser() throws Exception {
        transactions.begin();
        send("late");
        TestServer.reap(transactions.suspend());
        send("next");
        assertThat(pool.made).isOne();
        assertThat(received()).isEqualTo("next");
    }

    /** A server may delist a connection when its handle is closed, and pool it before the transaction is over. */
    @ParameterizedTest
    @ValueSource(ints = {XAResource.TMSUCCESS, XAResource.TMSUSPEND})
    void aTransactionThatTimesOutAfterTheCleanupDoesNotReachTheNextUser(int delisting) throws Exception {
        ManagedConnection pooled = managed.createManagedConnection(null, null);
        pool.free.add(pooled);
        transactions.begin();
        transactions.getTransaction().enlistResource(pooled.getXAResource());
        try (Connection connection = (Connection) pooled.getConnection(null, null)) {
            Session session = connection.createSession();
            session.createProducer(session.createQueue("q")).send(session.createTextMessage("late"));
        }
        Transaction late = transactions.suspend();
        late.delistResource(pooled.getXAResource(), delisting);
        pooled.cleanup();

        TestServer.reap(late);
        send("next");

        assertThat(pool.made).isZero();
        assertThat(received()).isEqualTo("next");
    }

    /** Nobody sets a time-out for a local transaction, which would be rolled back after that of the user before. */
    @Test
    void theTimeoutOfATransactionDoesNotReachTheNextUser() throws Exception {
        ManagedConnection pooled = managed.createManagedConnection(null, null);
        pool.free.add(pooled);
        pooled.getXAResource().setTransactionTimeout(1);
        pooled.cleanup();
        assertThat(pooled.getXAResource().getTransactionTimeout()).isZero();
    }

    @Test
    void theConnectionsOfOneAdapterShareABranch() throws Exception {
        ManagedConnection one = managed.createManagedConnection(null, null);
        ManagedConnection other = managed.createManagedConnection(null, null);
        pool.free.addAll(List.of(one, other));
        assertThat(one.getXAResource().isSameRM(other.getXAResource())).isTrue();
    }

    @Test
    void aRefusedBodyDoesNotStayInThePool() {
        send("a");
        try (JMSContext context = factory.createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
            assertThatThrownBy(() -> consumer.receiveBody(byte[].class, 10_000))
                    .isInstanceOf(MessageFormatRuntimeException.class);
        }
        assertThat(received()).isEqualTo("a");
    }

    @Test
    void aProducerOutlivesTheConnectionThatItHasLeft() throws Exception {
        ManagedConnection left = managed.createManagedConnection(null, null);
        ManagedConnection next = managed.createManagedConnection(null, null);
        pool.free.add(next);
        try (Connection connection = (Connection) left.getConnection(null, null)) {
            Session session = connection.createSession();
            MessageProducer producer = session.createProducer(session.createQueue("q"));
            producer.setPriority(7);
            producer.setTimeToLive(3_600_000);
            next.associateConnection(connection);
            left.destroy();
            producer.send(session.createTextMessage("a"));
            assertThat(producer.getPriority()).isEqualTo(7);
            assertThat(producer.getTimeToLive()).isEqualTo(3_600_000);
        }
        assertThat(received()).isEqualTo("a");
    }

    /** WildFly keeps such a connection open, and takes a handle of it for each scan. */
    @Test
    void theConnectionForRecoveryLeavesTheClientIdToTheApplication() throws Exception {
        managed.setClientId("shop");
        checkThatOnlyTheApplicationIsShop();
    }

    @Test
    void theConnectionForRecoveryLeavesTheClientIdOfTheUrlToo() throws Exception {
        managed.setUrl(broker.uri() + (broker.uri().contains("?") ? "&" : "?") + "clientId=shop");
        checkThatOnlyTheApplicationIsShop();
    }

    private void checkThatOnlyTheApplicationIsShop() throws Exception {
        ManagedConnection before = managed.createManagedConnection(null, null);
        pool.free.add(before); // as a pool that is filled in advance
        ((Connection) before.getConnection(null, null)).close();

        try (Connection connection = factory.createConnection()) {
            assertThat(connection.getClientID()).isEqualTo("shop");
            ManagedConnection meanwhile = managed.createManagedConnection(null, null);
            pool.free.add(meanwhile);
            assertThat(meanwhile.getXAResource().recover(XAResource.TMSTARTRSCAN))
                    .isEmpty();
        }

        try (Connection again = factory.createConnection()) {
            assertThat(again.getClientID()).isEqualTo("shop");
        }
        assertThat(pool.made).isOne();
    }

    @Test
    void thePoolDoesNotWaitTheWholeTimeoutForABrokerThatIsDown() throws Exception {
        assertThat(attemptsToConnect("")).isEqualTo(7);
    }

    @Test
    void theUrlSaysHowOftenThePoolTriesToConnect() throws Exception {
        assertThat(attemptsToConnect("&startupMaxReconnectAttempts=10")).isEqualTo(11);
    }

    /** Closes every connection to a port, and counts them until the pool's factory gives up. */
    private int attemptsToConnect(String options) throws Exception {
        ServerSocket noBroker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        managed.setUrl("failover:(tcp://127.0.0.1:" + noBroker.getLocalPort()
                + ")?timeout=20s&initialReconnectDelay=1ms&maxReconnectDelay=1ms" + options);
        FutureTask<Integer> closing = new FutureTask<>(() -> {
            int attempts = 0;
            try {
                for (; ; attempts++) noBroker.accept().close();
            } catch (SocketException closed) {
                return attempts;
            }
        });
        new Thread(closing).start();
        try (noBroker) {
            assertThatThrownBy(() -> managed.createManagedConnection(null, null))
                    .isInstanceOf(ResourceException.class)
                    .hasMessageContaining("there is no connection to");
        }
        return closing.get();
    }
}
