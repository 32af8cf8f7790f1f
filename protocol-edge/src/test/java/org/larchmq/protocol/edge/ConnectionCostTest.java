package org.larchmq.protocol.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.larchmq.protocol.net.LoginDelays;

class ConnectionCostTest {
    private final LoginDelays delays = new LoginDelays();

    private ConnectionCost connect(int port) {
        return new ConnectionCost(delays, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    private long delayAfterMany(Consumer<ConnectionCost> life) {
        for (int port = 1; port <= 100; port++) {
            ConnectionCost cost = connect(port);
            life.accept(cost);
            cost.ended(0, 0);
        }
        return connect(101).loginDelayMillis(0);
    }

    @Test
    void brokenConnectionsDelayTheNextOneOfTheirAddress() {
        assertThat(delayAfterMany(cost -> cost.read(1))).isPositive();
    }

    @Test
    void checksOfThePortAreFree() {
        assertThat(delayAfterMany(cost -> {})).isZero();
    }

    @Test
    void aConnectionPerSendIsFreeWhenItIsClosed() {
        long delayMillis = delayAfterMany(cost -> {
            cost.read(1 << 20);
            cost.closedCleanly();
        });

        assertThat(delayMillis).isZero();
    }
}
