package org.larchmq.protocol.stomp.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.larchmq.protocol.stomp.message.Conversions.NOW;
import static org.larchmq.protocol.stomp.message.Conversions.deliver;
import static org.larchmq.protocol.stomp.message.Conversions.frame;
import static org.larchmq.protocol.stomp.message.Conversions.send;
import static org.larchmq.protocol.stomp.message.Conversions.store;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.NameSyntax;
import org.larchmq.message.OptionalHeaders;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Values;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.stomp.frame.Command;
import org.larchmq.protocol.stomp.frame.DecodedFrames.Whole;
import org.larchmq.protocol.stomp.frame.StompVersion;

class MappingTest {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    @Test
    void aSendCannotClaimToBeADeadLetter() {
        assertThat(send("JMS_LARCH_ORIGINAL_DESTINATION:queue://q", "JMS_LARCH_DEAD_LETTER_CONSUMER:c")
                        .properties())
                .isEmpty();
    }

    @Test
    void aPlainSendIsPersistentText() {
        MessageReader stored = send("destination:q", "receipt:1", "transaction:t");
        assertThat(stored.bodyType()).isEqualTo(MessageLayout.BODY_TEXT);
        assertThat(stored.properties()).isEmpty();
        assertThat(deliver(stored).headers())
                .contains(
                        entry("persistent", "true"),
                        entry("priority", "4"),
                        entry("expires", "0"),
                        entry("timestamp", "1000000"),
                        entry("redelivered", "true"))
                .doesNotContainKey("content-length");
    }

