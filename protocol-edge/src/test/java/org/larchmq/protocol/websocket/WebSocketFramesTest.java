package org.larchmq.protocol.websocket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.ProtocolException;

class WebSocketFramesTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final WebSocketOutput output = new WebSocketOutput(channel);
    private boolean isAuthenticated;
    private final WebSocketInput input = new WebSocketInput(output, true, () -> isAuthenticated);

    /** M stands for a mask of zeros. */
    private static ByteBuf hex(String text) {
        return Unpooled.wrappedBuffer(
                HexFormat.of().parseHex(text.replace("M", "00000000").replace(" ", "")));
    }

    private static ByteBuf drain(EmbeddedChannel from) {
        ByteBuf all = Unpooled.buffer();
        from.flush();
        for (ByteBuf next = from.readOutbound(); next != null; next = from.readOutbound()) {
            all.writeBytes(next);
            next.release();
        }
        return all;
    }

    private ByteBuf read(ByteBuf wire, int step) {
        ByteBuf in = Unpooled.buffer();
        ByteBuf payload = Unpooled.buffer();
        while (wire.isReadable()) {
            in.writeBytes(wire, Math.min(step, wire.readableBytes()));
            for (ByteBuf piece = input.read(in); piece != null; piece = input.read(in)) {
                payload.writeBytes(piece);
                piece.release();
            }
        }
        return payload;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 13, 1 << 20})
    void fragmentsAreJoinedAroundPingsHoweverTheyArrive(int step) {
        isAuthenticated = true;
        ByteBuf text = Unpooled.copiedBuffer("€aé🌲".repeat(7000), UTF_8);
        var client = new EmbeddedChannel(new WebSocket13FrameEncoder(true));
        client.writeOutbound(
                new TextWebSocketFrame(false, 0, text.copy(0, 1)),
                new PingWebSocketFrame(hex("ff")),
                new ContinuationWebSocketFrame(false, 0, text.copy(1, 126)),
                new ContinuationWebSocketFrame(false, 0, text.copy(127, 70_000 - 127)),
                new ContinuationWebSocketFrame(true, 0, hex("")));
        assertThat(read(drain(client), step)).isEqualTo(text);
        assertThat(drain(channel)).isEqualTo(hex("8a01ff"));
    }

    @ParameterizedTest
    @CsvSource({
        "8100, 1002, masked",
        "c180, 1002, extension",
        "8380, 1002, opcode",
        "8080, 1002, not begun",
        "0180M 8180, 1002, before the last",
        "0980, 1002, final",
        "89fe, 1002, 125",
        "8881M03, 1002, close code",
        "8882M03ed, 1002, close code",
        "8882M1388, 1002, close code",
        "82ff8000000000000000, 1002, negative",
        "8883M03e8ff, 1007, reason",
        "8182Mc080, 1007, UTF-8",
        "0181Me2 8080M, 1007, UTF-8",
        "82ff0000000000010001, 1009, before the login"
    })
    void aViolationHasItsCloseCode(String wire, int status, String reason) {
        assertThatThrownBy(() -> read(hex(wire), 1))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining(reason);
        output.closeWith(1008, "the general code comes too late");
        output.close();
        assertThat(drain(channel).getUnsignedShort(2)).isEqualTo(status);
    }

    @Test
    void aDeclaredLengthIsBoundedAndNotAwaited() {
        isAuthenticated = true;
        assertThatThrownBy(() -> read(hex("82ff0000000080000000"), 1)).hasMessageContaining("at most");
        assertThat(read(hex("82ff000000007fffffffM41"), 1)).isEqualTo(hex("41"));
    }

    @Test
    void closeIsEchoedAndNothingFollowsIt() {
        assertThat(read(hex("8a80M 8281M41 8882M0fa0 8281M42"), 100)).isEqualTo(hex("41"));
        assertThat(input.hasEnded()).isTrue();
        output.close();
        output.writePart(hex("41"), true, true);
        assertThat(drain(channel)).isEqualTo(hex("88020fa0"));
    }

    @Test
    void aLongReasonIsCutBetweenCharacters() {
        output.closeWith(1008, "é".repeat(100));
        output.close();
        assertThat(drain(channel).skipBytes(4).toString(UTF_8)).isEqualTo("é".repeat(61));
    }

    @Test
    void unreadPongsDoNotPileUp() {
        read(hex("8980M".repeat(1000) + "8981M41"), 100);
        assertThat(drain(channel)).isEqualTo(hex("8a00".repeat(16) + "8a0141"));
    }

    @Test
    void partsFormOneMessageThatIsTextOnlyIfValid() {
        output.writePart(hex("c3"), true, false);
        output.writePart(hex("a9"), false, true);
        output.writePart(hex("c3"), true, true);
        output.writePart(hex("41".repeat(65_536)), true, true);
        assertThat(drain(channel)).isEqualTo(hex("0101c3 8001a9 8201c3 017effff" + "41".repeat(65_535) + "800141"));
    }

    @Test
    void utf8IsJudgedAsTheJdkDoes() {
        for (int start = 0; start < 1 << 16; start++) {
            for (int size = 2; size <= 4; size++) {
                byte[] bytes =
                        Arrays.copyOf(new byte[] {(byte) (start >> 8), (byte) start, (byte) 0x80, (byte) 0xBF}, size);
                if (new Utf8Check().accepts(Unpooled.wrappedBuffer(bytes), true)
                        != Arrays.equals(bytes, new String(bytes, UTF_8).getBytes(UTF_8)))
                    throw new AssertionError(HexFormat.of().formatHex(bytes));
            }
        }
    }
}
