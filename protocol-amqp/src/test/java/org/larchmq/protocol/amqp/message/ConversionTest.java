package org.larchmq.protocol.amqp.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageParts;
import org.larchmq.message.MessageRef;
import org.larchmq.message.OptionalHeaders;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.protocol.edge.GroupIdLimit;
import org.larchmq.protocol.edge.TagClaim;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;
import org.larchmq.protocol.message.MessageReader;

class ConversionTest {
    private static final long NOW = 1_000_000;
    private static final Map<String, Object> FOREIGN_TYPES = Map.of(
            "ubyte",
            UnsignedByte.valueOf((byte) 200),
            "ushort",
            UnsignedShort.valueOf((short) 7),
            "uint",
            UnsignedInteger.valueOf(8),
            "big",
            UnsignedInteger.MAX_VALUE,
            "ulong",
            UnsignedLong.valueOf(9),
            "time",
            new Date(10),
            "symbol",
            Symbol.valueOf("s"),
            "uuid",
            new UUID(0, 1));

    static Stream<byte[]> messages() {
        Footer footer = new Footer(Map.of(Symbol.valueOf("x-opt-sum"), 1));
        return Stream.of(
                encode(
                        new MessageAnnotations(Map.of(Symbol.valueOf("x-opt-own"), List.of(1))),
                        new Properties()
                                .setMessageId(new UUID(1, 2))
                                .setUserId(new byte[] {1})
                                .setReplyTo("topic://r")
                                .setAbsoluteExpiryTime(2 * NOW),
                        new ApplicationProperties(FOREIGN_TYPES),
                        new AmqpValue<>("text"),
                        footer),
                encode(new Properties().setSubject("no body")),
                encode(new AmqpValue<>(null)),
                encode(new AmqpValue<>(42)),
                encode(new AmqpValue<>(new Binary(new byte[300]))),
                encode(new Data(new byte[] {1}), new Data(new byte[0]), new Data(new byte[300]), footer),
                encode(new AmqpValue<>(Map.of("a", 1L, "b", "c")), footer),
                encode(new AmqpValue<>(FOREIGN_TYPES), footer),
                encode(new AmqpValue<>(Map.of("nested", List.of(1, Map.of(2, 3)))), footer),
                encode(new AmqpValue<>(List.of(1, 'c', 2.5))),
                encode(new AmqpSequence<>(List.of(1, "a"))),
                encode(new AmqpSequence<>(List.of(1)), new AmqpSequence<>(List.of(2))));
    }

    private static byte[] encode(Object... sections) {
        ProtonBuffer out = ProtonBufferAllocator.defaultAllocator().allocate();
        Encoder encoder = CodecFactory.getEncoder();
        for (Object section : sections) encoder.writeObject(out, encoder.newEncoderState(), section);
        return ProtonBufferUtils.toByteArray(out);
    }

    /** Re-encodes the sections but the header with the library, which evens out the widths of sizes. */
    private static byte[] normalized(byte[] message) {
        ProtonBuffer in = ProtonByteArrayBufferAllocator.wrapped(message);
        List<Object> sections = new ArrayList<>();
        while (in.isReadable())
            sections.add(CodecFactory.getDecoder()
                    .readObject(in, CodecFactory.getDecoder().newDecoderState()));
        sections.removeIf(Header.class::isInstance);
        return encode(sections.toArray());
    }

    private static MessageRef store(byte[] amqp, int frameBytes) {
        ByteWriter body = new ByteWriter(0);
        InboundMessage message = new InboundMessage(NOW, piece -> AmqpWriter.append(body, piece));
        for (int at = 0; at < amqp.length; at += frameBytes)
            message.feed(
                    ByteBuffer.wrap(amqp, at, Math.min(amqp.length - at, frameBytes)), at + frameBytes >= amqp.length);
        return message.finish().encode(1, 1, body.toByteBuffer());
    }

    private static MessageReader read(Object... sections) {
        return new MessageReader(store(encode(sections), 60_000), null);
    }

