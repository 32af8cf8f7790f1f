package org.larchmq.spring;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.extension.OutboxTable;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/**
 * The outbox tables behind one DataSource: one in each database and schema that it routes to. Finds a table again on a thread that has
 * no tenant. A missing row proves a rollback only in the table that the sender used, so no other table ever stands in. Thread-safe.
 */
@NullMarked
final class OutboxTables {
    private final DataSource dataSource;
    private final String name;
    private final OutboxTable table;
    private final Map<String, DataSource> targetsByDatabase = new ConcurrentHashMap<>();
    private final Set<OutboxLocation> used = ConcurrentHashMap.newKeySet();
    /** Null until it is known, and for a routing DataSource. */
    private volatile @Nullable String onlyDatabase;

    /** Work on one table, over a connection in auto-commit mode. */
    interface Task<T> {
        T run(OutboxTable table, Connection connection) throws SQLException;
    }

    OutboxTables(DataSource dataSource, String name) {
        this.dataSource = dataSource;
        this.name = name;
        table = new OutboxTable(name);
    }

    /** The table under its configured name. */
    OutboxTable table() {
        return table;
    }

    /** The locations that this process has sent to or checked. */
    Set<OutboxLocation> used() {
        return Set.copyOf(used);
    }

    boolean isRouting() {
        return routerOf(dataSource) != null;
    }

    /** The DataSource itself, or all that it routes to. */
    Set<DataSource> targets() {
        Set<DataSource> targets = new LinkedHashSet<>();
        addTargets(dataSource, targets);
        if (targets.isEmpty()) targets.add(dataSource);
        return targets;
    }

    private static void addTargets(DataSource source, Set<DataSource> targets) {
        AbstractRoutingDataSource router = routerOf(source);
        if (router == null) {
            targets.add(source);
            return;
        }
        DataSource fallback = router.getResolvedDefaultDataSource();
        if (fallback != null) addTargets(fallback, targets);
        for (DataSource target : router.getResolvedDataSources().values()) addTargets(target, targets);
    }

    private static @Nullable AbstractRoutingDataSource routerOf(DataSource source) {
        try {
            return source.isWrapperFor(AbstractRoutingDataSource.class)
                    ? source.unwrap(AbstractRoutingDataSource.class)
                    : null;
        } catch (SQLException | RuntimeException e) {
            return null; // a DataSource need not support unwrapping
        }
    }

    /** Learns which database a DataSource that does not route reaches. Call it on a thread without a tenant. */
    void identifyOnlyDatabase() throws SQLException {
        if (onlyDatabase != null || isRouting()) return;
        try (Connection connection = dataSource.getConnection()) {
            onlyDatabase = OutboxLocation.databaseOf(connection);
        }
    }

    /** Returns where a transaction's rows go. */
    OutboxLocation locate(Connection transaction) throws SQLException {
        String database = OutboxLocation.databaseOf(transaction);
        var location = new OutboxLocation(
                database.equals(onlyDatabase) ? OutboxLocation.ONLY_DATABASE : database,
                OutboxLocation.schemaOf(transaction, name));
        used.add(location);
        return location;
    }

    /** @throws SQLException also if no target of the DataSource is that database */
    <T> T runAt(OutboxLocation location, Task<T> task) throws SQLException {
        T result = runOn(targetOf(location.database()), (unqualified, connection) -> {
            String schema = location.schema();
            boolean isReached = schema.isEmpty() || schema.equals(OutboxLocation.schemaOf(connection, name));
            return task.run(isReached ? unqualified : unqualified.inSchema(connection, schema), connection);
        });
        used.add(location);
        return result;
    }

    <T> T runOn(DataSource target, Task<T> task) throws SQLException {
        try (Connection connection = target.getConnection()) {
            boolean before = connection.getAutoCommit();
            connection.setAutoCommit(true);
            try {
                return task.run(table, connection);
            } finally {
                if (!connection.isClosed()) connection.setAutoCommit(before);
            }
        }
    }

    private DataSource targetOf(String database) throws SQLException {
        if (database.equals(OutboxLocation.ONLY_DATABASE) && !isRouting()) return dataSource;
        List<SQLException> failures = new ArrayList<>();
        for (DataSource target : targets()) {
            if (targetsByDatabase.containsKey(database)) break;
            if (targetsByDatabase.containsValue(target)) continue;
            try (Connection connection = target.getConnection()) {
                targetsByDatabase.putIfAbsent(OutboxLocation.databaseOf(connection), target);
            } catch (SQLException e) {
                failures.add(e); // another tenant's database may be down
            }
        }
        DataSource found = targetsByDatabase.get(database);
        if (found != null) return found;
        var unknown =
                new SQLException("The outbox row is in a database that this application cannot reach, or whose JDBC"
                        + " URL has changed. Make it a target of an AbstractRoutingDataSource, or decide the message with"
                        + " `larchmq transactions`.");
        failures.forEach(unknown::addSuppressed);
        throw unknown;
    }
}
