package org.larchmq.samples.extensions;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.larchmq.broker.settings.HalfSettings;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.embedded.junit.LarchMQExtension;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.OutboxTable;
import org.larchmq.jms.extension.Outcome;
import org.larchmq.jms.extension.TransactionalProducer;

/** A message is delivered if, and only if, its order is in the database, row by row, however the local transaction ends. */
@Timeout(120)
@Tag("slow")
class OrdersAgreeWithMessagesTest {
    private static final int SENDERS = 6, ORDERS_OF_EACH = 100;
    private static final long SOON = 10_000;
    private static final int CHECK_AFTER = 50, EXECUTE_TIMEOUT = 300;
    private static final String DATABASE = "jdbc:h2:mem:agree;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000";

    @RegisterExtension
    static final LarchMQExtension BROKER = new LarchMQExtension(EmbeddedLarchMQ.builder()
            .settings(settings -> settings.with(
                    new HalfSettings(CHECK_AFTER, EXECUTE_TIMEOUT, 100, HalfSettings.Undecided.DEAD_LETTER, 10_000))));

    /** How a local transaction ends. */
    private enum End {
        COMMITTED,
        ROLLED_BACK,
        /** It is committed, and nobody is told. */
        ANSWER_LOST,
        /** It has not begun. */
        FAILED_BEFORE,
        /** Somebody was asked about it before it has entered its id: it cannot commit any more. */
        TOO_LATE
    }

    private final OutboxTable outbox = new OutboxTable();
    private final Set<String> undecided = ConcurrentHashMap.newKeySet();
    private final ConcurrentHashMap<String, CountDownLatch> awaited = new ConcurrentHashMap<>();

    @BeforeEach
    void createTables() throws SQLException {
        try (Connection connection = DriverManager.getConnection(DATABASE);
                Statement statement = connection.createStatement()) {
            outbox.create(connection);
            statement.execute("CREATE TABLE ORDERS (MESSAGE VARCHAR(64) PRIMARY KEY)");
        }
    }

    private final class Orders implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object end) throws Exception {
            if (end == End.FAILED_BEFORE) throw new IllegalStateException("thrown by the test");
            if (end == End.TOO_LATE) {
                CountDownLatch asked = awaited.computeIfAbsent(half.id(), id -> new CountDownLatch(1));
                assertThat(asked.await(SOON, TimeUnit.MILLISECONDS)).isTrue();
            }
            try (Connection connection = DriverManager.getConnection(DATABASE);
                    PreparedStatement insert = connection.prepareStatement("INSERT INTO ORDERS VALUES (?)")) {
                connection.setAutoCommit(false);
                insert.setString(1, half.id());
                insert.executeUpdate();
                outbox.enter(connection, half.id()); // fails when it is too late
                if (end == End.ROLLED_BACK) connection.rollback();
                else connection.commit();
            }
            if (end == End.ANSWER_LOST) throw new IllegalStateException("thrown by the test");
            return end == End.ROLLED_BACK ? Decision.ROLLBACK : Decision.COMMIT;
        }

        @Override
        public Decision check(HalfMessage half) throws SQLException {
            try (Connection connection = DriverManager.getConnection(DATABASE)) {
                return outbox.decide(connection, half.id());
            } finally {
                awaited.computeIfAbsent(half.id(), id -> new CountDownLatch(1)).countDown();
            }
        }
    }

    private void send(int sender) {
        Random random = new Random(sender);
        try (JMSContext context = BROKER.connectionFactory().createContext()) {
            TransactionalProducer producer = LarchExtensions.of(context).transactional("shop", new Orders());
            for (int i = 0; i < ORDERS_OF_EACH; i++) {
                End end = random.nextInt(3) > 0 ? End.COMMITTED : End.values()[random.nextInt(End.values().length)];
                Message message = context.createTextMessage(end.name());
                Outcome outcome = producer.send(context.createQueue("shipping"), message, end);
                if (outcome.state() == Outcome.State.UNDECIDED) undecided.add(message.getJMSMessageID());
            }
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Set<String> orders() throws SQLException {
        Set<String> orders = new TreeSet<>();
        try (Connection connection = DriverManager.getConnection(DATABASE);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT MESSAGE FROM ORDERS")) {
            while (rows.next()) orders.add(rows.getString(1));
        }
        return orders;
    }

    @Test
    void whatIsDeliveredIsWhatIsInTheDatabase() throws Exception {
        try (JMSContext context = BROKER.connectionFactory().createContext()) {
            LarchExtensions.of(context).transactional("shop", new Orders()); // answers for senders that are gone
            List<CompletableFuture<Void>> senders = new ArrayList<>();
            for (int i = 0; i < SENDERS; i++) {
                int sender = i;
                senders.add(CompletableFuture.runAsync(() -> send(sender)));
            }
            for (CompletableFuture<Void> sender : senders) sender.get(100, TimeUnit.SECONDS);
            for (String half : undecided) {
                CountDownLatch asked = awaited.computeIfAbsent(half, id -> new CountDownLatch(1));
                assertThat(asked.await(SOON, TimeUnit.MILLISECONDS)).as(half).isTrue();
            }
            Set<String> orders = orders();
            Set<String> delivered = new TreeSet<>();
            JMSConsumer consumer = context.createConsumer(context.createQueue("shipping"));
            while (delivered.size() < orders.size()) {
                Message message = consumer.receive(SOON);
                assertThat(message).as("one of %d", orders.size()).isNotNull();
                assertThat(delivered.add(message.getJMSMessageID())).as("once").isTrue();
            }
            assertThat(consumer.receiveNoWait()).isNull();
            assertThat(delivered).isEqualTo(orders).hasSizeGreaterThan(SENDERS * ORDERS_OF_EACH / 2);
            assertThat(undecided).isNotEmpty();
        }
    }
}
