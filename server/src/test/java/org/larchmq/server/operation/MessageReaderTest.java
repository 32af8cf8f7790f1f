package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.Views.StoredView;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Values;
import org.larchmq.protocol.message.MessageBuilder;

class MessageReaderTest {
    private static MessageReader reader(
            int type, String body, Map<String, Object> properties, Consumer<ByteBuffer> damage) {
        MessageRef message = TextMessages.encode(body, properties, new MessageBuilder());
        int bodyAt = MessageLayout.bodyAt(message.buffer(), 0);
        ByteBuffer cut = ByteBuffer.wrap(Arrays.copyOf(
                message.buffer().array(), Math.min(message.size(), bodyAt + MessageReader.PREVIEW_BYTES)));
        damage.accept(cut.put(MessageLayout.BODY_TYPE, (byte) type));
        return new MessageReader(new StoredView("4L0", 0, false, cut, message.size() - bodyAt, Optional.empty()));
    }

    @Test
    void aTextIsCutWhereACharacterEnds() {
        assertThat(reader(MessageLayout.BODY_TEXT, "x" + "ä".repeat(60), Map.of(), none -> {})
                        .view()
                        .preview())
                .isEqualTo("x" + "ä".repeat(39) + "…");
    }

    @Test
    void bytesAreShownWithDotsAndObjectsAreNotDecoded() {
        var details = reader(MessageLayout.BODY_OBJECT, "a\0\nb", Map.of(), none -> {})
                .details(new byte[4]);
        assertThat(details.message().preview()).isEqualTo("a..b");
        assertThat(details.text()).isEmpty();
    }

    @Test
    void aMapIsShownAsJsonWithLongNumbersIntact() {
        ByteWriter body = new ByteWriter(64).putInt(1).putShortString("id");
        Values.write(body, Long.MAX_VALUE);
        assertThat(reader(MessageLayout.BODY_MAP, "", Map.of(), none -> {})
                        .details(body.toByteArray())
                        .text())
                .contains("{\"id\":\"9223372036854775807\"}");
    }

    @Test
    void thePreviewOfAMapShowsTheEntriesThatFit() {
        ByteWriter body = new ByteWriter(256).putInt(3);
        Values.write(body.putShortString("id"), 7);
        Values.write(body.putShortString("gift"), null);
        Values.write(body.putShortString("note"), "x".repeat(100));
        String ascii = new String(body.toByteArray(), StandardCharsets.US_ASCII);
        assertThat(reader(MessageLayout.BODY_MAP, ascii, Map.of(), none -> {})
                        .view()
                        .preview())
                .isEqualTo("{\"id\":7,\"gift\":null,\"note\":…");
    }

    @Test
    void malformedPartsAreSaidToBeSo() {
        var details = reader(
                        MessageLayout.BODY_MAP,
                        "",
                        Map.of("n", 1L),
                        message -> message.putShort(MessageLayout.FIXED_BYTES, (short) -1))
                .details(new byte[] {9});
        assertThat(details.headers()).containsKey("(malformed)");
        assertThat(details.properties()).containsKeys("n", "(malformed)");
        assertThat(details.text().orElseThrow()).contains("(malformed)");
    }
}
