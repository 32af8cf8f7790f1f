package org.larchmq.samples.extensions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.OutboxTable;

/** Business transactions and checks race for the place of an id: the first one decides. */
@Timeout(30)
class OutboxTableTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000";
    private final OutboxTable outbox = new OutboxTable("PUBLIC.SENT");

    private Connection database;

    @BeforeEach
    void createTable() throws SQLException {
        database = DriverManager.getConnection(url);
        outbox.create(database);
    }

    @AfterEach
    void disconnect() throws SQLException {
        database.close();
    }

    private Connection transaction() throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        return connection;
    }

    @Test
    void aCommittedTransactionIsFound() throws SQLException {
        try (Connection business = transaction()) {
            outbox.enter(business, "ID:1-1");
            business.commit();
        }
        assertThat(outbox.decide(database, "ID:1-1")).isEqualTo(Decision.COMMIT);
        assertThat(outbox.decide(database, "ID:1-1")).isEqualTo(Decision.COMMIT);
    }

    @Test
    void aTransactionThatIsNotCommittedIsNotRead() throws SQLException {
        try (Connection business = transaction()) {
            outbox.enter(business, "ID:1-1");
            database.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            assertThatThrownBy(() -> outbox.decide(database, "ID:1-1"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("READ_COMMITTED");
            business.rollback();
        }
    }

    @Test
    void aPoolWithoutAutoCommitWillDo() throws SQLException {
        JdbcDataSource pool = new JdbcDataSource();
        pool.setURL(url + ";AUTOCOMMIT=OFF");
        try (Connection connection = pool.getConnection()) {
            assertThat(connection.getAutoCommit()).isFalse();
        }
        assertThat(outbox.decide(pool, "ID:1-1")).isEqualTo(Decision.ROLLBACK);
        database.setAutoCommit(false);
        assertThatThrownBy(() -> outbox.enter(database, "ID:1-1"))
                .as("the check has committed")
                .isInstanceOf(SQLException.class);
    }

    @Test
    void aTransactionThatHasNotEnteredItsIdCannotCommitAfterACheck() throws SQLException {
        try (Connection business = transaction()) {
            assertThat(outbox.decide(database, "ID:1-1")).isEqualTo(Decision.ROLLBACK);
            assertThatThrownBy(() -> outbox.enter(business, "ID:1-1")).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> outbox.decide(business, "ID:1-1")).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(outbox.decide(database, "ID:1-1")).isEqualTo(Decision.ROLLBACK);
    }

    @Test
    void aCheckWaitsForATransactionThatIsCommitting() throws Exception {
        try (Connection business = transaction()) {
            outbox.enter(business, "ID:1-1");
            CompletableFuture<Decision> check = CompletableFuture.supplyAsync(() -> {
                try {
                    return outbox.decide(database, "ID:1-1");
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            });
            business.commit();
            assertThat(check.get(20, TimeUnit.SECONDS)).isEqualTo(Decision.COMMIT);
        }
    }

    @Test
    void oldIdsAreForgotten() throws SQLException {
        outbox.decide(database, "ID:1-1");
        assertThat(outbox.forgetBefore(database, Instant.now().minusSeconds(3600)))
                .isZero();
        assertThat(outbox.forgetBefore(database, Instant.now().plusSeconds(3600)))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-11:00", "+13:00"})
    void idsAreForgottenOnTimeWhateverTheTimeZoneOfTheirWriter(String zone) throws SQLException {
        try (Connection business = DriverManager.getConnection(url + ";TIME ZONE=" + zone)) {
            business.setAutoCommit(false);
            outbox.enter(business, "ID:1-1");
            business.commit();
        }
        assertThat(outbox.forgetBefore(database, Instant.now().minusSeconds(600)))
                .isZero();
        assertThat(outbox.forgetBefore(database, Instant.now().plusSeconds(600)))
                .isEqualTo(1);
    }

    @Test
    void sqlServerGetsADateTypeInsteadOfARowVersion() throws SQLException {
        Connection sqlServer = answering(Connection.class, answering(DatabaseMetaData.class, "Microsoft SQL Server"));
        assertThat(outbox.createStatement(sqlServer))
                .contains("ENTERED_AT DATETIME2 NOT NULL")
                .doesNotContain("TIMESTAMP");
    }

    private static <T> T answering(Class<T> type, Object answer) {
        return type.cast(Proxy.newProxyInstance(
                OutboxTableTest.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer));
    }

    @Test
    void aNameThatIsNoneIsRefused() {
        assertThatThrownBy(() -> new OutboxTable("X; DROP TABLE Y")).isInstanceOf(IllegalArgumentException.class);
    }
}
