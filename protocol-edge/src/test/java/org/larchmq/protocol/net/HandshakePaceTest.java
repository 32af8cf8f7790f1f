package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.net.HandshakePace.FREE;
import static org.larchmq.protocol.net.HandshakePace.LARGEST_ALLOWANCE;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.protocol.net.HandshakePace.Use;

class HandshakePaceTest {
    private final InetAddress here = InetAddress.getLoopbackAddress();
    private final HandshakePace pace = new HandshakePace();
    private final List<Integer> begun = new ArrayList<>();

    private void arrive(int handshakes) {
        for (int i = 0; i < handshakes; i++) {
            int number = i;
            if (pace.mayBegin(here, () -> begun.add(number))) begun.add(number);
        }
    }

    @Test
    void aFloodGetsOneHandshakeInATickTheNewestFirst() {
        arrive(1_000);
        assertThat(begun).hasSize(FREE);

        begun.clear();
        pace.tick();

        assertThat(pace.tick()).isEqualTo(1_000 - FREE - 2);
        assertThat(begun).containsExactly(999, 998);
    }

    @Test
    void endlessAbuseLeavesOneHandshakeASecondAndWhatLoginsEarn() {
        arrive(1_000);
        for (int i = 0; i < 3 * HandshakePace.TICKS_AFTER_ABUSE; i++) {
            pace.used(here, Use.ABUSED);
            pace.tick();
        }
        assertThat(begun).hasSize(FREE + 3);

        pace.used(here, Use.ABUSED);
        pace.used(here, Use.LOGGED_IN);

        assertThat(begun).hasSize(FREE + 3 + 2);
    }

    @Test
    void anotherAddressDoesNotWaitForAFlood() throws UnknownHostException {
        arrive(1_000);

        assertThat(pace.mayBegin(InetAddress.getByAddress(new byte[] {10, 0, 0, 1}), () -> {}))
                .isTrue();
    }

    @Test
    void clientsThatLogInDoubleTheirPaceWithoutATick() {
        arrive(5_000);

        int rounds = 0;
        for (int loggedIn = 0; loggedIn < begun.size(); rounds++) {
            for (int underWay = begun.size(); loggedIn < underWay; loggedIn++) pace.used(here, Use.LOGGED_IN);
        }

        assertThat(begun).hasSize(5_000).doesNotHaveDuplicates();
        assertThat(rounds).isEqualTo(9);
    }

    @Test
    void loginsSaveUpABoundedAllowance() {
        for (int i = 0; i < 10_000; i++) pace.used(here, Use.LOGGED_IN);

        arrive(1_000);

        assertThat(begun).hasSize(LARGEST_ALLOWANCE);
    }

    @Test
    void aQuietAddressReturnsToTheFreeAllowance() {
        for (int i = 0; i < 100; i++) pace.used(here, Use.LOGGED_IN);
        for (int i = 0; i < LARGEST_ALLOWANCE; i++) pace.tick();
        arrive(FREE);
        for (int i = 0; i < LARGEST_ALLOWANCE; i++) pace.tick();

        begun.clear();
        arrive(1_000);

        assertThat(begun).hasSize(FREE);
    }

    @Test
    void aHandshakeThatWasWithdrawnTakesNoTurn() {
        arrive(FREE + 1);
        Runnable gone = () -> begun.add(-1);
        pace.mayBegin(here, gone);

        pace.withdraw(here, gone);

        assertThat(pace.tick()).isZero();
        assertThat(begun).endsWith(FREE).doesNotContain(-1);
    }

    @Test
    void clientsThatAreSentOnKeepTheirPaceWithoutATick() {
        arrive(500);

        for (int sentOn = 0; sentOn < begun.size(); sentOn++) pace.used(here, Use.SENT_ON);

        assertThat(begun).hasSize(500);
    }

    @Test
    void theAddressesOfOneIpv6NetworkShareAnAllowance() throws UnknownHostException {
        for (int i = 0; i < FREE; i++) pace.mayBegin(InetAddress.getByName("2001:db8::" + i), () -> {});

        assertThat(pace.mayBegin(InetAddress.getByName("2001:db8::ffff"), () -> {}))
                .isFalse();
        assertThat(pace.mayBegin(InetAddress.getByName("2001:db8:0:1::1"), () -> {}))
                .isTrue();
    }
}
