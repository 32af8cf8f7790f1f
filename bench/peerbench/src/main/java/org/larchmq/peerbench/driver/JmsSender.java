package org.larchmq.peerbench.driver;

import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Sends with the standard API. Subclasses substitute a provider's own calls. */
@NullMarked
class JmsSender implements Sender {
    final Session session;
    final Style style;

    private final Connection connection;
    private final List<MessageProducer> producers = new ArrayList<>();

    JmsSender(Connection connection, List<Destination> destinations, Style style, boolean transacted)
            throws JMSException {
        this.connection = connection;
        this.style = style;
        this.session = session(connection, transacted);
        for (Destination destination : destinations) producers.add(session.createProducer(destination));
    }

    static Sender standard(Connection connection, List<Destination> destinations, Style style) throws JMSException {
        if (style == Style.HALF) throw new Driver.UnsupportedStyleException(style);
        return new JmsSender(connection, destinations, style, style.needsCommit());
    }

    static Session session(Connection connection, boolean transacted) throws JMSException {
        return connection.createSession(transacted, transacted ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public void send(Payload payload) throws JMSException {
        producer(payload).send(message(payload));
    }

    @Override
    public void sendAsync(Payload payload, Completion completion) throws JMSException {
        if (style == Style.DELAYED) producer(payload).setDeliveryDelay(payload.delayMillis());
        producer(payload).send(message(payload), new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                completion.completed(null);
            }

            @Override
            public void onException(Message message, Exception failure) {
                completion.completed(failure);
            }
        });
    }

    @Override
    public void commit() throws JMSException {
        session.commit();
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }

    final MessageProducer producer(Payload payload) {
        return producers.get(payload.destination());
    }

    final Message message(Payload payload) throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(payload.body());
        if (style == Style.TAGGED) message.setStringProperty("tag", payload.key());
        if (style == Style.ORDERED) message.setStringProperty("JMSXGroupID", payload.key());
        return message;
    }
}
