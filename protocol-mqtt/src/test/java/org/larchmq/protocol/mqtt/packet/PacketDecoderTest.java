package org.larchmq.protocol.mqtt.packet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.protocol.mqtt.MqttTestBytes;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.PublishProperties;

class PacketDecoderTest {
    @Test
    void decodesEveryPacketOfVersion5HoweverItIsSplit() {
        var user = List.of(
                new PublishProperties.User("k", "1"),
                new PublishProperties.User("j", "2"),
                new PublishProperties.User("k", "3"));
        var properties = new PublishProperties(true, Packet.NEVER, "a", "r", ByteBuffer.wrap(new byte[] {-1}), user);
        var will = new Publication(
                "w", UTF_8.encode("x"), 1, true, new PublishProperties(true, -1, null, null, null, List.of()), "", 0);
        byte[] bytes = Packets.bytes(Packets.FULL_V5);
        for (int piece = 1; piece <= bytes.length; piece++) {
            Packets in = new Packets().feed(bytes, piece);
            assertThat(in.refusal).isNull();
            var connect = (Packet.Connect) in.decoded.get(0);
            assertThat(connect.password()).containsExactly('p');
            assertThat(connect)
                    .isEqualTo(new Packet.Connect(
                            Version.V5,
                            "c",
                            false,
                            60,
                            "u",
                            connect.password(),
                            will,
                            9,
                            Packet.NEVER,
                            5,
                            Packet.MAX_BYTES,
                            false));
            assertThat(in.afterConnect())
                    .containsExactly(
                            new Packet.Publish(
                                    new Publication("t", UTF_8.encode("hi"), 1, true, properties, "", 0), 7, true),
                            new Packet.Publish(Publication.of("t", new byte[0], 0, false), 0, false),
                            new Packet.Ack(PacketType.PUBACK, 1, 0),
                            new Packet.Ack(PacketType.PUBREC, 2, 0x87),
                            new Packet.Ack(PacketType.PUBREL, 3, 0x92),
                            new Packet.Ack(PacketType.PUBCOMP, 0xFFFF, 0),
                            new Packet.Subscribe(
                                    4,
                                    0xFFF_FFFF,
                                    List.of(
                                            new Packet.Filter("#", 2, true, true, 2),
                                            new Packet.Filter("a", 0, false, false, 0))),
                            new Packet.Unsubscribe(5, List.of("#")),
                            new Packet.Ping(),
                            new Packet.Disconnect(4, 0));
        }
    }

