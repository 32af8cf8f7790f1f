package org.larchmq.protocol.larch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.protocol.larch.LarchProtocol.Reconnecting;
import org.larchmq.wire.ClientIdentity;
import org.larchmq.wire.ClientSecret;

class ReconnectingTest {
    /** A long with equal halves has the hash 0. */
    @Test
    @Tag("slow")
    void connectionIdsChosenToCollideDoNotSlowLogins() {
        ClientIdentity client = new ClientIdentity("eve", ClientSecret.random());
        Set<Reconnecting> known = ConcurrentHashMap.newKeySet();
        assertTimeoutPreemptively(Duration.ofSeconds(10), () -> {
            for (long i = 1; i <= 50_000 && !Thread.interrupted(); i++)
                known.add(new Reconnecting(client, i << 32 | i));
        });
        assertThat(known.size()).isEqualTo(50_000);
    }
}
