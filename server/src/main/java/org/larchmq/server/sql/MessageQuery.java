package org.larchmq.server.sql;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.h2.api.ErrorCode;
import org.h2.api.JavaObjectSerializer;
import org.h2.command.Prepared;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcException;
import org.h2.message.DbException;
import org.h2.util.HasSQL;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.json.JsonPath;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;

/** Runs a query in an empty in-memory database, as a user who has no rights beyond reading the table of messages. */
@NullMarked
public final class MessageQuery {
    private static final int MAX_PLANNING_SECONDS = 10;
    private static final String NO_JAVA_OBJECTS =
            "the type JAVA_OBJECT (also written OBJECT or OTHER) is not allowed, because messages are never deserialized";
    private static final String OUT_OF_MEMORY = "out of memory; narrow the query, or set JDK_JAVA_OPTIONS=-Xmx4g";

    private MessageQuery() {}

    /** Replaces Java serialization in H2, which creates it by name. */
    public static final class RefusingSerializer implements JavaObjectSerializer {
        @Override
        public byte[] serialize(Object value) throws SQLException {
            throw new SQLException(NO_JAVA_OBJECTS);
        }

        @Override
        public Object deserialize(byte[] bytes) throws SQLException {
            throw new SQLException(NO_JAVA_OBJECTS);
        }
    }

    /** Consumes the result while it is being computed. */
    public interface ResultHandler {
        void handle(ResultSet rows) throws SQLException, IOException;
    }

    /**
     * @param warnings is told what the result leaves out
     * @throws SQLException if the query is wrong; failures of the broker are thrown as they are
     */
    public static void run(AdminClient client, String sql, Consumer<String> warnings, ResultHandler handler)
            throws SQLException, IOException {
        QueryText.checkLimits(sql);
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        try (Connection owner = connect(url + ";DATABASE_TO_LOWER=TRUE;CASE_INSENSITIVE_IDENTIFIERS=TRUE", "owner");
                Statement setup = owner.createStatement()) {
            setup.execute("SET JAVA_OBJECT_SERIALIZER '" + RefusingSerializer.class.getName() + "'");
            setup.execute("CREATE USER \"READER\" PASSWORD ''");
            setup.execute("CREATE ALIAS json_value DETERMINISTIC FOR '" + MessageQuery.class.getName() + ".jsonValue'");
            try (JdbcConnection reader = connect(url, "READER");
                    Statement query = reader.createStatement()) {
                SessionLocal session = (SessionLocal) reader.getSession();
                session.addLocalTempTable(new MessageTable(session, client, warnings));
                session.setLazyQueryExecution(true);
                String statement = sql.strip().replaceFirst(";$", "");
                checkPlan(session, statement);
                try (ResultSet rows = query.executeQuery(statement)) {
                    handler.handle(rows);
                }
            }
        } catch (SQLException | DbException | StackOverflowError | OutOfMemoryError e) {
            throw unwrap(e);
        }
    }

    /** Plans on a daemon thread, because H2's planner can be neither limited nor cancelled. */
    private static void checkPlan(SessionLocal session, String statement) throws SQLException, IOException {
        FutureTask<Void> check = new FutureTask<>(() -> {
            // unlike executeQuery, prepare rejects a second statement
            Prepared plan = session.prepare(statement);
            if (!plan.isQuery()) throw new SQLException("only a SELECT is allowed");
            // a plan has the canonical names of types, and quotes all other names
            String canonical = plan.getPlanSQL(HasSQL.DEFAULT_SQL_FLAGS);
            if (canonical != null && QueryText.tokens(canonical).contains("JAVA_OBJECT"))
                throw new SQLException(NO_JAVA_OBJECTS);
            return null;
        });
        Thread planner = new Thread(check, "larchmq-sql-planner");
        planner.setDaemon(true);
        planner.start();
        try {
            check.get(MAX_PLANNING_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw unwrap(requireNonNull(e.getCause()));
        } catch (TimeoutException e) {
            throw new SQLException(
                    "planning it took more than the limit of " + MAX_PLANNING_SECONDS
                            + " s; use fewer subqueries, WITH clauses and joins",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while planning the query");
        }
    }

    /** The SQL function: returns the value at a path such as {@code $.items[0].sku} as text, or null. */
    public static @Nullable String jsonValue(@Nullable String json, @Nullable String path) throws SQLException {
        try {
            return json == null || path == null ? null : JsonPath.parse(path).select(json);
        } catch (IllegalArgumentException e) {
            throw new SQLException(e.getMessage(), e);
        }
    }

    private static JdbcConnection connect(String url, String user) throws SQLException {
        return new JdbcConnection(url, new Properties(), user, "", false);
    }

    private static SQLException unwrap(Throwable failure) throws IOException {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UncheckedIOException io) throw requireNonNull(io.getCause());
            if (cause instanceof AdminException refusal) throw refusal;
            if (cause instanceof StackOverflowError)
                return QueryText.tooDeep("the stack, which holds several hundred chained operators");
            if (cause instanceof OutOfMemoryError) return new SQLException(OUT_OF_MEMORY);
        }
        SQLException sql = DbException.toSQLException(failure);
        String reason = sql instanceof JdbcException h2 ? h2.getOriginalMessage() : sql.getMessage();
        return new SQLException(
                switch (sql.getErrorCode()) {
                    case ErrorCode.COLUMN_NOT_FOUND_1 ->
                        reason + ". The columns are "
                                + MessageColumn.ALL.stream()
                                        .map(MessageColumn::name)
                                        .collect(Collectors.joining(", "))
                                + "; read a property with JSON_VALUE(properties, '$.name')";
                    case ErrorCode.TABLE_OR_VIEW_NOT_FOUND_DATABASE_EMPTY_1 ->
                        "the only table is 'messages'; select a queue with WHERE destination = 'queue://NAME'";
                    case ErrorCode.OUT_OF_MEMORY -> OUT_OF_MEMORY;
                    case ErrorCode.DESERIALIZATION_FAILED_1 -> NO_JAVA_OBJECTS;
                    default -> reason;
                },
                sql);
    }
}
