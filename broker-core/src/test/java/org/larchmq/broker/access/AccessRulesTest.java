package org.larchmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.DestinationKind;

class AccessRulesTest {
    private static boolean maySend(
            AccessRules rules, String user, boolean isLoopback, DestinationKind kind, String name) {
        return rules.allows(new Caller(user, "", "tcp", isLoopback), Permission.SEND, kind, name);
    }

    @ParameterizedTest
    @CsvSource({
        "orders.*, QUEUE, orders.eu, a, true",
        "orders.*, QUEUE, orders.eu.x, a, false",
        "orders.*, QUEUE, orders, a, false",
        "orders.#, TOPIC, orders, a, true",
        "orders.#, QUEUE, ordersX, a, false",
        "queue://#, TOPIC, x, a, false",
        "topic://#, TOPIC, x, a, true",
        "in.${user}, QUEUE, in.bob, *, false",
        "in.${user}, QUEUE, in.bob, #, false",
        "in.${user}, QUEUE, in.bob, bob, true",
        "in.${user}, QUEUE, in., '', false",
        "*, TEMPORARY_QUEUE, t, a, false",
        "queue://#, TEMPORARY_QUEUE, t, a, false",
        "temporary://#, TEMPORARY_TOPIC, t, a, true",
        "temporary://#, QUEUE, temporary-queue-1, a, false"
    })
    void aGrantCoversWhatItsPatternNames(
            String pattern, DestinationKind kind, String name, String user, boolean allowed) {
        assertThat(maySend(
                        AccessRules.CLOSED.grant(Role.EVERYBODY, Grant.of("send", pattern)), user, false, kind, name))
                .isEqualTo(allowed);
    }

    @Test
    void freshRulesAreOpenOnLoopbackOnly() {
        assertThat(maySend(AccessRules.FRESH, "", true, DestinationKind.QUEUE, "q"))
                .isTrue();
        assertThat(maySend(AccessRules.FRESH, "alice", false, DestinationKind.QUEUE, "q"))
                .isFalse();
    }

    @Test
    void grantsOnOnePatternAddUpAndAreRevokedSingly() {
        AccessRules rules = AccessRules.CLOSED
                .withRole("r")
                .grant("r", Grant.of("send,browse", "q"))
                .grant("r", Grant.of("consume", "q"))
                .revoke("r", Grant.of("send", "q"));
        assertThat(rules.role("r").grants()).containsExactly(Grant.of("browse,consume", "q"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", " alice", "alice ", "a\nb", "$local", "a\u202Eb", "a\uD800"})
    void someNamesAreRefused(String name) {
        assertThatThrownBy(() -> User.named(name)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theEleventhGuessOfAMinuteIsNotAnsweredEvenWhenItIsRight() {
        WrongPasswords guesses = new WrongPasswords();
        Caller eve = new Caller("alice", "192.0.2.1", "tls", false);
        for (int i = 0; i < 10; i++) assertThat(guesses.mayTell(eve, false, i)).isTrue();
        assertThat(guesses.mayTell(eve, true, 10)).isFalse();
        assertThat(guesses.isBlocked(new Caller("alice", "192.0.2.2", "tls", false), 10))
                .isFalse();
        assertThat(guesses.isBlocked(new Caller("bob", "192.0.2.1", "tls", false), 10))
                .isFalse();
        assertThat(guesses.mayTell(eve, true, TimeUnit.MINUTES.toNanos(1))).isTrue();
    }

    /** HTTP writes an address in brackets, and a link-local one has a zone. */
    @ParameterizedTest
    @ValueSource(strings = {"2001:db8:0:1:8000:0:0:1", "[2001:db8:0:1:0:0:0:ff]", "2001:db8:0:1::ff%gone0"})
    void theAddressesOfOneIpv6NetworkShareTheirGuesses(String address) {
        WrongPasswords guesses = new WrongPasswords();
        for (int i = 0; i < 10; i++) guesses.mayTell(new Caller("alice", "2001:db8:0:1::" + i, "tls", false), false, i);
        Caller same = new Caller("alice", address, "tls", false);
        Caller next = new Caller("alice", "2001:db8:0:2::1", "tls", false);
        assertThat(guesses.isBlocked(same, 10)).isTrue();
        assertThat(guesses.isBlocked(next, 10)).isFalse();
    }

    @Test
    void unansweredPasswordsCountOnceEach() {
        WrongPasswords guesses = new WrongPasswords();
        Caller pool = new Caller("alice", "192.0.2.1", "tls", false);
        for (int i = 0; i < 50; i++) guesses.unanswered(pool, "right", i);
        assertThat(guesses.isBlocked(pool, 50)).isFalse();
        for (int i = 0; i < 12; i++) guesses.unanswered(pool, "guess" + i, 50);
        assertThat(guesses.isBlocked(pool, 50)).isTrue();
    }
}
