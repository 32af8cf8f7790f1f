import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Random;
import org.larchmq.jms.LarchConnectionFactory;

import org.apache.activemq.artemis.jms.client.ActiveMQMessage;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.policy.JmsDefaultMessageIDPolicy;

/** Sends what only a real broker produces through a running bridge. Arguments: FACTORY OLD_URL NEW_URL. Needs -ea. */
public final class UnusualMessages {
    private static final int PATIENCE_MILLIS = 60_000;

    private final Session old;
    private final MessageProducer producer;
    private final MessageConsumer rejected;
    private final JMSContext ours;

    private UnusualMessages(Session old, JMSContext ours) throws JMSException {
        this.old = old;
        producer = old.createProducer(old.createQueue("orders"));
        rejected = old.createConsumer(old.createQueue("rejected"));
        this.ours = ours;
    }

    private Message receiveCrossed(String queue) {
        try (JMSConsumer consumer = ours.createConsumer(ours.createQueue(queue))) {
            return consumer.receive(PATIENCE_MILLIS);
        }
    }

    public static void main(String[] arguments) throws Exception {
        var factory = (ConnectionFactory)
                Class.forName(arguments[0]).getConstructor(String.class).newInstance(arguments[1]);
        try (Connection old = factory.createConnection();
                JMSContext ours = new LarchConnectionFactory(arguments[2]).createContext()) {
            old.start();
            var checks = new UnusualMessages(old.createSession(false, Session.AUTO_ACKNOWLEDGE), ours);
            String amqpUrl = arguments[1].replace("tcp:", "amqp:");
            boolean isArtemis = arguments[0].contains("artemis");
            checks.aScheduledRequestCrossesWithoutItsScheduleAndTemporaryQueue(isArtemis);
            if (isArtemis) checks.amqpMessagesWithOneIdAllCross(amqpUrl, "orders");
            else checks.anEncodedAmqpMessageIsRejected(amqpUrl);
            checks.amqpMessagesWithOneIdAllCross(amqpUrl, "through-qpid");
            checks.oversizedMessagesAreRejectedIntact();
            if (isArtemis) checks.anUntypedBodyIsRejectedIntact();
            else checks.oversizedHeadersDoNotBlockAnOutboundRoute();
        }
    }

    private void aScheduledRequestCrossesWithoutItsScheduleAndTemporaryQueue(boolean isArtemis) throws JMSException {
        Message sent = old.createTextMessage("later");
        if (isArtemis) sent.setLongProperty("_AMQ_SCHED_DELIVERY", System.currentTimeMillis() + 500);
        else sent.setLongProperty("AMQ_SCHEDULED_DELAY", 500);
        byte[] correlationId = {(byte) (isArtemis ? 0xFF : 1), 2};
        sent.setJMSCorrelationIDAsBytes(correlationId);
        sent.setJMSReplyTo(old.createTemporaryQueue());
        producer.send(sent);

        Message received = receiveCrossed("orders");
        Enumeration<?> names = received.getPropertyNames();
        List<?> properties = Collections.list(names);
        assert properties.equals(List.of("JMSXDeliveryCount")) : properties;
        assert received.getJMSReplyTo() == null : received.getJMSReplyTo();
        assert Arrays.equals(received.getJMSCorrelationIDAsBytes(), correlationId);
    }

    private void amqpMessagesWithOneIdAllCross(String url, String queue) throws JMSException {
        JmsConnectionFactory factory = new JmsConnectionFactory(url + "?jms.validatePropertyNames=false");
        ((JmsDefaultMessageIDPolicy) factory.getMessageIDPolicy()).setMessageIDBuilder((producerId, number) -> "ID:1");
        List<String> bodies = List.of("a", "b", "a", "end");
        try (JMSContext amqp = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSProducer sender = amqp.createProducer().setDisableMessageTimestamp(true);
            for (String body : bodies) sender.setProperty("trace-id", "t").send(amqp.createQueue(queue), body);
            amqp.commit();
        }

        for (String body : bodies) {
            Message received = receiveCrossed(queue);
            assert received.getBody(String.class).equals(body) : body;
            assert "t".equals(received.getStringProperty("trace-id"));
        }
    }

    private void anEncodedAmqpMessageIsRejected(String url) throws JMSException {
        try (JMSContext amqp = new JmsConnectionFactory(url).createContext()) {
            amqp.createProducer().send(amqp.createQueue("orders"), "text");
        }
        assert rejected.receive(PATIENCE_MILLIS) instanceof BytesMessage;
    }

    private void oversizedMessagesAreRejectedIntact() throws JMSException {
        byte[] body = new byte[2 << 20];
        new Random(1).nextBytes(body);
        BytesMessage bytes = old.createBytesMessage();
        bytes.writeBytes(body);
        String text = "x".repeat(body.length);
        producer.send(bytes);
        producer.send(old.createTextMessage(text));
        producer.send(old.createObjectMessage(body));

        assert Arrays.equals(rejected.receive(PATIENCE_MILLIS).getBody(byte[].class), body);
        assert rejected.receive(PATIENCE_MILLIS).getBody(String.class).equals(text);
        assert Arrays.equals((byte[]) ((ObjectMessage) rejected.receive(PATIENCE_MILLIS)).getObject(), body);
    }

    private void oversizedHeadersDoNotBlockAnOutboundRoute() throws JMSException {
        String large = "x".repeat(70_000);
        ours.createProducer().setJMSCorrelationID(large).send(ours.createQueue("replies"), "large");
        ours.createProducer().send(ours.createQueue("replies"), "next");
        assert receiveCrossed("rejected").getJMSCorrelationID().equals(large);
        Message next = old.createConsumer(old.createQueue("replies")).receive(PATIENCE_MILLIS);
        assert next.getBody(String.class).equals("next");
    }

    private void anUntypedBodyIsRejectedIntact() throws JMSException {
        for (String body : List.of("core", "x".repeat(200_000))) {
            ActiveMQMessage sent = (ActiveMQMessage) old.createMessage();
            sent.getCoreMessage().getBodyBuffer().writeString(body);
            producer.send(sent);

            ActiveMQMessage received = (ActiveMQMessage) rejected.receive(PATIENCE_MILLIS);
            assert received.getCoreMessage().getBodyBuffer().readString().equals(body);
        }
    }
}
