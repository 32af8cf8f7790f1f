package org.larchmq.protocol.mqtt.message;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Topic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.protocol.message.SharedProperties;
import org.larchmq.protocol.mqtt.MqttSettings;
import org.larchmq.protocol.mqtt.MqttTestBroker;
import org.larchmq.protocol.mqtt.MqttTestClient;
import org.larchmq.protocol.mqtt.MqttTestPacket;
import org.larchmq.protocol.mqtt.MqttTestProperty;

@Timeout(120)
class BodyDeliveryTest {
    private static MqttTestBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) {
        broker = new MqttTestBroker(
                MqttTestBroker.settings(directory).with(DestinationSettings.MAX_DELIVERIES, "1"), MqttSettings.DEFAULT);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static JMSContext jms(String options) {
        return new LarchConnectionFactory("tcp://127.0.0.1:" + broker.broker().port() + options).createContext();
    }

    private static MqttTestClient subscriber(String filter) {
        MqttTestClient client = MqttTestClient.connect(broker.port(), MqttTestClient.v5(""));
        client.subscribe(filter, 1);
        return client;
    }

    private static byte[] noise(int bytes) {
        byte[] noise = new byte[bytes];
        new Random(1).nextBytes(noise);
        return noise;
    }

    @Test
    void everyBodyTypeIsDelivered() {
        try (MqttTestClient client = subscriber("types/+");
                JMSContext jms = jms("")) {
            Topic to = jms.createTopic("types.c++");
            jms.createProducer()
                    .send(to, "é")
                    .send(to, new byte[] {'b'})
                    .send(to, Map.<String, Object>of("k", true))
                    .send(to, jms.createStreamMessage())
                    .send(to, jms.createMessage())
                    .send(to, jms.createTextMessage())
                    .send(to, jms.createObjectMessage());
            assertThat(Stream.generate(client::take).limit(7))
                    .allSatisfy(each -> assertThat(each.topic()).isEqualTo("types/c%2B%2B"))
                    .map(each -> each.text() + " " + each.number(MqttTestProperty.PAYLOAD_FORMAT) + " "
                            + each.text(MqttTestProperty.CONTENT_TYPE))
                    .containsExactly(
                            "é 1 null",
                            "b null null",
                            "{\"k\":true} 1 application/json",
                            "[] 1 application/json",
                            " null null",
                            " 1 null",
                            " null " + SharedProperties.JAVA_OBJECT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?compression=lz4", "?compression=zstd"})
    void largeAndCompressedBodiesArriveWhole(String options) {
        String text = HexFormat.of().formatHex(noise(600_000)) + "é".repeat(300_000);
        try (MqttTestClient client = subscriber("large/#");
                JMSContext jms = jms(options)) {
            Topic to = jms.createTopic("large.one");
            jms.createProducer().send(to, text).send(to, Map.<String, Object>of("k", text));
            assertThat(client.take().text()).isEqualTo(text);
            assertThat(client.take().text()).isEqualTo("{\"k\":\"" + text + "\"}");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_500_000})
    void textWithAnUnpairedSurrogateIsNotMarkedAsUtf8(int length) {
        try (MqttTestClient client = subscriber("surrogate");
                JMSContext jms = jms("")) {
            jms.createProducer().send(jms.createTopic("surrogate"), "a".repeat(length) + "\ud800");
            assertThat(client.take().number(MqttTestProperty.PAYLOAD_FORMAT)).isNull();
        }
    }

    /** The body exceeds the socket's buffers, and the answers exceed the output's queue. */
    @Test
    void answersWaitBehindAStreamedBody() throws IOException {
        byte[] body = noise(12 << 20);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.port());
        try (MqttTestClient client = new MqttTestClient(socket);
                JMSContext jms = jms("")) {
            client.login(MqttTestClient.v5(""));
            client.subscribe("streamed", 0);
            jms.createProducer().send(jms.createTopic("streamed"), body);
            while (socket.getInputStream().available() == 0
                    && !Thread.currentThread().isInterrupted()) Thread.yield();
            client.writeUnsubscribe("streamed");
            client.writeRaw(HexFormat.of().parseHex("C000".repeat(600)));
            assertThat(Arrays.mismatch(client.receive().payload(), body)).isEqualTo(-1);
            client.expect(MqttTestPacket.Type.UNSUBACK);
            for (int i = 0; i < 600; i++) client.expect(MqttTestPacket.Type.PINGRESP);
        }
    }

    @Test
    void aMessageThatMqttCannotCarryIsDeadLettered() throws JMSException {
        try (MqttTestClient client = MqttTestClient.connect(
                        broker.port(), MqttTestClient.v5("wide").persistent());
                JMSContext jms = jms("")) {
            client.subscribe("wide", 1);
            Topic to = jms.createTopic("wide");
            jms.createProducer().setProperty("k", "v".repeat(65_536)).send(to, "first");
            jms.createProducer().send(to, "second");
            assertThat(client.take().text()).isEqualTo("second");
            assertThat(jms.createConsumer(jms.createQueue("DLQ")).receive().getBody(String.class))
                    .isEqualTo("first");
        }
    }
}
