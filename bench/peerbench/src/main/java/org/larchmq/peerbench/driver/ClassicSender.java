package org.larchmq.peerbench.driver;

import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import java.util.List;
import org.apache.activemq.ActiveMQMessageProducer;
import org.apache.activemq.AsyncCallback;
import org.jspecify.annotations.NullMarked;

/** ActiveMQ Classic supports neither a completion listener nor a delivery delay, but has a callback of its own. */
@NullMarked
final class ClassicSender extends JmsSender {
    ClassicSender(Connection connection, List<Destination> destinations, Style style) throws JMSException {
        super(connection, destinations, style, style.needsCommit());
        if (style == Style.HALF || style == Style.DELAYED) throw new Driver.UnsupportedStyleException(style);
    }

    @Override
    public void sendAsync(Payload payload, Completion completion) throws JMSException {
        ((ActiveMQMessageProducer) producer(payload)).send(message(payload), new AsyncCallback() {
            @Override
            public void onSuccess() {
                completion.completed(null);
            }

            @Override
            public void onException(JMSException failure) {
                completion.completed(failure);
            }
        });
    }
}