    @Test
    void decodesEveryPacketOfVersion3HoweverItIsSplit() {
        byte[] bytes = Packets.bytes(Packets.FULL_V3);
        for (int piece = 1; piece <= bytes.length; piece++) {
            assertThat(new Packets().feed(bytes, piece).decoded)
                    .containsExactly(
                            new Packet.Connect(
                                    Version.V3_1_1,
                                    "c",
                                    true,
                                    60,
                                    null,
                                    null,
                                    null,
                                    0,
                                    0,
                                    0xFFFF,
                                    Packet.MAX_BYTES,
                                    true),
                            new Packet.Publish(Publication.of("t", new byte[0], 0, false), 0, false),
                            new Packet.Publish(Publication.of("t", new byte[1], 2, false), 1, false),
                            new Packet.Ack(PacketType.PUBREL, 1, 0),
                            new Packet.Subscribe(2, 0, List.of(new Packet.Filter("+", 1, false, false, 0))),
                            new Packet.Unsubscribe(3, List.of("+")),
                            new Packet.Ping(),
                            new Packet.Disconnect(0, -1));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 119, 120, 200, 20_000})
    void aShortLastPropertyIsNotTakenForPayload(int valueBytes) {
        byte[] properties = new MqttTestBytes()
                .u8(0x26)
                .text("k")
                .text("v".repeat(valueBytes))
                .u8(1)
                .u8(1)
                .bytes();
        byte[] packet = new MqttTestBytes()
                .text("t")
                .variable(properties.length)
                .raw(properties)
                .u8('x')
                .packet(0x30);
        var publish = (Packet.Publish)
                Packets.of(Packets.V5).feed(packet, packet.length).decoded.get(1);
        assertThat(publish.publication().payload()).isEqualTo(UTF_8.encode("x"));
        assertThat(publish.publication().properties().isText()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "0, C0:, 82, first packet",
        "5, 10:, 82, only once",
        "0, 10: 0006 4D5149736470 04 02 0000 0001 63, 84, MQIsdp protocol level 4",
        "0, 10: 0006 4D5149736470 03 02 0000 0000, 85, no client id",
        "0, 10: 0004 4D515454 06, 84, level 6",
        "0, 10: 0004 4D515455 04, 81, protocol name",
        "0, 10: 0004 4D515454 04 03 0000 0000, 81, reserved",
        "0, 10: 0004 4D515454 04 22 0000 0000, 81, no will",
        "0, 10: 0004 4D515454 04 1E 0000 0000, 81, QoS 3",
        "0, 10: 0004 4D515454 04 42 0000 0000 0000, 81, no user",
        "0, 10: 0004 4D515454 04 00 0000 0000, 85, no client id",
        "0, 10: 0004 4D515454 04 06 0000 0000 000123 0000, 90, will topic",
        "0, 10: 0004 4D515454 05 02 0000 03 210000 0000, 82, receive maximum",
        "0, 10: 0004 4D515454 05 02 0000 05 2700000000 0000, 82, packet size",
        "0, 10: 0004 4D515454 05 02 0000 04 15000161 0000, 8C, enhanced",
        "0, 10: 0004 4D515454 05 02 0000 03 160000 0000, 82, no method",
        "0, 10 808010 0004 4D515454 05, 95, before the login",
        "5, 30 FFFFFFFF, 81, four bytes",
        "5, C0 8000, 81, than it needs",
        "5, 00:, 81, packet type",
        "5, C0: 00, 81, last field",
        "3, 40: 0001 00, 81, last field",
        "3, E0: 00, 81, last field",
        "3, 60: 0001, 81, reserved",
        "5, 20: 0000, 82, by a client",
        "5, F0:, 82, not supported",
        "3, 36: 000174 0001, 81, QoS 3",
        "3, 38: 000174, 81, DUP",
        "3, 32: 000174 0000, 82, identifier",
        "3, 30: 0000, 82, no topic",
        "3, 30: 00012B, 90, wildcards",
        "3, 30: 000100, 81, U+0000",
        "3, 30: 0002C080, 81, UTF-8",
        "3, 30: 0003EDA080, 81, UTF-8",
        "3, 30: 000274, 81, incomplete",
        "5, 30: 000174 04 0101 0101, 82, repeats",
        "5, 30: 000174 02 1701, 81, not allowed",
        "5, 30: 000174 02 4101, 81, not allowed",
        "5, 30: 000174 02 0102, 82, other than",
        "5, 30: 000174 01 0101, 81, incomplete",
        "5, 30: 000174 02 0B01, 82, only a broker",
        "5, 30: 000174 04 08000123, 82, response topic",
        "5, 30: 000174 03 230000, 94, alias 0",
        "5, 30: 000174 03 230011, 94, alias 17",
        "5, 30: 0000 03 230001, 82, not set",
        "5, 40: 0001 92, 82, reason code",
        "3, 82: 0001, 82, no topic filter",
        "5, A2: 0001 00, 82, no topic filter",
        "3, 82: 0001 000161 04, 81, reserved",
        "5, 82: 0001 00 000161 30, 82, retain handling",
        "5, 82: 0001 02 0B00 000161 00, 82, identifier",
        "3, 82: 0001 00026123 00, 81, misplaced",
        "5, 82: 0001 00 000A 2473686172652F672F74 04, 82, No Local"
    })
    void refusesWithAReason(int connected, String packet, String reason, String text) {
        String connect = connected == 0 ? "" : connected == 3 ? Packets.V3 : Packets.V5;
        MqttException refusal = Packets.of(connect + "|" + packet).refusal;
        assertThat(refusal).hasMessageContaining(text);
        assertThat(refusal.reason().number()).isEqualTo(HexFormat.fromHexDigits(reason));
    }

    @Test
    void boundsCountsAndSizes() {
        String filters = Packets.V3 + "| A2: 0001" + "000161".repeat(PacketCheck.MAX_FILTERS);
        assertThat(Packets.of(filters).refusal).isNull();
        assertThat(Packets.of(filters + "000161").refusal).hasMessageContaining("1024 topic filters");
        assertThat(Packets.of(Packets.V5 + "| 30: 000174 8528" + "2600000000".repeat(1025)).refusal)
                .hasMessageContaining("1024 user properties");
        Packets in = Packets.of(Packets.V5);
        in.decoder.loggedIn();
        assertThat(in.feed(Packets.bytes("30 FCFF3F"), 1).refusal).isNull();
        assertThat(in.feed(Packets.bytes("30 FDFF3F"), 1).refusal).hasMessageContaining("mqtt.maxPacket");
    }
}
