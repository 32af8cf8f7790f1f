package org.larchmq.jms.extension;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.GregorianCalendar;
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

    /** The statement that creates the table, for the application's own migrations. */
    public String createStatement() {
        return "CREATE TABLE " + name
                + " (HALF_ID VARCHAR(64) NOT NULL PRIMARY KEY, OUTCOME CHAR(1) NOT NULL, ENTERED_AT TIMESTAMP NOT NULL)";
    }

    /** Creates the table. @throws SQLException also when it is there already */
    public void create(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(createStatement());
        }
    }

    /**
     * Enters a half message's id in the business transaction. The messages are delivered if that commits.
     *
     * @throws SQLException when a check was faster: roll the business transaction back
     */
    public void enter(Connection transaction, String halfId) throws SQLException {
        insert(transaction, halfId, COMMITTED);
    }

    private void insert(Connection connection, String halfId, String outcome) throws SQLException {
        String sql = "INSERT INTO " + name + " (HALF_ID, OUTCOME, ENTERED_AT) VALUES (?, ?, ?)";
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            insert.setString(1, halfId);
            insert.setString(2, outcome);
            setInUtc(insert, 3, Instant.ofEpochMilli(Clock.SYSTEM.currentTimeMillis()));
            insert.executeUpdate();
        }
    }

    /** The column has no time zone, and those of the database, its sessions and the applications may all differ. */
    private static void setInUtc(PreparedStatement statement, int parameter, Instant instant) throws SQLException {
        statement.setTimestamp(parameter, Timestamp.from(instant), new GregorianCalendar(TimeZone.getTimeZone("UTC")));
    }

    /** Decides as {@link #decide(Connection, String)} does, over a connection of its own. */
    public Decision decide(DataSource database, String halfId) throws SQLException {
        try (Connection connection = database.getConnection()) {
            if (!connection.getAutoCommit()) connection.setAutoCommit(true); // some pools are set up without it
            return decide(connection, halfId);
        }
    }

    /**
     * Finds out how the business transaction of a half message has ended, and has it fail if it has not. Waits for one that
     * is just committing.
     *
     * @param connection in auto-commit mode, not that of the business transaction
     * @throws IllegalArgumentException when the connection has a transaction, or would see what is not committed
     * @throws SQLException             when the database does not answer, so that the broker asks again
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
        String outcome = find(connection, halfId);
        if (outcome == null) outcome = rollBack(connection, halfId);
        return outcome.equals(COMMITTED) ? Decision.COMMIT : Decision.ROLLBACK;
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
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() ? rows.getString(1) : null;
            }
        }
    }

    /**
     * Deletes what was entered before an instant, by the clock of the application that entered it.
     *
     * @param instant so long ago that no business transaction from then runs and the broker has stopped asking
     * @return how many ids were deleted
     */
    public int forgetBefore(Connection connection, Instant instant) throws SQLException {
        String sql = "DELETE FROM " + name + " WHERE ENTERED_AT < ?";
        try (PreparedStatement delete = connection.prepareStatement(sql)) {
            setInUtc(delete, 1, instant);
            return delete.executeUpdate();
        }
    }
}
