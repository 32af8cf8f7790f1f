package org.larchmq.protocol.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Audit;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.LoginFailure;
import org.larchmq.broker.access.LoginFailure.Kind;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.access.WrongPasswords;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Logins from another machine, against a source whose answers the test gives. */
class AuthenticationTest implements Authenticator, Access {
    private static final Identity ANN =
            new Identity("ann", Identity.Source.LDAP, "uid=ann", Set.of("cn=staff"), Long.MAX_VALUE);

    private final Logins logins = new Logins(this, false, new WrongPasswords());
    private final List<AuditEvent> audited = new ArrayList<>();
    private final List<CompletableFuture<Identity>> checks = new ArrayList<>();
    private AccessRules rules = AccessRules.FRESH.bind("viewer", "ldap:cn=staff");
    private Set<Mechanism> mechanisms = Set.of(Mechanism.PLAIN);
    private boolean isPrivate = true;
    private boolean prefersPlain;
    private boolean lacksDirectory;

    @Test
    void theCallerGetsTheIdentityAndTheAuditNamesItsSource() {
        assertThat(new Attempt("ANN", "right").succeed().caller.identity()).isEqualTo(ANN);
        assertThat(audited)
                .extracting(event -> event.caller().user() + " " + event.detail())
                .containsExactly("ann PLAIN (ldap)");
    }

    @Test
    void anIdentityThatTheRulesDoNotAdmitIsRefused() {
        rules = rules.withUser("Ann", user -> user);
        assertThat(new Attempt("ann", "right").succeed().refusal).hasMessageContaining("name of a local user");
        rules = AccessRules.FRESH;
        assertThat(new Attempt("ann", "right").succeed().refusal).hasMessageContaining("no group that is bound");
    }

    @ParameterizedTest
    @CsvSource({
        "INVALID_CREDENTIALS,AUTHENTICATION,false",
        "REFUSED,AUTHENTICATION,true",
        "UNAVAILABLE,LOGIN_UNAVAILABLE,false"
    })
    void aClientLearnsTheReasonOnlyAfterItHasProvedItsPassword(Kind kind, ErrorCode code, boolean isTold) {
        ProtocolException refusal = new Attempt("ann", "secret").fail(kind).refusal;
        assertThat(refusal.code()).isEqualTo(code);
        assertThat(refusal.getMessage().contains("the reason")).isEqualTo(isTold);
        assertThat(refusal).hasMessageNotContaining("user add");
        assertThat(audited.get(0).detail()).endsWith("(ldap: bind)").doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutageLocksNobodyOut(boolean givesUp) {
        for (int i = 0; i < 150; i++)
            new Attempt("user" + i, "right").leaveIf(givesUp).fail(Kind.UNAVAILABLE);
        assertThat(new Attempt("ann", "right").succeed().caller).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wrongPasswordsCountInEverySpelling(boolean givesUp) {
        Attempt concurrent = new Attempt("ann", "right");
        for (int i = 0; i < 10; i++)
            new Attempt("ANN" + " ".repeat(i), "guess" + i).leaveIf(givesUp).fail(Kind.INVALID_CREDENTIALS);
        assertThat(new Attempt("Ann", "right").refusal).hasMessage(WrongPasswords.TOO_MANY);
        assertThat(concurrent.fail(Kind.REFUSED).refusal).hasMessage(WrongPasswords.TOO_MANY);
    }

    @Test
    void badTokensLockNobodyOut() {
        for (int i = 0; i < 150; i++) new Attempt("$token", "bad" + i).fail(Kind.INVALID_CREDENTIALS);
        assertThat(new Attempt("$token", "good").succeed().caller).isNotNull();
        assertThat(new Attempt("ann", "right").succeed().caller).isNotNull();
    }

    @Test
    void anOversizedTokenIsNotChecked() {
        assertThat(new Attempt("$token", "x".repeat(Identity.MAX_TOKEN_BYTES + 1)).refusal)
                .hasMessageContaining("16384 bytes");
        assertThat(checks).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "$token"})
    void secretsNeedTlsOrLoopback(String user) {
        isPrivate = false;
        assertThat(new Attempt(user, "").offered).isEmpty();
        assertThat(new Attempt(user, "secret").refusal).hasMessageContaining("TLS or loopback");
        assertThat(checks).isEmpty();
    }

    @Test
    void ownersKeepScramAndTokensPlain() {
        assertThat(new Attempt("$local:1", "").offered).isEqualTo("SCRAM-SHA-256,PLAIN");
        assertThat(new Attempt("ann", "").offered).isEqualTo("PLAIN");
        mechanisms = Set.of(Mechanism.SCRAM_SHA_256);
        assertThat(new Attempt("$token", "").offered).isEqualTo("PLAIN");
    }

    @Test
    void withoutLdapTheSaferMechanismIsOfferedFirstHoweverTheyAreListed() {
        mechanisms = Mechanism.parseList("PLAIN,SCRAM-SHA-256");
        assertThat(new Attempt("ann", "").offered).isEqualTo("SCRAM-SHA-256,PLAIN");
    }

    @Test
    void scramIsStillOfferedWherePlainIsNotAllowed() {
        mechanisms = Set.of(Mechanism.values());
        prefersPlain = true;
        assertThat(new Attempt("ann", "").offered).isEqualTo("PLAIN");
        assertThat(new Attempt("$local:1", "").offered).isEqualTo("SCRAM-SHA-256,PLAIN");
        isPrivate = false;
        assertThat(new Attempt("ann", "").offered).isEqualTo("SCRAM-SHA-256");
    }

    @Test
    void withoutTheBoundDirectoryAWrongPasswordIsRetryableAndCounts() {
        lacksDirectory = true;
        for (String user : List.of("", Caller.OWNER))
            assertThat(new Attempt(user, "guess")
                            .fail(Kind.INVALID_CREDENTIALS)
                            .refusal
                            .code())
                    .isEqualTo(ErrorCode.AUTHENTICATION);
        for (int i = 0; i < 10; i++)
            assertThat(new Attempt("ann", "guess" + i)
                            .fail(Kind.INVALID_CREDENTIALS)
                            .refusal
                            .code())
                    .isEqualTo(ErrorCode.LOGIN_UNAVAILABLE);
        assertThat(new Attempt("ann", "right").refusal).hasMessage(WrongPasswords.TOO_MANY);
    }

    private final class Attempt {
        private final int index = checks.size();
        private final CompletableFuture<Void> closed = new CompletableFuture<>();
        private Caller caller;
        private ProtocolException refusal;
        private String offered;

        Attempt(String user, String secret) {
            var connection = (ClientConnection) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ClientConnection.class}, this::call);
            var origin = new Origin(InetAddress.getLoopbackAddress(), List.of(), false, isPrivate, "test");
            run(() -> new Authentication(
                            logins, connection, (text, then) -> offered = text, origin, who -> caller = who)
                    .begin(user, secret));
        }

