package org.larchmq.bench.rig;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Set;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.OutboxTable;

/** An application's database, H2 in memory: one order for each half message, and an {@link OutboxTable}. Any thread. */
final class BusinessTable {
    private static final String URL = "jdbc:h2:mem:business;DB_CLOSE_DELAY=-1";

    private final OutboxTable outbox = new OutboxTable();

    BusinessTable() throws SQLException {
        try (Connection connection = DriverManager.getConnection(URL);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE ORDERS (HALF_ID VARCHAR(64) PRIMARY KEY)");
            outbox.create(connection);
        }
    }

    /** Throws RigSkipped without H2, which is not part of the distribution. */
    static void checkDriver() {
        try {
            DriverManager.getDriver(URL);
        } catch (SQLException e) {
            throw new RigSkipped("H2 is not on the class path; run bench/rigs of a checkout after mvn package,"
                    + " or leave out the business table with --messages 0");
        }
    }

    /** Begins a transaction. Closing it without a commit rolls it back. */
    Connection begin() throws SQLException {
        Connection transaction = DriverManager.getConnection(URL);
        transaction.setAutoCommit(false);
        return transaction;
    }

    /** Inserts an order. @throws SQLException when a check has come first */
    void insert(Connection transaction, String halfId) throws SQLException {
        try (PreparedStatement insert = transaction.prepareStatement("INSERT INTO ORDERS VALUES (?)")) {
            insert.setString(1, halfId);
            insert.executeUpdate();
        }
        outbox.enter(transaction, halfId);
    }

    /** Answers a check of the broker. */
    Decision decide(String halfId) throws SQLException {
        try (Connection connection = DriverManager.getConnection(URL)) {
            return outbox.decide(connection, halfId);
        }
    }

    /** Returns the ids of the committed orders. */
    Set<String> orders() throws SQLException {
        Set<String> ids = new HashSet<>();
        try (Connection connection = DriverManager.getConnection(URL);
                Statement select = connection.createStatement();
                ResultSet rows = select.executeQuery("SELECT HALF_ID FROM ORDERS")) {
            while (rows.next()) ids.add(rows.getString(1));
        }
        return ids;
    }
}
