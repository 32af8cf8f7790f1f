package org.larchmq.tck.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.Tags;
import org.larchmq.tck.conformance.AgainstBroker;

/** What the extensions do behind each {@link Wrapper}. */
class LarchExtensionsTest extends AgainstBroker {
    private Connection connect(Wrapper wrapper) throws JMSException {
        Connection connection =
                closeLater(closeLater(wrapper.around(factory())).factory().createConnection());
        connection.start();
        return connection;
    }

    private static List<TextMessage> messages(Session session) throws JMSException {
        return List.of(session.createTextMessage("one"), session.createTextMessage("two"));
    }

    @ParameterizedTest
    @EnumSource
    void areReachedFromSessionsContextsAndConnections(Wrapper wrapper) throws JMSException {
        Connection connection = connect(wrapper);
        Session session = connection.createSession();
        JMSContext context =
                closeLater(closeLater(wrapper.around(factory())).factory().createContext());
        for (LarchExtensions extensions :
                List.of(LarchExtensions.of(session), LarchExtensions.of(context), LarchExtensions.of(connection))) {
            Queue queue = newQueue();
            extensions.send(queue, messages(session));
            assertHolds(queue, "one", "two");
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SPRING_CACHE") // whose sessions stay usable in the cache
    void areRefusedByWhatIsClosed(Wrapper wrapper) throws JMSException {
        Session session = connect(wrapper).createSession();
        LarchExtensions extensions = LarchExtensions.of(session);
        session.close();
        assertThatThrownBy(() -> LarchExtensions.of(session)).isInstanceOf(JMSRuntimeException.class);
        assertThatThrownBy(() -> extensions.send(newQueue(), messages(session())))
                .isInstanceOf(JMSRuntimeException.class);
    }

    @ParameterizedTest
    @EnumSource
    void aBatchIsPartOfTheTransactionThatTheWrapperShows(Wrapper wrapper) throws JMSException {
        Session session = connect(wrapper).createSession(Session.SESSION_TRANSACTED);
        Queue queue = newQueue();
        LarchExtensions.of(session).send(queue, messages(session));
        session.rollback();
        assertHolds(queue);
        LarchExtensions.of(session).send(queue, messages(session));
        session.commit();
        assertHolds(queue, "one", "two");
    }

    @ParameterizedTest
    @EnumSource
    void tagsSelectFromQueuesAndTopics(Wrapper wrapper) throws JMSException {
        Session session = connect(wrapper).createSession();
        Topic topic = newTopic();
        for (var destination : List.of(newQueue(), topic)) {
            MessageConsumer consumer = session.createConsumer(destination, Tags.anyOf("new", "paid"));
            for (String tag : List.of("new", "sent", "paid")) {
                session.createProducer(destination).send(LarchMessages.tagged(session.createTextMessage(tag), tag));
            }
            assertThat(receiveText(consumer)).isEqualTo("new");
            assertThat(receiveText(consumer)).isEqualTo("paid");
            consumer.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void whatAMessageAsksForArrivesWithIt(Wrapper wrapper) throws JMSException {
        Session session = connect(wrapper).createSession();
        Queue queue = newQueue();
        Instant due = Instant.ofEpochMilli(System.currentTimeMillis() + 200);
        TextMessage message = session.createTextMessage("later");
        session.createProducer(queue)
                .send(LarchMessages.deliverAt(LarchMessages.keys(LarchMessages.ordered(message, "ann"), "o-1"), due));
        Message received = session.createConsumer(queue).receive(SOON);
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due.toEpochMilli());
        assertThat(received.getJMSDeliveryTime())
                .as("an instant that has passed before the send is a delay of 1 ms")
                .isEqualTo(Math.max(due.toEpochMilli(), received.getJMSTimestamp() + 1));
        assertThat(received.getStringProperty("JMSXGroupID")).isEqualTo("ann");
        assertThat(received.getStringProperty("JMS_LARCH_KEYS")).isEqualTo("o-1");
    }
}
