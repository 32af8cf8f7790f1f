package org.larchmq.protocol.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.access.Caller;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.Origin;

class ClientRouteTest {
    private static byte[] preamble(String client, boolean isTls) {
        var address = new InetSocketAddress(client, 4711);
        return new ClientRoute(
                        "amqp",
                        address,
                        new InetSocketAddress("192.0.2.1", 5672),
                        isTls,
                        new Origin(address.getAddress(), List.of(), false, false, ""))
                .encode();
    }

    @Test
    void thePreambleKeepsItsLayout() {
        assertThat(HexFormat.of().formatHex(preamble("192.0.2.7", true)))
                .isEqualTo("0004616d7170" + "04c00002071267" + "04c00002011628" + "01" + "00000000");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, false, true, false, true, true",
        "127.0.0.1, false, false, true, false, true",
        "127.0.0.1, false, false, false, false, false",
        "192.0.2.7, false, true, true, false, false",
        "192.0.2.7, true, true, false, false, true"
    })
    void bothHopsDecideWhetherAClientIsLocalAndPrivate(
            String client,
            boolean isTls,
            boolean isHopLocal,
            boolean isHopEncrypted,
            boolean isLocal,
            boolean isPrivate) {
        Origin origin = ClientRoute.decode(
                        new ByteReader(ByteBuffer.wrap(preamble(client, isTls))), isHopLocal, isHopEncrypted)
                .origin();
        assertThat(origin.caller("shop", false))
                .isEqualTo(new Caller("shop", client, isTls ? "amqp+tls" : "amqp", isLocal));
        assertThat(origin.isPrivate()).isEqualTo(isPrivate);
    }

    @Test
    void everyCorruptByteIsDecodedOrRefused() {
        byte[] valid = Arrays.copyOf(preamble("192.0.2.7", true), 40);
        for (int i = 0; i < valid.length * 256; i++) {
            ByteBuffer corrupt = ByteBuffer.wrap(valid.clone()).put(i / 256, (byte) i);
            try {
                assertThat(ClientRoute.decode(new ByteReader(corrupt), false, true)
                                .origin()
                                .isLocal())
                        .isFalse();
            } catch (ProtocolException refused) {
                assertThat(refused.code()).isEqualTo(ErrorCode.PROTOCOL);
            }
        }
    }
}
