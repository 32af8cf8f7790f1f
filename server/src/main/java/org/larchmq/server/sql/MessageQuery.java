package org.larchmq.server.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.h2.api.ErrorCode;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcException;
import org.h2.message.DbException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;

/** Runs a query in an empty in-memory database, as a user who has no rights beyond reading the table of messages. */
@NullMarked
public final class MessageQuery {
    private MessageQuery() {}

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
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        try (Connection owner = connect(url + ";DATABASE_TO_LOWER=TRUE;CASE_INSENSITIVE_IDENTIFIERS=TRUE", "owner");
                Statement setup = owner.createStatement()) {
            setup.execute("CREATE USER \"READER\" PASSWORD ''");
            setup.execute("CREATE ALIAS json_value DETERMINISTIC FOR '" + MessageQuery.class.getName() + ".jsonValue'");
            try (JdbcConnection reader = connect(url, "READER");
                    Statement query = reader.createStatement()) {
                SessionLocal session = (SessionLocal) reader.getSession();
                session.addLocalTempTable(new MessageTable(session, client, warnings));
                session.setLazyQueryExecution(true);
                String statement = sql.strip().replaceFirst(";$", "");
                // unlike executeQuery, prepare rejects a second statement
                if (!session.prepare(statement).isQuery()) throw new SQLException("only a SELECT is allowed");
                try (ResultSet rows = query.executeQuery(statement)) {
                    handler.handle(rows);
                }
            }
        } catch (SQLException | DbException e) {
            throw unwrap(e);
        }
    }

    /** The SQL function: returns the value at a path such as {@code $.items[0].sku} as text, or null. */
    public static @Nullable String jsonValue(@Nullable String json, @Nullable String path) {
        if (json == null || path == null) return null;
        Object value;
        try {
            value = Json.readObject(("{\"root\":" + json + "}").getBytes(UTF_8)).get("root");
        } catch (IllegalArgumentException notJson) {
            return null;
        }
        for (String step : path.replaceFirst("^\\$(?=[.\\[]|$)", "").split("[.\\[\\]]", -1)) {
            if (!step.isEmpty()) value = child(value, step);
        }
        return value == null || value instanceof String ? (String) value : Json.text(value);
    }

    private static @Nullable Object child(@Nullable Object parent, String step) {
        if (parent instanceof Map<?, ?> object) return object.get(step);
        if (!(parent instanceof List<?> array) || !step.matches("\\d{1,9}")) return null;
        int index = Integer.parseInt(step);
        return index < array.size() ? array.get(index) : null;
    }

    private static JdbcConnection connect(String url, String user) throws SQLException {
        return new JdbcConnection(url, new Properties(), user, "", false);
    }

    private static SQLException unwrap(Exception failure) throws IOException {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UncheckedIOException io) throw requireNonNull(io.getCause());
            if (cause instanceof AdminException refusal) throw refusal;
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
                    case ErrorCode.OUT_OF_MEMORY -> "out of memory; narrow the query, or set JDK_JAVA_OPTIONS=-Xmx4g";
                    default -> reason;
                },
                sql);
    }
}
