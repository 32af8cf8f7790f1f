package org.larchmq.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jgroups.protocols.JDBC_PING2;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.cluster.member.SaidInLog;
import org.larchmq.tls.Password;

/** Discovery on the servers from .ci/setup.d/databases.sh, as a user with few privileges. */
@Tag("integration")
@ParameterizedClass
@ValueSource(strings = {"POSTGRESQL", "MARIADB"})
class JdbcDiscoveryTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    /** Names both the user and the schema. */
    private final String name = "test_" + UUID.randomUUID().toString().substring(0, 8);

    private final String password = UUID.randomUUID().toString();
    private final String url;
    private final String schema;

    @AutoClose
    private final Connection admin;

    JdbcDiscoveryTest(String product) throws SQLException {
        String server =
                Objects.requireNonNull(System.getenv("LARCHMQ_TEST_" + product), "see .ci/setup.d/databases.sh");
        boolean isPostgres = product.equals("POSTGRESQL");
        String withoutTls = "?sslMode=disable"; // the test server has no certificate
        url = server + (isPostgres ? "postgres?currentSchema=" + name : name + withoutTls);
        schema = isPostgres ? "SCHEMA " + name : name + ".*";
        admin = DriverManager.getConnection(
                isPostgres ? url : server + withoutTls, "larchmq", System.getenv("LARCHMQ_TEST_DATABASE_PASSWORD"));
        execute("CREATE SCHEMA " + name);
        execute("CREATE USER " + name + (isPostgres ? " PASSWORD '" : " IDENTIFIED BY '") + password + "'");
        execute("GRANT " + (isPostgres ? "USAGE" : "SHOW VIEW") + " ON " + schema + " TO " + name);
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    private void createTable(String privileges) throws SQLException {
        execute(new JDBC_PING2().getInitializeSql().replace("jgroups", name + ".jgroups"));
        execute("GRANT " + privileges + " ON " + name + ".jgroups TO " + name);
    }

    private Group start(String address) {
        Group group =
                new Group(name, new GroupSettings(0, url, name, Password.of(password)), "127.0.0.1", address, null);
        group.start(suspected -> {});
        return group;
    }

    @Test
    void missingCreatePrivilegeIsLoggedAndDiscoveryRecovers() throws SQLException {
        try (SaidInLog log = new SaidInLog();
                Group first = start("127.0.0.1:1")) {
            await().atMost(WAIT)
                    .untilAsserted(() -> assertThat(log.lines("LMQ518"))
                            .anySatisfy(line -> assertThat(line)
                                    .contains("jgroups", "denied", "cluster.discoveryUser")
                                    .doesNotContain(password)));
            execute("GRANT ALL ON " + schema + " TO " + name);
            await().atMost(WAIT).until(() -> first.port() != 0);
            try (Group second = start("127.0.0.1:2")) {
                await().atMost(WAIT).until(() -> second.members().contains("127.0.0.1:1"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT, DELETE", "SELECT, DELETE", "SELECT, INSERT"})
    void eachMissingTablePrivilegeIsReported(String granted) throws SQLException {
        createTable(granted);
        assertThatThrownBy(() -> JdbcDiscovery.open(url, name, password, failure -> {}))
                .hasMessageContaining("denied");
    }

    @Test
    void existingTableNeedsNoCreatePrivilegeAndLaterErrorsAreReported() throws Exception {
        createTable("SELECT, INSERT, DELETE");
        List<Exception> failures = new ArrayList<>();
        JdbcDiscovery discovery = JdbcDiscovery.open(url, name, password, failures::add);
        assertThat(discovery.dump(name)).isEmpty();
        execute("DROP TABLE " + name + ".jgroups");
        assertThatThrownBy(() -> discovery.dump(name))
                .isInstanceOf(SQLException.class)
                .isIn(failures.toArray());
    }
}
