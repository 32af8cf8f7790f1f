package org.larchmq.spring;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.OutboxTable;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.SpringTransactions;
import org.larchmq.jms.extension.TransactionalProducer;
import org.larchmq.message.ExtensionRules;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.UncategorizedDataAccessException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.SessionCallback;
import org.springframework.jms.support.JmsUtils;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Ties transactional messages to the transactions of a DataSource: enters their outbox rows, answers the broker's check-backs and
 * deletes old rows. It has its own broker connection, because a pool would close an idle one and leave check-backs unanswered.
 */
@NullMarked
final class JdbcOutbox implements InitializingBean, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcOutbox.class);
    private static final int CACHED_SESSIONS = 64;
    private static final long REGISTER_INTERVAL_SECONDS = 5;
    private static final long CLEANUP_INTERVAL_MINUTES = 10;

    private final DataSource dataSource;
    private final CachingConnectionFactory broker;
    private final String group;
    private final LarchProperties.Outbox settings;
    private final OutboxTables tables;
    private final LocalTransactionListener checkBack;
    private final ScheduledExecutorService scheduler;
    private volatile boolean registrationFailed;

    JdbcOutbox(DataSource dataSource, ConnectionFactory client, String group, LarchProperties.Outbox settings) {
        // transaction managers bind their connection under the target of this proxy
        this.dataSource = dataSource instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : dataSource;
        this.group = group;
        this.settings = settings;
        tables = new OutboxTables(this.dataSource, settings.table());
        checkBack = new OutboxCheckBack(tables, settings.retention(), Clock.systemUTC());
        broker = new CachingConnectionFactory(client);
        broker.setSessionCacheSize(CACHED_SESSIONS);
        var threads = new CustomizableThreadFactory("larchmq-outbox-");
        threads.setDaemon(true);
        scheduler = Executors.newScheduledThreadPool(2, threads);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the tasks log their own failures
    public void afterPropertiesSet() {
        if (settings.createTable()) tables.targets().forEach(this::createTableIfMissing);
        scheduler.scheduleWithFixedDelay(this::identifyDatabase, 0, REGISTER_INTERVAL_SECONDS, TimeUnit.SECONDS);
        scheduler.scheduleWithFixedDelay(this::register, 0, REGISTER_INTERVAL_SECONDS, TimeUnit.SECONDS);
        scheduler.scheduleWithFixedDelay(
                this::deleteOldRows, CLEANUP_INTERVAL_MINUTES, CLEANUP_INTERVAL_MINUTES, TimeUnit.MINUTES);
    }

    @Override
    public void destroy() {
        scheduler.shutdownNow();
        broker.destroy();
    }

    DataSourceTransactions.Position position() {
        return DataSourceTransactions.positionOf(dataSource);
    }

    /** Whether the connection of the DataSource's transaction can roll a row back. */
    boolean isTransactionOpen() {
        try {
            return !transactionConnection().getAutoCommit();
        } catch (SQLException e) {
            throw translated("Cannot join the transaction", e);
        }
    }

    /** The transaction manager releases it. */
    private Connection transactionConnection() {
        return DataSourceUtils.getConnection(dataSource);
    }

    <T> T execute(SessionCallback<T> action) {
        try (var connection = broker.createConnection();
                Session session = connection.createSession()) {
            return Objects.requireNonNull(action.doInJms(session));
        } catch (JMSException e) {
            throw JmsUtils.convertJmsAccessException(e);
        }
    }

    /** Stores the messages, and leaves their delivery to the current transaction. Call it within {@link #execute}. */
    void send(Session session, List<Outgoing> messages) throws JMSException {
        messages.get(0).message().setStringProperty(ExtensionRules.OUTBOX, locate().toString());
        HalfMessage half = producer(session).prepare(messages);
        try {
            tables.table().enter(transactionConnection(), half.id());
        } catch (SQLException e) {
            RuntimeException failure = translated("Cannot insert into the outbox table " + settings.table(), e);
            try {
                half.rollback();
            } catch (JMSRuntimeException notRolledBack) {
                failure.addSuppressed(notRolledBack); // the broker checks back
            }
            throw failure;
        }
        SpringTransactions.join(half);
    }

    private OutboxLocation locate() {
        try {
            return tables.locate(transactionConnection());
        } catch (SQLException e) {
            throw translated("Cannot locate the outbox table " + settings.table(), e);
        }
    }

    private void identifyDatabase() {
        try {
            tables.identifyOnlyDatabase();
        } catch (SQLException | RuntimeException e) {
            LOG.debug("The outbox's database is not reachable yet", e); // until then, messages name it by its URL
        }
    }

    private TransactionalProducer producer(Session session) {
        return LarchExtensions.of(session).transactional(group, checkBack);
    }

    private static RuntimeException translated(String task, SQLException e) {
        RuntimeException known = new SQLExceptionSubclassTranslator().translate(task, null, e);
        return known != null ? known : new UncategorizedDataAccessException(task + ": " + e.getMessage(), e) {};
    }

    /** Joins the producer group. Sends nothing unless the connection is new. */
    private void register() {
        try {
            execute(this::producer);
            registrationFailed = false;
        } catch (RuntimeException e) {
            if (!registrationFailed && !scheduler.isShutdown()) {
                LOG.warn(
                        "LMQ641 Cannot register for check-backs of group '{}'; retrying: {}",
                        group,
                        NestedExceptionUtils.getMostSpecificCause(e).toString());
            }
            registrationFailed = true;
        }
        if (scheduler.isShutdown()) broker.destroy(); // this attempt may have reopened the connection
    }

    /** Of a routing DataSource, only the tables in use are cleaned: other targets may be read replicas. */
    void deleteOldRows() {
        Set<OutboxLocation> locations = new HashSet<>(tables.used());
        if (locations.isEmpty() && !tables.isRouting())
            locations.add(new OutboxLocation(OutboxLocation.ONLY_DATABASE, ""));
        Instant before = Instant.now().minus(settings.retention());
        for (OutboxLocation location : locations) {
            try {
                tables.runAt(location, (table, connection) -> table.forgetBefore(connection, before));
            } catch (SQLException | RuntimeException e) {
                LOG.warn("LMQ642 Cannot delete old rows from {}; retrying later: {}", settings.table(), e.toString());
            }
        }
    }

    /** A failure does not stop the application, which may never send in a transaction. */
    private void createTableIfMissing(DataSource target) {
        try {
            tables.runOn(target, this::createIfMissing);
        } catch (SQLException | RuntimeException e) {
            LOG.warn(
                    "LMQ643 Cannot create the outbox table; transactional sends fail until it exists: {}",
                    e.getMessage());
        }
    }

    /** Returns whether this call has created the table. */
    private boolean createIfMissing(OutboxTable table, Connection connection) throws SQLException {
        if (tableExists(connection)) return false;
        try {
            table.create(connection);
            return true;
        } catch (SQLException e) {
            if (tableExists(connection)) return false; // another instance has created it
            throw new SQLException(e.getMessage() + ". Create it with: " + table.createStatement(connection), e);
        }
    }

    private boolean tableExists(Connection connection) {
        try (Statement select = connection.createStatement()) {
            return select.execute(
                    "SELECT HALF_ID FROM " + settings.table() + " WHERE 1 = 0"); // OutboxTable validated the name
        } catch (SQLException e) {
            return false;
        }
    }
}
