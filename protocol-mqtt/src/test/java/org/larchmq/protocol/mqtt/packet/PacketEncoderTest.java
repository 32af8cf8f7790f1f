package org.larchmq.protocol.mqtt.packet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttReasonCodes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.mqtt.message.OutboundMessage;
import org.larchmq.protocol.mqtt.message.Publication;

class PacketEncoderTest {
    private static PacketEncoder after(String connect) {
        return new PacketEncoder(Packets.of(connect).decoder);
    }

    private static void assertPacket(ByteBuffer actual, String expected) {
        assertThat(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(actual)))
                .inHexadecimal()
                .isEqualTo(Packets.bytes(expected));
    }

    @Test
    void aRefusedConnectIsAnsweredInItsVersion() {
        assertPacket(
                after("10: 0006 4D5149736470 03")
                        .refusal(PacketType.CONNACK, ReasonCode.UNSUPPORTED_PROTOCOL_VERSION, "x"),
                "20: 00 01");
        assertPacket(
                after("10 808010 0004 4D515454 05").refusal(PacketType.CONNACK, ReasonCode.PACKET_TOO_LARGE, "x"),
                "20: 00 95 04 1F000178");
        assertThat(after(Packets.V3).refusal(PacketType.CONNACK, ReasonCode.MALFORMED_PACKET, "x"))
                .isNull();
    }

    @Test
    void version3HasNoReasonsAndNeverConfirmsARefusal() {
        PacketEncoder out = after(Packets.V3);
        assertPacket(out.connAck(new ConnAck(true, "a", 1, 2, 3, Integer.MAX_VALUE)), "20: 01 00");
        assertPacket(
                out.results(PacketType.SUBACK, 1, List.of(ReasonCode.granted(2), ReasonCode.NOT_AUTHORIZED), "x"),
                "90: 0001 02 80");
        assertPacket(out.results(PacketType.UNSUBACK, 1, List.of(ReasonCode.SUCCESS), null), "B0: 0001");
        assertPacket(out.ack(PacketType.PUBREL, 1, ReasonCode.PACKET_IDENTIFIER_NOT_FOUND, "x"), "62: 0001");
        assertThat(out.refusal(PacketType.DISCONNECT, ReasonCode.NOT_AUTHORIZED, "x"))
                .isNull();
        assertThatThrownBy(() -> out.ack(PacketType.PUBACK, 1, ReasonCode.NOT_AUTHORIZED, "x"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void connAckAnnouncesTheLimits() {
        assertPacket(
                after(Packets.V5).connAck(new ConnAck(false, "a", 1, 2, 3, Integer.MAX_VALUE)),
                "20: 0000 17 210001 2700100000 130002 1100000003 12000161 220010");
    }

    @Test
    void reasonStringsRespectTheClientsWishes() {
        PacketEncoder small = after("10: 0004 4D515454 05 02 0000 05 270000000A 0000");
        assertPacket(small.ack(PacketType.PUBACK, 1, ReasonCode.NOT_AUTHORIZED, "x"), "40: 0001 87 04 1F000178");
        assertPacket(small.ack(PacketType.PUBACK, 1, ReasonCode.NOT_AUTHORIZED, "xx"), "40: 0001 87 00");
        PacketEncoder quiet = after("10: 0004 4D515454 05 02 0000 02 1700 0000");
        assertPacket(quiet.ack(PacketType.PUBREC, 1, ReasonCode.NOT_AUTHORIZED, "x"), "50: 0001 87 00");
        assertPacket(quiet.results(PacketType.SUBACK, 1, List.of(ReasonCode.NOT_AUTHORIZED), "x"), "90: 0001 00 87");
        assertPacket(quiet.refusal(PacketType.DISCONNECT, ReasonCode.NOT_AUTHORIZED, "\n"), "E0: 87 06 1F0003253041");
    }

    @Test
    void aPublicationFitsUpToTheLastByte() {
        PacketEncoder small = after("10: 0004 4D515454 05 02 0000 05 270000000B 0000");
        var message = new OutboundMessage(Publication.of("t", new byte[1], 1, false), 0);
        assertThat(small.fits(message, new Envelope(1, 0, false, false, 127))).isTrue();
        assertThat(small.fits(message, new Envelope(1, 0, false, false, 128))).isFalse();
    }

    /** Netty's lookups throw for a code that the packet does not have. */
    @Test
    void everyErrorIsAFailureThatItsPacketAllows() {
        Map<PacketType, Function<Byte, ?>> lookups = Map.of(
                PacketType.CONNACK,
                MqttConnectReturnCode::valueOf,
                PacketType.PUBACK,
                MqttReasonCodes.PubAck::valueOf,
                PacketType.PUBREC,
                MqttReasonCodes.PubRec::valueOf,
                PacketType.PUBCOMP,
                MqttReasonCodes.PubComp::valueOf,
                PacketType.SUBACK,
                MqttReasonCodes.SubAck::valueOf,
                PacketType.UNSUBACK,
                MqttReasonCodes.UnsubAck::valueOf,
                PacketType.DISCONNECT,
                MqttReasonCodes.Disconnect::valueOf);
        lookups.forEach((type, lookup) -> {
            for (ErrorCode code : ErrorCode.values()) {
                ReasonCode reason = ReasonCode.of(code, type);
                assertThat(lookup.apply((byte) reason.number())).isNotNull();
                boolean isHarmless =
                        code == ErrorCode.OK || (code == ErrorCode.SUBSCRIPTION_UNKNOWN && type == PacketType.UNSUBACK);
                assertThat(reason.isFailure()).isNotEqualTo(isHarmless);
            }
        });
    }

    @Test
    void aClientWhoseConnectIsUnreadGetsNoConnackInAGuessedVersion() {
        var encoder = new PacketEncoder(new PacketDecoder(Packet.MAX_BYTES));
        assertThat(encoder.refusal(PacketType.CONNACK, ReasonCode.SERVER_UNAVAILABLE, "stopping"))
                .isNull();
    }
}
