package org.larchmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrongPasswordsTest {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
    private static final Caller GUESSER = caller("alice", 0);

    private final WrongPasswords passwords = new WrongPasswords();

    private static Caller caller(String user, int machine) {
        return new Caller(user, "10.0." + machine / 256 + "." + machine % 256, "tls", false);
    }

    /** Returns how many of the wrong guesses were answered. */
    private long guess(int times, long nowNanos) {
        return IntStream.range(0, times)
                .filter(i -> passwords.mayTell(GUESSER, false, nowNanos))
                .count();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -5, Long.MAX_VALUE - 5})
    void eachAnsweredGuessCountsForExactlyOneMinute(long start) {
        guess(4, start);
        assertThat(guess(50, start + MINUTE - 1)).isEqualTo(6);
        assertThat(guess(50, start + MINUTE)).isEqualTo(4);
    }

    @Test
    void successfulLoginsNeitherCountNorResetTheCount() {
        guess(9, 0);
        for (int i = 0; i < 200; i++)
            assertThat(passwords.mayTell(GUESSER, true, 0)).isTrue();
        assertThat(guess(50, 0)).isEqualTo(1);
    }

    @Test
    void tryingManyUsersBlocksOnlyThatAddress() {
        for (int i = 0; i < 100; i++)
            assertThat(passwords.mayTell(caller("user " + i, 0), false, 0)).isTrue();
        assertThat(passwords.isBlocked(GUESSER, 0)).isTrue();
        assertThat(passwords.isBlocked(caller("user 1", 1), 0)).isFalse();
    }

    @Test
    void aFullTableForgetsOnlyAddressesThatHaveGoneQuiet() {
        guess(10, 0);
        for (int i = 0; i < 10; i++) passwords.mayTell(caller("alice", 1), false, 0);
        for (int machine = 2; machine < 11_000; machine++) {
            passwords.mayTell(caller("alice", machine), false, 0);
            if (machine % 500 == 0) assertThat(guess(1, 0)).isZero();
        }
        assertThat(passwords.isBlocked(caller("alice", 1), 0)).isFalse();
    }

    @Test
    void abandonedLoginsDoNotProlongABlock() {
        guess(10, 0);
        for (int i = 0; i < 20; i++) passwords.unanswered(GUESSER, "password " + i, MINUTE - 1);
        assertThat(guess(50, MINUTE)).isEqualTo(10);
    }
}
