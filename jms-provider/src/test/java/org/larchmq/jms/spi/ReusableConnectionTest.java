package org.larchmq.jms.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionConsumer;
import jakarta.jms.IllegalStateException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.HalfSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.jms.destination.LarchQueue;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outgoing;

/** A connection that a pool gives to one user after the other. */
@Timeout(60)
class ReusableConnectionTest {
    @TempDir
    Path data;

    private Broker broker;
    private Connection connection;
    private Connection other;

    @BeforeEach
    void start() throws Exception {
        BrokerSettings settings = TestSettings.small(data);
        HalfSettings asksSoon = new HalfSettings(100, 60_000, 20, HalfSettings.Undecided.DEAD_LETTER, 1_000);
        broker = Broker.start(settings.with(asksSoon));
        LarchConnectionFactory factory = new LarchConnectionFactory("tcp://localhost:" + broker.port());
        connection = factory.createConnection();
        other = factory.createConnection();
        other.start();
    }

    @AfterEach
    void stop() throws Exception {
        connection.close();
        other.close();
        broker.close();
    }

    private void send(Queue queue, String text) throws JMSException {
        try (Session session = other.createSession()) {
            session.createProducer(queue).send(session.createTextMessage(text));
        }
    }

    private String receive(Queue queue) throws JMSException {
        try (Session session = other.createSession()) {
            Message message = session.createConsumer(queue).receive(5_000);
            return message == null ? null : message.getBody(String.class);
        }
    }

    @Test
    void resetGivesUnfinishedWorkBackAndKeepsTheSession() throws Exception {
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        Queue in = session.createQueue("in");
        Queue out = session.createQueue("out");
        send(in, "received");
        connection.start();
        MessageConsumer consumer = session.createConsumer(in);
        assertThat(consumer.receive(5_000)).isNotNull();
        session.createProducer(out).send(session.createTextMessage("sent"));
        ReusableConnection.of(connection).reset();

        assertThat(receive(in)).isEqualTo("received");
        assertThatThrownBy(consumer::receiveNoWait).isInstanceOf(IllegalStateException.class);
        session.createProducer(out).send(session.createTextMessage("later"));
        session.commit();
        assertThat(receive(out)).isEqualTo("later");
    }

    @Test
    void resetDeletesTemporaryDestinationsAndForgetsListeners() throws Exception {
        Session session = connection.createSession();
        TemporaryQueue temporary = session.createTemporaryQueue();
        session.createConsumer(temporary).setMessageListener(message -> {});
        connection.setExceptionListener(why -> {});
        ReusableConnection.of(connection).reset();

        assertThat(connection.getExceptionListener()).isNull();
        assertThatThrownBy(() -> send(temporary, "late")).isInstanceOf(InvalidDestinationException.class);
        assertThat(session.createConsumer(session.createQueue("q")).receiveNoWait())
                .as("receive() is possible again, and the connection is stopped")
                .isNull();
    }

    private static LocalTransactionListener answering(BlockingQueue<String> asked, String name) {
        return new LocalTransactionListener() {
            @Override
            public Decision execute(HalfMessage half, Object argument) {
                return Decision.UNKNOWN;
            }

            @Override
            public Decision check(HalfMessage half) {
                asked.add(name);
                return Decision.COMMIT;
            }
        };
    }

    @Test
    void resetLeavesQuestionsAboutHalfMessagesToOthers() throws Exception {
        BlockingQueue<String> asked = new LinkedBlockingQueue<>();
        LarchExtensions.of(connection).transactional("shop", answering(asked, "its last user"));
        ReusableConnection.of(connection).reset();
        Queue queue = new LarchQueue("q");
        try (JMSContext sender = new LarchConnectionFactory("tcp://localhost:" + broker.port()).createContext()) {
            LarchExtensions.of(sender)
                    .transactional("shop", answering(asked, "the sender"))
                    .prepare(List.of(new Outgoing(queue, sender.createTextMessage("a"))));
        }
        LarchExtensions.of(other).transactional("shop", answering(asked, "another connection"));

        assertThat(receive(queue)).isEqualTo("a");
        assertThat(asked).containsExactly("another connection");
    }

    @Test
    void resetEndsConnectionConsumers() throws Exception {
        Queue queue = connection.createSession().createQueue("q");
        ConnectionConsumer consumer = connection.createConnectionConsumer(queue, null, () -> null, 1);
        ReusableConnection.of(connection).reset();
        assertThatThrownBy(consumer::getServerSessionPool).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aConnectionThatWorksForABranchIsNotReset() throws Exception {
        LarchXAConnectionFactory factory = new LarchXAConnectionFactory("tcp://localhost:" + broker.port());
        try (XAConnection working = factory.createXAConnection()) {
            XASession session = working.createXASession();
            Queue queue = session.createQueue("q");
            XAResource resource = session.getXAResource();
            Xid branch = new BranchXid();
            resource.start(branch, XAResource.TMNOFLAGS);
            session.createProducer(queue).send(session.createTextMessage("a"));
            assertThatThrownBy(ReusableConnection.of(working)::reset)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("end the branch first");
            resource.end(branch, XAResource.TMSUCCESS);
            ReusableConnection.of(working).reset();
            resource.commit(branch, true);
            assertThat(receive(queue)).isEqualTo("a");
        }
    }

    private static final class BranchXid implements Xid {
        @Override
        public int getFormatId() {
            return 4712;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    @Test
    void aListenerCannotResetItsConnection() throws Exception {
        Session session = connection.createSession();
        Queue queue = session.createQueue("q");
        CompletableFuture<Throwable> refused = new CompletableFuture<>();
        session.createConsumer(queue).setMessageListener(message -> {
            try {
                ReusableConnection.of(connection).reset();
                refused.complete(null);
            } catch (JMSException e) {
                refused.complete(e);
            }
        });
        connection.start();
        send(queue, "a");
        assertThat(refused.get(10, TimeUnit.SECONDS)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aConnectionIsAliveUntilItIsClosedOrLost() throws Exception {
        ReusableConnection managed = ReusableConnection.of(connection);
        ReusableConnection lost = ReusableConnection.of(other);
        assertThat(managed.isAlive()).isTrue();
        connection.close();
        assertThat(managed.isAlive()).isFalse();
        assertThat(lost.isAlive()).isTrue();
        CompletableFuture<JMSException> told = new CompletableFuture<>();
        other.setExceptionListener(told::complete);
        broker.close();
        assertThat(told.get(10, TimeUnit.SECONDS)).isNotNull();
        assertThat(lost.isAlive()).isFalse();
    }

    @Test
    void anotherProvidersConnectionIsRefused() {
        Connection foreign = (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> null);
        assertThatThrownBy(() -> ReusableConnection.of(foreign))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("another provider");
    }
}
