package org.larchmq.jms.extension;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.TimeZone;
import javax.sql.DataSource;
import org.larchmq.jms.internal.time.Clock;

/**
 * Remembers in the application's own database how the local transactions of half messages have ended, so that a {@link
 * LocalTransactionListener} needs two lines:
 *
 * <pre>{@code
 * execute: outbox.enter(connection, half.id()); // in the business transaction, which then commits
 * check:   return outbox.decide(dataSource, half.id());
 * }</pre>
 *
 * <p>Who checks before the business transaction has entered its id takes the place of that id. The transaction cannot commit
 * any more then: its insert fails. Works with every database that has primary keys.
 */
public final class OutboxTable {
    private static final String COMMITTED = "C", ROLLED_BACK = "R";
    private static final String CONSTRAINT_VIOLATED = "23"; // class of SQLSTATE
    private static final String INVALID_TRANSACTION_STATE = "25000", QUERY_CANCELED = "57014";
    private static final int QUERY_TIMEOUT_SECONDS = 3, NETWORK_TIMEOUT_MILLIS = 15_000;
    private static final int SELECT_PAGE_ROWS = 20_000, DELETE_BATCH_ROWS = 500;

    private final String name;

    /** Uses the table {@code LARCH_OUTBOX}. */
    public OutboxTable() {
        this("LARCH_OUTBOX");
    }

    /** @param name letters, digits, underscores, and dots between a schema and its table */
    public OutboxTable(String name) {
        if (!name.matches("[A-Za-z_][A-Za-z0-9_]*(\\.[A-Za-z_][A-Za-z0-9_]*)*")) {
            throw new IllegalArgumentException("'" + name + "' is not the name of a table");
        }
        this.name = name;
    }

    private OutboxTable(String quotedSchema, String name) {
        this.name = quotedSchema + "." + name;
    }

    /**
     * Returns the table of this name in another schema, or in another database on MySQL and MariaDB. With a schema per tenant, a
     * check-back must read the table of the tenant that has sent the message.
     *
     * @param connection tells how the database quotes names
     * @param schema     as the database spells it, without quotes
     */
    public OutboxTable inSchema(Connection connection, String schema) throws SQLException {
        if (name.contains(".")) throw new IllegalStateException("the table name " + name + " already has a schema");
        String quote = connection.getMetaData().getIdentifierQuoteString();
        if (quote.isBlank()) return new OutboxTable(schema + "." + name);
        return new OutboxTable(quote + schema.replace(quote, quote + quote) + quote, name);
    }

    /**
     * The statement that creates the table on PostgreSQL, H2, Oracle and other databases with the standard {@code TIMESTAMP}.
     * For SQL Server, MySQL and MariaDB use {@link #createStatement(Connection)}.
     */
    public String createStatement() {
        return createStatement("TIMESTAMP");
    }

    /** The statement that creates the table and its index, in the dialect of the given database. */
    public String createStatement(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        // TIMESTAMP is a row version on SQL Server. On MySQL it ends in 2038 and depends on the session's time zone.
        if (product.contains("SQL Server")) return createStatement("DATETIME2");
        if (product.contains("MySQL") || product.contains("MariaDB"))
            return createStatement("DATETIME(3)") + " ENGINE=InnoDB";
        return createStatement();
    }

    /** A unique constraint is the only portable way to get an index from the same statement. */
    private String createStatement(String timestampType) {
        return "CREATE TABLE " + name
                + " (HALF_ID VARCHAR(64) NOT NULL PRIMARY KEY, OUTCOME CHAR(1) NOT NULL, ENTERED_AT " + timestampType
                + " NOT NULL, UNIQUE (ENTERED_AT, HALF_ID))";
    }