        private Object call(Object connection, Method method, Object[] arguments) {
            if (method.getName().equals("isLoggingIn")) return !closed.isDone();
            if (method.getName().equals("whenClosed")) closed.thenRun((Runnable) arguments[0]);
            else run((Runnable) arguments[0]);
            return null;
        }

        private void run(Runnable step) {
            try {
                step.run();
            } catch (ProtocolException e) {
                refusal = e;
            }
        }

        Attempt leaveIf(boolean leaves) {
            if (leaves) closed.complete(null);
            return this;
        }

        Attempt succeed() {
            assertThat(refusal).isNull();
            checks.get(index).complete(ANN);
            return this;
        }

        Attempt fail(Kind kind) {
            assertThat(refusal).isNull();
            checks.get(index).completeExceptionally(new LoginFailure(kind, "bind", "the reason"));
            return this;
        }
    }

    @Override
    public CompletableFuture<Identity> logIn(String user, String secret) {
        checks.add(new CompletableFuture<>());
        return checks.get(checks.size() - 1);
    }

    @Override
    public CompletableFuture<Boolean> authenticate(String user, String password) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Identity.Source sourceOf(String user) {
        return user.startsWith("$") ? Authenticator.super.sourceOf(user) : Identity.Source.LDAP;
    }

    @Override
    public String userOfLogin(String name) {
        return name.startsWith("$local:") ? Caller.OWNER : name;
    }

    @Override
    public Set<Mechanism> mechanisms() {
        return mechanisms;
    }

    @Override
    public Access access() {
        return this;
    }

    @Override
    public AccessRules rules() {
        return rules;
    }

    @Override
    public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Audit audit() {
        return audited::add;
    }

    @Override
    public boolean prefersPlain() {
        return prefersPlain;
    }

    @Override
    public boolean lacksSource(Identity.Source source) {
        return lacksDirectory;
    }
}
