import java.math.BigDecimal;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import javax.jms.ConnectionFactory;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.JMSSecurityRuntimeException;
import javax.jms.Message;
import javax.jms.Queue;
import javax.jms.StreamMessage;
import javax.jms.Topic;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Uses a broker through Qpid JMS, in the syntax of Java 8. The argument is the expected Java version. */
public final class QpidCheck {
    private static final long WAIT_MILLIS = 120_000;

    public static void main(String[] args) throws Exception {
        expect(args[0], System.getProperty("java.specification.version").replace("1.", ""));
        ConnectionFactory factory = new JmsConnectionFactory(
                System.getenv("AMQP_USER"),
                System.getenv("AMQP_PASSWORD"),
                "failover:(" + System.getenv("AMQP_URL") + ")?failover.maxReconnectDelay=500");
        wrongPassword(factory);
        try (JMSContext context = factory.createContext()) {
            context.setClientID("check");
            bodies(context);
            transactions(context);
            durableSubscriptionWithSelector(context);
            requestReply(context);

            Queue queue = context.createQueue("failover");
            JMSConsumer consumer = context.createConsumer(queue, "JMSType = 'back'");
            context.createProducer().send(queue, "before");
            System.out.println("restart the broker");
            System.in.read();
            context.createProducer().send(queue, "after").setJMSType("back").send(queue, "resumed");
            expect("resumed", consumer.receiveBody(String.class, WAIT_MILLIS));
            consumer.close();
        }
    }

    private static void wrongPassword(ConnectionFactory factory) {
        try (JMSContext context = factory.createContext(System.getenv("AMQP_USER"), "wrong")) {
            context.start();
        } catch (JMSSecurityRuntimeException expected) {
            return;
        }
        throw new AssertionError("a wrong password was accepted");
    }

    private static void bodies(JMSContext context) throws JMSException {
        Queue queue = context.createQueue("bodies");
        byte[] bytes = new byte[3 << 20];
        new Random(1).nextBytes(bytes);
        Map<String, Object> map = Collections.singletonMap("count", 7L);
        StreamMessage stream = context.createStreamMessage();
        stream.writeInt(42);
        context.createProducer()
                .send(queue, "5 \u20ac")
                .send(queue, bytes)
                .send(queue, map)
                .send(queue, BigDecimal.TEN)
                .send(queue, stream)
                .send(queue, context.createMessage());
        try (JMSConsumer consumer = context.createConsumer(queue)) {
            expect("5 \u20ac", consumer.receiveBody(String.class, WAIT_MILLIS));
            expect(bytes, consumer.receiveBody(byte[].class, WAIT_MILLIS));
            expect(map, consumer.receiveBody(Map.class, WAIT_MILLIS));
            expect(BigDecimal.TEN, consumer.receiveBody(BigDecimal.class, WAIT_MILLIS));
            expect(42, ((StreamMessage) consumer.receive(WAIT_MILLIS)).readInt());
            expect(null, consumer.receive(WAIT_MILLIS).getBody(Object.class));
        }
    }

    private static void transactions(JMSContext parent) throws JMSException {
        try (JMSContext context = parent.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue("transactions");
            context.createProducer().send(queue, "rolled back");
            context.rollback();
            context.createProducer().send(queue, "committed");
            context.commit();
            JMSConsumer consumer = context.createConsumer(queue);
            expect("committed", consumer.receiveBody(String.class, WAIT_MILLIS));
            context.rollback();
            expect(2, consumer.receive(WAIT_MILLIS).getIntProperty("JMSXDeliveryCount"));
            context.commit();
        }
    }

    private static void durableSubscriptionWithSelector(JMSContext context) {
        Topic topic = context.createTopic("prices");
        context.createDurableConsumer(topic, "high", "price > 5", false).close();
        context.createProducer().setProperty("price", 1).send(topic, "low");
        context.createProducer().setProperty("price", 9).send(topic, "high");
        try (JMSConsumer consumer = context.createDurableConsumer(topic, "high", "price > 5", false)) {
            expect("high", consumer.receiveBody(String.class, WAIT_MILLIS));
        }
        context.unsubscribe("high");
    }

    private static void requestReply(JMSContext context) throws JMSException {
        Queue requests = context.createQueue("requests");
        Queue replies = context.createTemporaryQueue();
        try (JMSConsumer server = context.createConsumer(requests);
                JMSConsumer client = context.createConsumer(replies)) {
            context.createProducer().setJMSReplyTo(replies).send(requests, "ping");
            Message request = server.receive(WAIT_MILLIS);
            String id = request.getJMSMessageID();
            context.createProducer().setJMSCorrelationID(id).send(request.getJMSReplyTo(), "pong");
            expect(id, client.receive(WAIT_MILLIS).getJMSCorrelationID());
        }
    }

    private static void expect(Object expected, Object actual) {
        if (!Objects.deepEquals(expected, actual)) throw new AssertionError("expected " + expected + ", got " + actual);
    }
}
