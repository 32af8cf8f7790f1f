package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Audit;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;

class LoginsTest {
    private static final Caller HERE = new Caller("", "192.0.2.1", "http", false);

    private final AtomicLong nanos = new AtomicLong();
    private final Logins logins = new Logins(
            (user, password) -> CompletableFuture.completedFuture(user.isEmpty() || password.equals("right")),
            "",
            new RulesLease(user -> RulesLease.Agreement.ON_ALL_USERS, nanos::get),
            nanos::get);

    private String logIn(Caller from, Object... request) {
        return logins.logIn(from, Json.of(request), List.of()).token();
    }

    @Test
    void aTokenEndsAfterTwelveHoursOrWithTheLogout() {
        String first = logIn(HERE, "user", "ann", "password", "right");
        String second = logIn(HERE, "user", "ann", "password", "right");
        logins.logOut(second);
        assertThatThrownBy(() -> logins.byToken(HERE, second)).isInstanceOf(AdminException.class);
        nanos.set(TimeUnit.HOURS.toNanos(12) - 1);
        assertThat(logins.byToken(HERE, first).user()).isEqualTo("ann");
        nanos.incrementAndGet();
        assertThatThrownBy(() -> logins.byToken(HERE, first)).hasMessageContaining("expired");
    }

    @Test
    void aTicketIsGoodOnceForAMinuteAndIsNoToken() {
        String token = logIn(HERE, "user", "ann", "password", "right");
        String ticket = logins.ticket(HERE, token).token();
        String late = logins.ticket(HERE, token).token();
        assertThatThrownBy(() -> logins.byToken(HERE, ticket)).isInstanceOf(AdminException.class);
        assertThat(logins.byToken(HERE, logIn(HERE, "ticket", ticket)).user()).isEqualTo("ann");
        assertThatThrownBy(() -> logIn(HERE, "ticket", ticket)).hasMessageContaining("used before");
        nanos.set(TimeUnit.SECONDS.toNanos(60));
        assertThatThrownBy(() -> logIn(HERE, "ticket", late)).hasMessageContaining("older than");
    }

    @Test
    void tenWrongPasswordsBlockThatUserFromThatAddressForAMinute() {
        for (int i = 0; i < 10; i++)
            assertThatThrownBy(() -> logins.byPassword(HERE, "ann", "wrong"))
                    .hasMessageContaining("invalid user name or password");
        assertThatThrownBy(() -> logins.byPassword(HERE, "ann", "right")).hasMessageContaining("wait for a minute");
        logins.byPassword(HERE, "bob", "right");
        logins.byPassword(new Caller("", "192.0.2.2", "http", false), "ann", "right");
        nanos.set(TimeUnit.SECONDS.toNanos(61));
        logins.byPassword(HERE, "ann", "right");
    }

    @Test
    void anonymousAccessOfMessagingClientsOpensNothingHere() {
        assertThatThrownBy(() -> logIn(HERE)).isInstanceOf(AdminException.class);
        assertThatThrownBy(() -> logins.byPassword(HERE, "", "")).isInstanceOf(AdminException.class);
        assertThatThrownBy(() -> logins.byToken(HERE, "")).isInstanceOf(AdminException.class);
    }

    @Test
    void whoLogsInEndlesslyLosesOnlyTheirOwnOldTokens() {
        String bob = logIn(HERE, "user", "bob", "password", "right");
        String ann = logIn(HERE, "user", "ann", "password", "right");
        for (int i = 0; i < Logins.MOST_PER_USER; i++) logIn(HERE, "user", "ann", "password", "right");
        assertThatThrownBy(() -> logins.byToken(HERE, ann)).isInstanceOf(AdminException.class);
        assertThat(logins.byToken(HERE, bob).user()).isEqualTo("bob");
    }

    @Test
    void ticketsDoNotProlongALoginEvenWhenItsUserLogsInAgain() {
        String stolen = logIn(HERE, "user", "ann", "password", "right");
        nanos.set(TimeUnit.HOURS.toNanos(11));
        logIn(HERE, "user", "ann", "password", "right");
        String renewed = logIn(HERE, "ticket", logins.ticket(HERE, stolen).token());
        nanos.set(TimeUnit.HOURS.toNanos(12));
        assertThatThrownBy(() -> logins.byToken(HERE, renewed)).hasMessageContaining("expired");
    }

    /** A follower applies a change of the user between the start of a login and its password check. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoginDuringTheReplicationOfItsPasswordGetsAValidToken(boolean userExisted) {
        var follower = new ReplicatingUsers(userExisted ? rulesWith("old") : AccessRules.FRESH);
        follower.beforeCheck = rulesWith("new");
        Logins logins = loginsOf(follower);

        String token = logins.logIn(HERE, Json.of("user", "ann", "password", "new"), List.of())
                .token();

        assertThat(logins.byToken(HERE, token).user()).isEqualTo("ann");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPasswordThatIsReplacedRightAfterItsCheckGivesNoAccess(boolean userExisted) {
        var follower = new ReplicatingUsers(userExisted ? rulesWith("old") : AccessRules.FRESH);
        follower.beforeCheck = userExisted ? follower.rules : rulesWith("old");
        follower.afterCheck = rulesWith("new");

        assertThatThrownBy(() -> loginsOf(follower).logIn(HERE, Json.of("user", "ann", "password", "old"), List.of()))
                .hasMessageContaining("invalid user name or password");
    }

    private Logins loginsOf(Authenticator users) {
        return new Logins(users, "", new RulesLease(user -> RulesLease.Agreement.ON_ALL_USERS, nanos::get), nanos::get);
    }

    private static AccessRules rulesWith(String password) {
        String verifier =
                ScramVerifier.of(password, ScramVerifier.MIN_ITERATIONS).text();
        return AccessRules.FRESH.withUser("ann", user -> user.withVerifier(verifier));
    }

    /** Users that change just before and just after the first password check. */
    private static final class ReplicatingUsers implements Authenticator, Access {
        private AccessRules rules;
        private AccessRules beforeCheck; // null for no change
        private AccessRules afterCheck; // null for no change

        ReplicatingUsers(AccessRules rules) {
            this.rules = rules;
        }

        @Override
        public CompletionStage<Boolean> authenticate(String user, String password) {
            if (beforeCheck != null) rules = beforeCheck;
            beforeCheck = null;
            boolean matches = ScramVerifier.parse(rules.user(user).verifier()).matches(password);
            if (afterCheck != null) rules = afterCheck;
            return CompletableFuture.completedFuture(matches);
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
            throw new AssertionError("a login changes no rules");
        }

        @Override
        public Audit audit() {
            return UNRESTRICTED.audit();
        }
    }
}