    private static byte[] deliver(MessageRef stored, Trail trail) {
        var message = new OutboundMessage(new MessageReader(stored, trail), null, Address.queue("q"), 1, NOW);
        ByteWriter out = new ByteWriter(0);
        while (message.bytesLeft() > 0) AmqpWriter.append(out, message.nextChunk());
        return out.toByteArray();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aRoundTripChangesNothingWhereverFramesEnd(byte[] amqp) {
        for (int frameBytes = 1; frameBytes <= amqp.length; frameBytes++)
            assertThat(normalized(deliver(store(amqp, frameBytes), null))).isEqualTo(normalized(amqp));
    }

    static Stream<Object> bodies() {
        return Stream.of(
                new AmqpValue<>("text"),
                new AmqpValue<>(null),
                new Data(new byte[300]),
                new AmqpValue<>(Map.of("a", 1L)),
                new AmqpValue<>(FOREIGN_TYPES),
                new AmqpValue<>(List.of(List.of(1))));
    }

    /** rhea writes its sections in this order. */
    @ParameterizedTest
    @MethodSource("bodies")
    void aFooterBeforeTheBodyIsMovedBehindIt(Object body) {
        Footer footer = new Footer(Map.of(Symbol.valueOf("x-opt-sum"), 1));
        byte[] amqp = encode(footer, body);
        for (int frameBytes = 1; frameBytes <= amqp.length; frameBytes++)
            assertThat(normalized(deliver(store(amqp, frameBytes), null))).isEqualTo(normalized(encode(body, footer)));
        assertThatThrownBy(() -> read(body, footer, body)).hasMessageContaining("must not follow");
    }

    @Test
    void aSecondFooterIsRefused() {
        Footer footer = new Footer(Map.of());
        assertThatThrownBy(() -> read(footer, new AmqpValue<>("text"), footer)).hasMessageContaining("two footers");
    }

    @Test
    void theScheduleOfServiceBusIsApplied() {
        var schedule = Map.<Symbol, Object>of(Symbol.valueOf("x-opt-scheduled-enqueue-time"), new Date(2 * NOW));
        assertThat(read(new MessageAnnotations(schedule)).stored().deliveryTimeMillis())
                .isEqualTo(2 * NOW);
    }

    @Test
    void typesThatJmsLacksAreWidenedForJmsOnly() {
        Object[] sections = {new ApplicationProperties(FOREIGN_TYPES), new AmqpValue<>(FOREIGN_TYPES)};
        MessageReader stored = read(sections);
        assertThat(stored.properties())
                .isEqualTo(Map.of(
                        "ubyte",
                        (short) 200,
                        "ushort",
                        7,
                        "uint",
                        8,
                        "big",
                        0xFFFF_FFFFL,
                        "ulong",
                        9L,
                        "time",
                        10L,
                        "symbol",
                        "s",
                        "uuid",
                        new UUID(0, 1).toString()));
        assertThat(stored.bodyType()).isEqualTo(MessageLayout.BODY_MAP);
        assertThat(deliver(stored.stored(), null)).endsWith(encode(sections));
    }

    @Test
    void aNestedBodyIsMarkedBytesForJms() {
        var body = new AmqpValue<>(List.of(List.of(1)));
        assertThat(read(body).properties()).containsEntry("JMS_AMQP_EncodedBody", true);
        assertThat(read(body).body()).isEqualTo(ByteBuffer.wrap(encode(body)));
    }

    @Test
    void anIdThatJmsCopiesIntoAReplyKeepsItsType() {
        for (Object id : List.of(
                "plain", "ID:jms", "ID:AMQP_ULONG:1", new UUID(1, 2), UnsignedLong.valueOf(-1L), new Binary(new byte[] {
                    1, -1
                }))) {
            String jmsId = read(new Properties().setMessageId(id)).messageId();
            assertThat(jmsId).startsWith("ID:");
            assertThat(deliver(new MessageBuilder().correlationId(jmsId).encode(1, 1, ByteBuffer.allocate(0)), null))
                    .containsSequence(encode(id));
        }
    }

    @Test
    void theOpaqueHeaderKeepsItsLayout() {
        MessageReader stored = new MessageReader(
                store(HexFormat.of().parseHex("00537345" + "005375a00107" + "005375a000" + "00537840"), 100), null);
        String expected =
                "01" + "04" + "00000000" + "0000000400537345" + "00000000" + "0000000400000001" + "0000000400537840";
        assertThat(stored.opaque(OptionalHeaders.AMQP))
                .isEqualTo(ByteBuffer.wrap(HexFormat.of().parseHex(expected)));
    }

    @Test
    void metadataIsRefusedByItsClaimedSize() {
        byte[] start = Arrays.copyOf(HexFormat.of().parseHex("005374d17fffffff"), 100);
        assertThatThrownBy(() -> new InboundMessage(NOW, piece -> {}).feed(ByteBuffer.wrap(start), false))
                .hasMessageContaining("196608");
    }

    @MethodSource("messages")
    @FuzzTest(maxDuration = "1m")
    void whatIsAcceptedIsWellFormedAndDeliverable(byte[] amqp) {
        MessageRef stored;
        try {
            stored = store(amqp, 1 + amqp.length % 97);
        } catch (ProtocolException refused) {
            return;
        }
        MessageLayout.check(stored.buffer(), 0, stored.size());
        TagClaim.check(stored.buffer(), 0);
        GroupIdLimit.check(stored.buffer(), 0);
        assertThat(new MessageParts().damage(stored.buffer(), 0, stored.size())).isNull();
        assertThat(deliver(stored, null)).isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void mutationsAreConvertedOrRefused(byte[] amqp) {
        Random random = new Random(amqp.length);
        Trail deadLetter = new Trail(DestinationKind.QUEUE, "q", "", "failed", "", 1, NOW, "", 0);
        for (int i = 0; i < (Boolean.getBoolean("soak") ? 50_000 : 1000); i++) {
            byte[] mutated = amqp.clone();
            for (int n = 0; n <= i % 3; n++) mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
            whatIsAcceptedIsWellFormedAndDeliverable(mutated);

            // a native producer can store any headers
            MessageRef stored = store(amqp, amqp.length);
            stored.buffer().put(random.nextInt(MessageLayout.FIXED_BYTES, stored.size()), (byte) random.nextInt());
            try {
                assertThat(deliver(stored, deadLetter)).isNotEmpty();
            } catch (ProtocolException unfit) {
                assertThat(unfit.code()).isEqualTo(ErrorCode.PROTOCOL);
            }
        }
    }
}