    @ParameterizedTest
    @EnumSource
    void headersAreMappedAndSurviveForwarding(StompVersion version) {
        MessageReader first = send(
                "persistent:false",
                "priority:7",
                "expires:5",
                "timestamp:3",
                "correlation-id:ID:c",
                "type:t",
                "reply-to:/topic/r",
                "content-type:text/csv",
                "JMSXGroupID:g",
                "JMSXGroupSeq:2",
                "JMS_LARCH_TAG:paid",
                "JMS_LARCH_QUEUE_ID:3",
                "x-trace.id:007");
        for (MessageReader stored : List.of(first, send(deliver(first, version)))) {
            assertThat(stored.stored().isPersistent()).isFalse();
            assertThat(stored.stored().priority()).isEqualTo(7);
            assertThat(stored.expirationMillis()).isEqualTo(5);
            assertThat(stored.timestampMillis()).isEqualTo(3);
            assertThat(stored.correlationId()).isEqualTo("ID:c");
            assertThat(stored.type()).isEqualTo("t");
            assertThat(stored.replyTo()).isEqualTo(Address.topic("r"));
            assertThat(stored.properties())
                    .isEqualTo(Map.of(
                            "JMS_AMQP_ContentType",
                            "text/csv",
                            "JMSXGroupID",
                            "g",
                            "JMSXGroupSeq",
                            2,
                            "JMS_LARCH_TAG",
                            "paid",
                            "JMS_LARCH_QUEUE_ID",
                            3,
                            "x-trace.id",
                            "007"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"JMS_LARCH_DEDUP_ID", "_AMQ_DUPL_ID"})
    void aCopiedDeduplicationIdDoesNotDropTheForwardedMessage(String name) {
        Whole received = deliver(send(name + ":order-1"));
        assertThat(received.headers()).containsEntry(name, "order-1");
        assertThat(send(received).properties()).isEmpty();
        received.headers().put(name, "order-1-part-2");
        assertThat(send(received).properties()).containsOnly(entry(name, "order-1-part-2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AMQ_SCHEDULED_DELAY:5000",
                "AMQ_SCHEDULED_TIME:1005000",
                "_AMQ_SCHED_DELIVERY:1005000",
                "JMS_LARCH_DELIVER_AT:1970-01-01T00:16:45Z"
            })
    void aScheduleAppliesOnce(String header) {
        assertThat(send(header).stored().deliveryTimeMillis()).isEqualTo(NOW + 5000);
        assertThat(send(deliver(send(header))).stored().deliveryTimeMillis()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "persistent:yes",
                "priority:high",
                "priority:-1",
                "priority:10",
                "expires:-1",
                "timestamp:today",
                "amq-msg-type:map",
                "transformation:jms-object-xml",
                "content-type:text/plain;charset=unknown",
                "content-type:text/plain;charset=",
                "AMQ_SCHEDULED_CRON:* * * * *",
                "AMQ_SCHEDULED_DELAY:soon",
                "JMS_LARCH_DEDUP_ID:"
            })
    void anInvalidHeaderIsNamed(String header) {
        assertThatThrownBy(() -> send(header))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining(header.substring(0, header.indexOf(':')));
    }

    @ParameterizedTest
    @EnumSource
    void noProducerCanForgeAHeaderOfTheBroker(StompVersion version) {
        assertThat(send("message-id:x", "ack:x", "subscription:x", "JMSXUserID:x")
                        .properties())
                .isEmpty();
        MessageBuilder forged = new MessageBuilder()
                .bodyType(MessageLayout.BODY_TEXT)
                .type("\nack:x")
                .correlationId("\n\n\0SEND\n");
        List<String> names = List.of(
                "property-ack",
                "ack",
                " ack",
                "\u00A0ack",
                "ack:x",
                "message-id",
                "subscription",
                "JMSXUserID",
                "content-length",
                "receipt",
                " ");
        names.forEach(name -> forged.property(name, "forged"));
        Map<String, String> headers = deliver(store(forged, EMPTY), version).headers();
        assertThat(headers)
                .contains(
                        entry("message-id", "id"), entry("subscription", "sub"), entry("property-JMSXUserID", "forged"))
                .doesNotContainKeys("ack", " ack", "\u00A0ack", "JMSXUserID", "content-length", "receipt");
        assertThat(headers.values()).filteredOn("forged"::equals).hasSameSizeAs(names);
    }

    @Test
    void valuesOfOtherProtocolsBecomeText() {
        MessageBuilder message = new MessageBuilder()
                .foreignId("ID:own")
                .correlationIdBytes(new byte[] {0, -1})
                .opaque(OptionalHeaders.AMQP, new byte[3])
                .property("n", 1.5)
                .property("absent", null)
                .property("type", "order")
                .property("priority", "high");
        assertThat(deliver(store(message, EMPTY)).headers())
                .contains(
                        entry("JMSMessageID", "ID:own"),
                        entry("correlation-id", "00ff"),
                        entry("n", "1.5"),
                        entry("type", "order"),
                        entry("priority", "4"),
                        entry("property-priority", "high"))
                .doesNotContainKey("absent");
    }

    @Test
    void aReplyPathThatIsNoDestinationIsPassedOnAsText() {
        MessageReader stored = send("reply-to:/user/queue/replies");
        assertThat(stored.replyTo()).isNull();
        assertThat(deliver(stored).headers()).containsEntry("reply-to", "/user/queue/replies");
    }

    @ParameterizedTest
    @CsvSource({
        "a:b,false",
        "content-type:TEXT/plain,true",
        "content-type:application/json,true",
        "content-type:image/svg+xml;v=1,true",
        "content-type:a/b;charset=UTF-8,true",
        "content-type:application/jsonb,false",
        "content-type:text/plain content-encoding:gzip,false",
        "content-type:text/plain amq-msg-type:bytes,false",
        "amq-msg-type:text,true",
        "content-type:application/x-java-serialized-object,false"
    })
    void theBodyTypeFollowsTheHeadersAndSurvivesForwarding(String headers, boolean isText) {
        MessageReader first =
                send(frame(Command.SEND, ("content-length:2 " + headers).split(" ")), new byte[] {'a', 0}, 2);
        for (MessageReader stored : List.of(first, send(deliver(first)))) {
            assertThat(stored.bodyType()).isEqualTo(isText ? MessageLayout.BODY_TEXT : MessageLayout.BODY_BYTES);
            assertThat(UTF_8.decode(stored.body()).toString()).isEqualTo("a\0");
        }
    }

    @ParameterizedTest
    @CsvSource({"utf-8,é😀a", "UTF-16,é😀a", "ISO-8859-1,é", "ISO-2022-JP,a日本"})
    void textIsConvertedWhereverItIsSplit(String charset, String word) {
        String text = word.repeat(600);
        for (int piece : new int[] {1, 2, 3, 100_000}) {
            MessageReader stored = send(
                    frame(Command.SEND, "content-type:text/plain;charset=" + charset + ";v=1"),
                    text.getBytes(Charset.forName(charset)),
                    piece);
            assertThat(UTF_8.decode(stored.body()).toString()).isEqualTo(text);
            assertThat(deliver(stored).headers()).containsEntry("content-type", "text/plain;charset=utf-8;v=1");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a/b;t="x;charset=koi8-r";charset=iso-8859-1     | a/b;t="x;charset=koi8-r";charset=utf-8
            a/b;t="\\";charset=koi8-r";charset=iso-8859-1   | a/b;t="\\";charset=koi8-r";charset=utf-8
            a/b;t="\\\\";charset="iso\\-8859-1";u="x"       | a/b;t="\\\\";charset=utf-8;u="x"
            a/b;flag;t=5"; CharSet = "iso-8859-1" ;u="x"    | a/b;flag;t=5";charset=utf-8 ;u="x"
            a/b;t="unclosed;charset=iso-8859-1              | a/b;t="unclosed;charset=utf-8
            a/b;charset="iso-8859-1                         | a/b;charset=utf-8
            """)
    void onlyTheCharsetParameterNamesTheCharset(String sent, String delivered) {
        MessageReader stored = send(frame(Command.SEND, "content-type:" + sent), "é".getBytes(ISO_8859_1), 1);
        assertThat(UTF_8.decode(stored.body()).toString()).isEqualTo("é");
        assertThat(deliver(stored).headers()).containsEntry("content-type", delivered);
    }

    @Test
    void theCharsetOfAPartDoesNotMakeTheBodyText() {
        String type = "multipart/related; boundary=b; start-info=\"text/xml; charset=iso-8859-1\"";
        byte[] body = "é".getBytes(ISO_8859_1);
        MessageReader stored = send(frame(Command.SEND, "content-length:1", "content-type:" + type), body, 1);
        assertThat(stored.body()).isEqualTo(ByteBuffer.wrap(body));
        assertThat(deliver(stored).headers()).containsEntry("content-type", type);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\\"", "x\\;", ";t=\\\"", ";t=\"", "; ", " "})
    void aLongContentTypeNeedsNeitherADeepStackNorQuadraticTime(String part) {
        assertThat(ContentTypes.charsetOf("a/b;t=\"" + part.repeat(1_000_000) + ";charset=x"))
                .isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"café noir", "café"})
    void invalidTextIsBytesUnlessItsCharsetWasDeclared(String text) {
        byte[] body = text.getBytes(ISO_8859_1);
        MessageReader stored = send(frame(Command.SEND), body, 1);
        assertThat(stored.bodyType()).isEqualTo(MessageLayout.BODY_BYTES);
        assertThat(stored.body()).isEqualTo(ByteBuffer.wrap(body));
        assertThatThrownBy(() -> send(frame(Command.SEND, "content-type:text/plain; charset=\"UTF-8\""), body, 1))
                .hasMessageContaining("not valid UTF-8");
    }

    @Test
    void aStreamBodyIsAJsonArray() {
        assertThat(json()).isEqualTo("[]");
        assertThat(json(null, true, (byte) -1, 5L, 0.1f, Double.NaN, '"', "", "é\n\0", new byte[] {1}))
                .isEqualTo("[null,true,-1,5,0.1,\"NaN\",\"\\\"\",\"\",\"é\\n\\u0000\",\"AQ==\"]");
    }

    @Test
    void longValuesAreConvertedInParts() {
        String text = "a😀é".repeat(30_000);
        byte[] bytes = text.getBytes(UTF_8);
        assertThat(json(text, bytes))
                .isEqualTo("[\"" + text + "\",\"" + Base64.getEncoder().encodeToString(bytes) + "\"]");
    }

    private static String json(Object... values) {
        ByteWriter body = new ByteWriter(16).putInt(values.length);
        for (Object value : values) Values.write(body, value);
        Whole delivered = deliver(store(new MessageBuilder().bodyType(MessageLayout.BODY_STREAM), body.toByteBuffer()));
        return new String(delivered.body().getBytes(ISO_8859_1), UTF_8);
    }

    @Test
    void aMalformedBodyIsRefusedBeforeTheFirstChunk() {
        MessageReader stored = store(
                new MessageBuilder().bodyType(MessageLayout.BODY_STREAM), ByteBuffer.wrap(new byte[] {0, 0, 0, 1, 99}));
        var envelope = new OutboundMessage.Envelope("q", null, "id", null, 1);
        assertThatThrownBy(() -> new OutboundMessage(
                        stored, null, envelope, new Destinations(NameSyntax.ACTIVEMQ), StompVersion.V1_2))
                .isInstanceOf(ProtocolException.class);
    }
}
