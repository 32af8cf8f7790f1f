package org.larchmq.protocol.larch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.message.ErrorCode;

class StrangersTest {
    private static int firstFour(String sent) {
        return ByteBuffer.wrap(sent.getBytes(StandardCharsets.ISO_8859_1)).getInt();
    }

    @ParameterizedTest
    @CsvSource({
        "'GET / HTTP/1.1', an HTTP request",
        "'PRI * HTTP/2.0', an HTTP/2 connection",
        "'AMQP....', an AMQP connection",
        "'STOMP', a STOMP connection",
        "'SSH-2.0', an SSH connection",
        "'\u0016\u0003\u0001\u0002', does not use TLS"
    })
    void theProtocolOfAStrangerIsNamed(String sent, String name) {
        assertThat(Strangers.badLength(firstFour(sent), 1000, true)).hasMessageContaining(name);
        assertThat(Strangers.badLength(firstFour(sent), 1000, false).getMessage())
                .doesNotContain(name);
    }

    @Test
    void aLengthThatIsNoneOfAnyProtocolIsSaid() {
        assertThat(Strangers.describe(0)).isNull();
        assertThat(Strangers.badLength(-5, 1000, true)).hasMessageContaining("a frame of -5 bytes");
        assertThat(Strangers.badLength(0, 1000, false).code()).isEqualTo(ErrorCode.PROTOCOL);
        assertThat(Strangers.badLength(1001, 1000, false).code()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    }
}
