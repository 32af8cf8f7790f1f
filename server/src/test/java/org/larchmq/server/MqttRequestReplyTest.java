package org.larchmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.mqtt.MqttTestProperty.CORRELATION_DATA;
import static org.larchmq.protocol.mqtt.MqttTestProperty.RESPONSE_TOPIC;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.protocol.mqtt.MqttTestClient;
import org.larchmq.protocol.mqtt.MqttTestPacket;
import org.larchmq.protocol.stomp.StompTestClient;

@Tag("slow")
@Timeout(120)
class MqttRequestReplyTest {
    private static final byte[] BINARY = {-1, 0, 10};

    @Test
    void requestsRepliesAndRetainedValuesPassBetweenMqttAndTheOtherProtocols(@TempDir Path directory) throws Exception {
        try (var broker = new AdministeredBroker(directory, "mqtt.port=0", "stomp.port=0", "amqp.port=0").start();
                var mqtt = MqttTestClient.connect(
                        broker.protocolPort("mqtt.port"),
                        MqttTestClient.v5("device").persistent());
                var stomp = StompTestClient.connect(broker.protocolPort("stomp.port"))) {
            mqtt.subscribe("device/#", 1);
            exchange(mqtt, new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()));
            exchange(mqtt, new JmsConnectionFactory("amqp://127.0.0.1:" + broker.protocolPort("amqp.port")));

            stomp.subscribe("s", "/topic/service");
            ask(mqtt);
            StompTestClient.Frame request = stomp.receive();
            stomp.send(request.header("reply-to"), "", "correlation-id:" + request.header("correlation-id"));
            expectReply(mqtt);
            stomp.subscribe("r", "/temp-queue/r");
            stomp.send("/topic/device", "", "reply-to:/temp-queue/r", "correlation-id:7");
            respond(mqtt);
            assertThat(stomp.receive().header("correlation-id")).isEqualTo("7");

            stomp.send("/topic/config.a", "from STOMP", "ActiveMQ.Retain:true");
            try (JMSContext amqp = new JmsConnectionFactory("amqp://127.0.0.1:" + broker.protocolPort("amqp.port"))
                    .createContext(JMSContext.SESSION_TRANSACTED)) {
                amqp.createProducer()
                        .setProperty("JMS_LARCH_RETAIN", true)
                        .send(amqp.createTopic("config.b"), "from AMQP");
                amqp.commit();
            }
            mqtt.subscribe("config/#", 1);
            assertThat(List.of(mqtt.take().text(), mqtt.take().text()))
                    .containsExactlyInAnyOrder("from STOMP", "from AMQP");
        }
    }

    private static void exchange(MqttTestClient mqtt, ConnectionFactory factory) throws JMSException {
        try (JMSContext jms = factory.createContext()) {
            JMSConsumer service = jms.createConsumer(jms.createTopic("service"));
            ask(mqtt);
            Message request = service.receive();
            jms.createProducer()
                    .setJMSCorrelationID(request.getJMSCorrelationID())
                    .send(request.getJMSReplyTo(), "");
            expectReply(mqtt);
            for (Destination replyTo : List.of(
                    jms.createTemporaryQueue(),
                    jms.createTemporaryTopic(),
                    jms.createQueue("r.q"),
                    jms.createTopic("r.t"))) {
                JMSConsumer replies = jms.createConsumer(replyTo);
                Message own = jms.createMessage();
                own.setJMSReplyTo(replyTo);
                jms.createProducer().send(jms.createTopic("device"), own);
                respond(mqtt);
                assertThat(replies.receive().getJMSCorrelationID()).isEqualTo(own.getJMSMessageID());
                own.setJMSCorrelationIDAsBytes(BINARY);
                jms.createProducer().send(jms.createTopic("device"), own);
                respond(mqtt);
                assertThat(replies.receive().getJMSCorrelationIDAsBytes()).isEqualTo(BINARY);
            }
        }
    }

    private static void ask(MqttTestClient mqtt) {
        mqtt.publish("service", "", 1, RESPONSE_TOPIC.of("device/1.0/replies"), CORRELATION_DATA.of(BINARY));
    }

    private static void expectReply(MqttTestClient mqtt) {
        MqttTestPacket reply = mqtt.take();
        assertThat(reply.topic()).isEqualTo("device/1.0/replies");
        assertThat(reply.bytes(CORRELATION_DATA)).isEqualTo(BINARY);
    }

    private static void respond(MqttTestClient mqtt) {
        MqttTestPacket request = mqtt.take();
        mqtt.publish(request.text(RESPONSE_TOPIC), "", 2, CORRELATION_DATA.of(request.bytes(CORRELATION_DATA)));
    }
}
