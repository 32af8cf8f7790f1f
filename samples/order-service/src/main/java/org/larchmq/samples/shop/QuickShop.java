package org.larchmq.samples.shop;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.LocalBean;
import jakarta.ejb.SessionContext;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionManagement;
import jakarta.ejb.TransactionManagementType;
import jakarta.enterprise.concurrent.ManagedScheduledExecutorService;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.OutboxTable;
import org.larchmq.jms.extension.TransactionalProducer;

/**
 * Takes orders without a distributed transaction: LarchMQ stores the message first, and delivers it if, and only if, the
 * database has committed the order. When it gets no answer it asks, and for that this bean has a connection of its own: those
 * of the server's pool are gone when the question comes.
 */
@Singleton
@Startup
@LocalBean
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionManagement(TransactionManagementType.BEAN)
public class QuickShop implements LocalTransactionListener {
    private static final Logger LOG = Logger.getLogger(QuickShop.class.getName());
    private static final String BROKER =
            Objects.requireNonNullElse(System.getenv("LARCHMQ_URL"), "tcp://127.0.0.1:5680");

    private final OutboxTable outbox = new OutboxTable();

    @Resource(name = "jdbc/orders")
    private DataSource database;

    @Resource
    private SessionContext self;

    /** Not an EJB timer: after a crash, GlassFish's timer service delays the server's recovery by two minutes. */
    @Resource
    private ManagedScheduledExecutorService executor;

    private LocalTransactionListener listener;
    private Future<?> listening;
    private Connection broker;
    private TransactionalProducer producer;

    /** What goes into the database. */
    private record Order(String id, String customer) {}

    /** Returns whether the order is taken; if not, nobody hears of it. */
    public boolean place(String id, String customer) throws JMSException {
        connect();
        try (Session session = broker.createSession()) {
            TextMessage message = LarchMessages.ordered(session.createTextMessage(id), customer);
            return producer.send(session.createQueue("orders"), message, new Order(id, customer))
                    .isCommitted();
        }
    }

    /** Is there for the broker's questions, also before the first order; a broker that is away is tried again. */
    @PostConstruct
    void start() {
        // the server calls the bean, so that it has what belongs to it whichever thread asks
        listener = self.getBusinessObject(QuickShop.class);
        listening = executor.scheduleWithFixedDelay(this::listen, 10, 10, TimeUnit.SECONDS);
    }

    private void listen() {
        try {
            connect();
        } catch (JMSException | JMSRuntimeException e) {
            LOG.log(Level.INFO, "No broker answers questions about orders now: {0}", e.getMessage());
        }
    }

    private synchronized void connect() throws JMSException {
        if (broker != null) return;
        Connection made = new LarchConnectionFactory("failover:(" + BROKER + ")?timeout=5000").createConnection();
        producer = LarchExtensions.of(made).transactional("shop", listener);
        broker = made;
    }

    @PreDestroy
    void stop() {
        listening.cancel(true);
        disconnect();
    }

    private synchronized void disconnect() {
        try {
            if (broker != null) broker.close();
        } catch (JMSException e) {
            LOG.log(Level.FINE, "The connection to the broker did not close cleanly", e);
        }
    }

    @Override
    public Decision execute(HalfMessage half, Object argument) throws SQLException {
        try (var connection = database.getConnection()) {
            connection.setAutoCommit(false);
            try {
                insert(connection, (Order) argument);
                outbox.enter(connection, half.id());
            } catch (SQLException e) {
                connection.rollback(); // some pools would commit
                LOG.log(Level.INFO, "An order is not taken: {0}", e.getMessage());
                return Decision.ROLLBACK;
            }
            connection.commit(); // if it throws, the broker asks whether the order is there
            return Decision.COMMIT;
        }
    }

    private static void insert(java.sql.Connection connection, Order order) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO ORDERS VALUES (?, ?)")) {
            insert.setString(1, order.id);
            insert.setString(2, order.customer);
            insert.executeUpdate();
        }
    }

    @Override
    public Decision check(HalfMessage half) throws SQLException {
        return outbox.decide(database, half.id());
    }
}
