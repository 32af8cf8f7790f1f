package org.larchmq.cluster.group;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.JDBC_PING2;
import org.jgroups.protocols.PingData;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** JDBC_PING2 that reports SQL errors. JGroups only writes them to its own log, which the broker turns off. */
@NullMarked
final class JdbcDiscovery extends JDBC_PING2 {
    private static final int QUERY_TIMEOUT_SECONDS = 10;

    private final Consumer<Exception> failures;

    private JdbcDiscovery(Consumer<Exception> failures) {
        this.failures = failures;
        setId(ClassConfigurator.getProtocolId(JDBC_PING2.class));
        register_shutdown_hook = false;
        remove_all_data_on_view_change = true;
        write_data_on_find = true;
    }

    /**
     * @param failures receives later errors, on any thread
     * @throws SQLException if the table cannot be created, read or written
     */
    static JdbcDiscovery open(
            String url, @Nullable String user, @Nullable String password, Consumer<Exception> failures)
            throws SQLException {
        JdbcDiscovery discovery = new JdbcDiscovery(failures);
        try (Connection connection = DriverManager.getConnection(url, user, password)) {
            connection.setAutoCommit(true);
            discovery.ensureTable(connection);
            discovery.checkWritable(connection);
        }
        discovery
                .setConnectionDriver(DriverManager.getDriver(url).getClass().getName())
                .setConnectionUrl(url)
                .setConnectionUsername(user)
                .setConnectionPassword(password)
                .setInitializeSql(null);
        return discovery;
    }

    /** CREATE may fail if another broker or an administrator has created the table. */
    private void ensureTable(Connection connection) throws SQLException {
        try (Statement create = connection.createStatement()) {
            create.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            create.execute(initialize_sql);
        } catch (SQLException notCreated) {
            try {
                execute(connection, select_all_pingdata_sql, "");
            } catch (SQLException notRead) {
                throw new SQLException(
                        "the table jgroups can be neither created (" + notCreated.getMessage() + ") nor read ("
                                + notRead.getMessage() + ")",
                        notCreated.getSQLState(),
                        notCreated);
            }
        }
    }

    /** The row belongs to no cluster, and DELETE is tried first so that a missing privilege leaves no row behind. */
    private void checkWritable(Connection connection) throws SQLException {
        String address = UUID.randomUUID().toString();
        execute(connection, delete_single_sql, address);
        execute(connection, insert_single_sql, address, "probe", address, "probe", false);
        execute(connection, delete_single_sql, address);
    }

    private static void execute(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            for (int i = 0; i < parameters.length; i++) statement.setObject(i + 1, parameters[i]);
            statement.execute();
        }
    }

    @Override
    protected List<PingData> readFromDB(String cluster) throws Exception {
        try {
            return super.readFromDB(cluster);
        } catch (Exception e) {
            throw reported(e);
        }
    }

    @Override
    protected void writeToDB(PingData data, String cluster) throws SQLException {
        try {
            super.writeToDB(data, cluster);
        } catch (SQLException e) {
            throw reported(e);
        }
    }

    @Override
    protected void delete(Connection connection, String cluster, Address address) throws SQLException {
        try {
            super.delete(connection, cluster, address);
        } catch (SQLException e) {
            throw reported(e);
        }
    }

    private <E extends Exception> E reported(E failure) {
        failures.accept(failure);
        return failure;
    }
}
