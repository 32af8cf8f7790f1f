package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class LoginDelaysTest {
    private static final long MILLISECOND = 1_000_000;
    private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

    private final LoginDelays delays = new LoginDelays();
    private long now = Long.MAX_VALUE - MILLISECOND; // the clock may wrap around

    private void breakOff(InetAddress address, int connections, long spentNanos) {
        for (int i = 0; i < connections; i++) delays.charge(address, spentNanos, now);
    }

    private static InetAddress address(int number) throws UnknownHostException {
        return InetAddress.getByAddress(ByteBuffer.allocate(4).putInt(number).array());
    }

    @Test
    void aFewBrokenConnectionsDelayNobody() {
        breakOff(CLIENT, LoginDelays.FREE_CONNECTIONS, Long.MAX_VALUE);

        assertThat(delays.delayMillis(CLIENT, now)).isZero();
        assertThat(delays.delayedAddresses(now)).isZero();
    }

    @Test
    void aLoopOfBrokenConnectionsGetsATwentiethOfTheTime() {
        breakOff(CLIENT, LoginDelays.FREE_CONNECTIONS, 0);
        long began = now;

        for (int i = 0; i < 1000; i++) {
            breakOff(CLIENT, 1, MILLISECOND);
            now += delays.delayMillis(CLIENT, now) * MILLISECOND;
        }

        assertThat(now - began).isEqualTo(20_000 * MILLISECOND);
    }

    @Test
    void aLoginWaitsAQuarterOfASecondAtMost() {
        breakOff(CLIENT, 10_000, Long.MAX_VALUE);

        assertThat(delays.delayMillis(CLIENT, now)).isEqualTo(250);
        assertThat(delays.delayMillis(CLIENT, now + LoginDelays.LONGEST_NANOS)).isZero();
    }

    @Test
    void otherAddressesDoNotWait() throws UnknownHostException {
        breakOff(CLIENT, 100, MILLISECOND);

        assertThat(delays.delayMillis(address(1), now)).isZero();
    }

    @Test
    void theAddressesOfOneIpv6NetworkShareTheirDebt() throws UnknownHostException {
        for (int i = 1; i <= 100; i++) breakOff(InetAddress.getByName("2001:db8:0:1::" + i), 1, MILLISECOND);

        InetAddress same = InetAddress.getByName("2001:db8:0:1:8000::1");
        InetAddress next = InetAddress.getByName("2001:db8:0:2::1");
        assertThat(delays.delayMillis(same, now)).isEqualTo(250);
        assertThat(delays.delayMillis(next, now)).isZero();
    }

    @Test
    void aQuietAddressStartsAfresh() {
        breakOff(CLIENT, 100, MILLISECOND);
        now += LoginDelays.LONGEST_NANOS + LoginDelays.REMEMBERED_NANOS + 1;

        breakOff(CLIENT, 1, MILLISECOND);

        assertThat(delays.delayMillis(CLIENT, now)).isZero();
    }

    @Test
    void theLeastRecentAddressIsForgottenAtTheLimit() throws UnknownHostException {
        for (int i = 0; i <= LoginDelays.ADDRESS_LIMIT; i++) breakOff(address(i), 11, MILLISECOND);

        assertThat(delays.delayedAddresses(now)).isEqualTo(LoginDelays.ADDRESS_LIMIT);
        assertThat(delays.delayMillis(address(0), now)).isZero();
    }
}
