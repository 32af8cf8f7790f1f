package org.larchmq.protocol.larch;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.message.ProtocolException;
import org.larchmq.wire.ClientIdentity;
import org.larchmq.wire.ClientSecret;

class ProducersTest {
    private static final ClientSecret SECRET = ClientSecret.of(new byte[ClientSecret.BYTES]);

    private final ClientIdentity identity = new ClientIdentity("ann", SECRET);
    private final Producers producers = new Producers(identity, count -> {});

    private void assertUnknown(long producerId) {
        assertThatThrownBy(() -> producers.check(producerId))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("was not declared");
    }

    @Test
    void aClientSendsAsTheProducersThatItHasDeclaredAndNotClosed() {
        long first = identity.producerId(1);
        assertUnknown(first);
        producers.declare(1);
        producers.declare(1);
        producers.check(first);
        producers.check(first);
        producers.close(1);
        assertUnknown(first);
        producers.close(1);
        producers.declare(1);
        producers.check(first);
    }

    @Test
    void nobodySendsAsTheProducerOfAnotherUserOrOfNone() {
        producers.declare(1);
        assertUnknown(new ClientIdentity("bob", SECRET).producerId(1));
        assertUnknown(0);
    }

    @Test
    void theyHaveALimitWithinWhichAClosedOneMakesRoom() {
        for (int i = 0; i < 65_536; i++) producers.declare(i);
        assertThatThrownBy(() -> producers.declare(-1)).hasMessageContaining("65536 producers");
        assertThatCode(() -> producers.declare(7)).doesNotThrowAnyException();
        producers.close(7);
        producers.declare(-1);
        producers.check(identity.producerId(-1));
    }
}