    /** Creates the table. @throws SQLException also when it is there already */
    public void create(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(createStatement(connection));
        }
    }

    /**
     * Enters a half message's id in the business transaction. The messages are delivered if, and only if, this row is committed.
     *
     * @throws SQLException when the connection is in auto-commit mode, or a check was faster: roll the business transaction back
     */
    public void enter(Connection transaction, String halfId) throws SQLException {
        OutboxRow.update(halfId, new OutboxRow(this, transaction)); // first: the caller may swallow an exception
        if (transaction.getAutoCommit()) {
            throw new SQLException(
                    "Cannot enter " + halfId + " in " + name
                            + ": the connection is in auto-commit mode, so the message would"
                            + " be delivered even after a rollback. Pass the connection of the business transaction (with Spring:"
                            + " DataSourceUtils.getConnection).",
                    INVALID_TRANSACTION_STATE);
        }
        insert(transaction, halfId, COMMITTED);
    }

    private void insert(Connection connection, String halfId, String outcome) throws SQLException {
        String sql = "INSERT INTO " + name + " (HALF_ID, OUTCOME, ENTERED_AT) VALUES (?, ?, ?)";
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            insert.setString(1, halfId);
            insert.setString(2, outcome);
            setInUtc(insert, 3, Instant.ofEpochMilli(Clock.SYSTEM.currentTimeMillis()));
            if (outcome.equals(COMMITTED)) insert.executeUpdate(); // under the business transaction's own timeout
            else withQueryTimeout(insert, insert::executeUpdate);
        }
    }

    private interface SqlCall<T> {
        T call() throws SQLException;
    }

    /** Restores a setting of a borrowed connection. A failure to do so does not hide an earlier exception. */
    private interface Restore extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    private static <T> T withQueryTimeout(Statement statement, SqlCall<T> call) throws SQLException {
        int before = statement.getQueryTimeout();
        statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
        try (Restore timeout = () -> statement.setQueryTimeout(before)) { // H2 applies it to the whole connection
            return call.call();
        }
    }

    /** A query timeout needs a server that still responds. */
    private static Restore limitNetworkWait(Connection connection) {
        try {
            int before = connection.getNetworkTimeout();
            if (before == 0) {
                connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
                return () -> connection.setNetworkTimeout(Runnable::run, before);
            }
        } catch (SQLException | UnsupportedOperationException | AbstractMethodError e) {
            // optional for drivers and pools; a broken connection fails again in the query
        }
        return () -> {};
    }

    private static Restore switchAutoCommit(Connection connection, boolean autoCommit) throws SQLException {
        if (connection.getAutoCommit() == autoCommit) return () -> {};
        connection.setAutoCommit(autoCommit);
        return () -> connection.setAutoCommit(!autoCommit);
    }

    /** The column has no time zone, and those of the database, its sessions and the applications may all differ. */
    private static void setInUtc(PreparedStatement statement, int parameter, Instant instant) throws SQLException {
        statement.setTimestamp(parameter, Timestamp.from(instant), new GregorianCalendar(TimeZone.getTimeZone("UTC")));
    }

    /** Decides as {@link #decide(Connection, String)} does, over a connection of its own. */
    public Decision decide(DataSource database, String halfId) throws SQLException {
        try (Connection connection = database.getConnection();
                Restore autoCommit = switchAutoCommit(connection, true)) { // some pools are set up without it
            return decide(connection, halfId);
        }
    }

    /**
     * Finds out how the business transaction of a half message has ended, and has it fail if it has not. Waits up to three
     * seconds for one that has entered its id and is still open.
     *
     * @param connection in auto-commit mode, not that of the business transaction
     * @throws IllegalArgumentException when the connection has a transaction, or would see what is not committed
     * @throws SQLException             when that wait times out or the database fails, so that the broker asks again
     */
    public Decision decide(Connection connection, String halfId) throws SQLException {
        if (!connection.getAutoCommit()) {
            throw new IllegalArgumentException(
                    "the connection has a transaction; take another one, in auto-commit mode");
        }
        if (connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
            throw new IllegalArgumentException(
                    "the connection reads what is not committed, and may never be; use the isolation READ_COMMITTED");
        }
        try (Restore networkTimeout = limitNetworkWait(connection)) {
            String outcome = find(connection, halfId);
            if (outcome == null) outcome = rollBack(connection, halfId);
            if (!outcome.equals(COMMITTED)) return Decision.ROLLBACK;
            OutboxRow.update(halfId, null);
            return Decision.COMMIT;
        } catch (SQLException e) {
            if (!(e instanceof SQLTimeoutException) && !QUERY_CANCELED.equals(e.getSQLState())) throw e;
            throw new SQLTimeoutException(
                    "Timed out checking " + halfId + " in " + name + "; its transaction is probably still open",
                    e.getSQLState(),
                    e);
        }
    }

    boolean isCommitted(Connection connection, String halfId) throws SQLException {
        return COMMITTED.equals(find(connection, halfId));
    }

    private String rollBack(Connection connection, String halfId) throws SQLException {
        try {
            insert(connection, halfId, ROLLED_BACK);
            return ROLLED_BACK;
        } catch (SQLException e) {
            boolean isTaken = e.getSQLState() != null && e.getSQLState().startsWith(CONSTRAINT_VIOLATED);
            String outcome = isTaken ? find(connection, halfId) : null;
            if (outcome == null) throw e;
            return outcome;
        }
    }

    /** Null when nobody has entered the id. */
    private String find(Connection connection, String halfId) throws SQLException {
        String sql = "SELECT OUTCOME FROM " + name + " WHERE HALF_ID = ?";
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setString(1, halfId);
            return withQueryTimeout(select, () -> {
                try (ResultSet rows = select.executeQuery()) {
                    return rows.next() ? rows.getString(1) : null;
                }
            });
        }
    }

    /**
     * Deletes what was entered before an instant, by the clock of the application that entered it. Rows are deleted by primary
     * key, because a range delete on MySQL locks gaps and blocks {@link #enter}. In auto-commit mode each batch is committed.
     *
     * @param instant so long ago that no business transaction from then runs and the broker has stopped asking
     * @return how many ids were deleted
     */
    public int forgetBefore(Connection connection, Instant instant) throws SQLException {
        int deleted = 0;
        List<String> previous = List.of();
        while (true) {
            List<String> ids = idsBefore(connection, instant);
            if (ids.equals(previous)) return deleted; // a snapshot keeps showing rows that another cleanup has deleted
            for (int from = 0; from < ids.size(); from += DELETE_BATCH_ROWS) {
                deleted +=
                        deleteAtomically(connection, ids.subList(from, Math.min(ids.size(), from + DELETE_BATCH_ROWS)));
            }
            if (ids.size() < SELECT_PAGE_ROWS) return deleted;
            previous = ids;
        }
    }

    private List<String> idsBefore(Connection connection, Instant instant) throws SQLException {
        List<String> ids = new ArrayList<>();
        try (PreparedStatement select =
                connection.prepareStatement("SELECT HALF_ID FROM " + name + " WHERE ENTERED_AT < ?")) {
            setInUtc(select, 1, instant);
            select.setMaxRows(SELECT_PAGE_ROWS);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) ids.add(rows.getString(1));
            }
        }
        Collections.sort(ids); // concurrent cleanups lock in the same order
        return ids;
    }

    private int deleteAtomically(Connection connection, List<String> ids) throws SQLException {
        if (!connection.getAutoCommit()) return delete(connection, ids);
        try (Restore autoCommit = switchAutoCommit(connection, false);
                Restore uncommitted = connection::rollback) {
            int deleted = delete(connection, ids);
            connection.commit();
            return deleted;
        }
    }

    private int delete(Connection connection, List<String> ids) throws SQLException {
        try (PreparedStatement delete = connection.prepareStatement("DELETE FROM " + name + " WHERE HALF_ID = ?")) {
            for (String id : ids) {
                delete.setString(1, id);
                delete.addBatch();
            }
            return (int) Arrays.stream(delete.executeBatch())
                    .filter(rows -> rows != 0)
                    .count(); // 1 or SUCCESS_NO_INFO
        }
    }
}
