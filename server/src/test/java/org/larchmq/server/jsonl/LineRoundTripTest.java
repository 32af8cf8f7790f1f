package org.larchmq.server.jsonl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.policy.DefaultExpiration;
import org.larchmq.message.OptionalHeaders;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;
import org.larchmq.server.json.Json;

class LineRoundTripTest {
    @ParameterizedTest
    @ValueSource(ints = {OptionalHeaders.AMQP, OptionalHeaders.ROCKETMQ})
    void aMessageOfAnotherProtocolKeepsItsIdAndMetadata(int protocol) throws Exception {
        byte[] body = {1, 2, 3};
        ByteBuffer stored = new MessageBuilder()
                .timestamp(1_000)
                .deliveryTime(3_000)
                .correlationId("request")
                .replyTo(Address.queue("replies"))
                .type("payment")
                .foreignId("ID:payment-4711")
                .opaque(protocol, new byte[] {4, 5, 6, 7})
                .property("region", "eu")
                .encode(7, 8, ByteBuffer.wrap(body))
                .buffer();
        DefaultExpiration.set(stored, 0, 60_000, 2_000);
        Map<String, Object> fields = LineFormatter.fields(stored, body, true);
        fields.put("destination", "payments");
        var line = new ByteArrayOutputStream();
        Json.writeLine(fields, line);

        var imported = LineParser.parse(LineParser.readObject(line.toByteArray()), false);

        assertThat(imported.content().buffer()).isEqualTo(stored);
    }
}
