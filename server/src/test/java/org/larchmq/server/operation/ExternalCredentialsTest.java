package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.Caller;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.json.Json;
import org.larchmq.server.ldap.TestDirectory;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.oidc.TestProvider;
import org.larchmq.server.security.LocalSecret;
import org.larchmq.server.security.Security;
import org.larchmq.server.security.UsersFile;

class ExternalCredentialsTest {
    private static final Caller REMOTE = new Caller("", "192.0.2.1", "https", false);

    @TempDir
    Path data;

    private final AtomicLong nanos = new AtomicLong();
    private TestDirectory directory;
    private TestProvider provider;
    private Security security;
    private Logins logins;

    private void start(boolean isInCluster) throws Exception {
        directory = new TestDirectory(data).addUser("ann", "right", "staff");
        provider = new TestProvider();
        Files.writeString(
                data.resolve("users.yaml"),
                "bindings: {admin: ['oidc:staff', 'ldap:" + TestDirectory.groupDn("staff") + "']}");
        var given = Stream.of(directory.settings(provider.brokerSettings()))
                .map(Configuration.Given::parse)
                .toList();
        security = new Security(
                Configuration.load(Optional.empty(), Map.of(), given).security(data),
                LocalSecret.random(),
                isInCluster);
        logins = new Logins(security, "", new RulesLease(user -> RulesLease.Agreement.NONE, nanos::get), nanos::get);
    }

    @AfterEach
    void stop() throws Exception {
        security.close();
        provider.close();
        directory.close();
    }

    private String logIn(Caller from, Object... request) {
        return logins.logIn(from, Json.of(request), List.of()).token();
    }

    @Test
    void secretsNeedTlsOrLoopback() throws Exception {
        start(false);
        Caller plain = new Caller("", "192.0.2.1", "http", false);
        assertThatThrownBy(() -> logIn(plain, "user", "ann", "password", "right"))
                .hasMessageContaining("HTTPS");
        assertThatThrownBy(() -> logins.byToken(plain, provider.token("eve", "staff")))
                .hasMessageContaining("HTTPS");
        assertThat(directory.userBinds()).isEmpty();
        logIn(new Caller("", "[0:0:0:0:0:0:0:1]", "http", false), "user", "ann", "password", "right");
    }

    @Test
    void aTicketDoesNotExtendTheHour() throws Exception {
        start(false);
        String token = logIn(REMOTE, "accessToken", provider.token("eve", "staff"));
        nanos.set(TimeUnit.MINUTES.toNanos(59));
        String second = logIn(
                REMOTE,
                "ticket",
                logins.ticket(logins.byToken(REMOTE, token), token).token());
        nanos.set(TimeUnit.MINUTES.toNanos(60));
        assertThatThrownBy(() -> logins.byToken(REMOTE, second)).hasMessageContaining("expired");
    }

    @Test
    void wrongPasswordsAreThrottledButWrongTokensLockNobodyOut() throws Exception {
        start(false);
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> logIn(REMOTE, "user", "Ann", "password", "wrong"))
                    .hasMessageContaining("invalid user name");
            assertThatThrownBy(() -> logIn(REMOTE, "user", "$token", "password", "a.b.c"))
                    .isInstanceOf(AdminException.class);
        }
        assertThatThrownBy(() -> logIn(REMOTE, "user", "ann", "password", "right"))
                .hasMessageContaining("wait for a minute");
        logIn(REMOTE, "user", "$token", "password", provider.token("eve", "staff"));
    }

    @Test
    void aMemberThatMayNotKnowAllLocalUsersSendsNoPasswordToTheDirectory() throws Exception {
        start(true);
        assertThatThrownBy(() ->
                        security.logIn("ann", "right").toCompletableFuture().join())
                .hasMessageContaining("wait until it is ready");
        security.keepIn(new UsersFile(data.resolve("users.yaml")));
        assertThatThrownBy(() -> logIn(REMOTE, "user", "ann", "password", "right"))
                .hasMessageContaining("has not caught up");
        assertThat(directory.userBinds()).isEmpty();
    }
}
