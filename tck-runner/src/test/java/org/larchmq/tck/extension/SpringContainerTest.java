package org.larchmq.tck.extension;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.Tags;
import org.larchmq.tck.conformance.AgainstBroker;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

/** The extensions in listeners of Spring's {@link DefaultMessageListenerContainer}, and through its template. */
@Tag("slow")
class SpringContainerTest extends AgainstBroker {
    private void listen(Wrapper wrapper, Queue queue, String selector, SessionAwareMessageListener<Message> listener) {
        DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
        container.setConnectionFactory(closeLater(wrapper.around(factory())).factory());
        container.setDestination(queue);
        container.setMessageSelector(selector);
        container.setSessionTransacted(true);
        container.setMessageListener(listener);
        container.setReceiveTimeout(500);
        container.afterPropertiesSet();
        closeLater(container::destroy);
        container.start();
    }

    @ParameterizedTest
    @EnumSource
    void aListenersBatchIsSentOnceThoughItsFirstAttemptFails(Wrapper wrapper) throws JMSException {
        Queue in = newQueue();
        Queue out = newQueue();
        AtomicInteger attempts = new AtomicInteger();
        listen(wrapper, in, null, (message, session) -> {
            int attempt = attempts.incrementAndGet();
            LarchExtensions.of(session)
                    .send(out, List.of(session.createTextMessage("a" + attempt), session.createTextMessage("b")));
            if (attempt == 1) throw new IllegalStateException("thrown by the test");
        });
        sendTexts(in, "order");
        assertHolds(out, "a2", "b");
    }

    @Test
    void aContainerSelectsTagsAndATemplateSetsThem() throws JMSException {
        Queue in = newQueue();
        Queue out = newQueue();
        listen(
                Wrapper.SPRING_CACHE,
                in,
                Tags.anyOf("paid"),
                (message, session) -> session.createProducer(out).send(message));
        JmsTemplate template = new JmsTemplate(factory());
        for (String tag : List.of("new", "paid")) {
            template.send(in, session -> LarchMessages.tagged(session.createTextMessage(tag), tag));
        }
        try (MessageConsumer consumer = session().createConsumer(out)) {
            assertThat(receiveText(consumer)).isEqualTo("paid");
        }
        assertHolds(in, "new");
    }

    @Test
    void aReceivedMessageHandsItselfOut() throws JMSException {
        Queue in = newQueue();
        Queue out = newQueue();
        listen(Wrapper.POOLED_JMS, in, null, (message, session) -> {
            Message own = (Message) message.getObjectProperty("JMS_LARCH_MESSAGE");
            session.createProducer(out).send(session.createTextMessage(own.getJMSMessageID()));
        });
        Session session = session();
        Message sent = session.createTextMessage("order");
        session.createProducer(in).send(sent);
        assertHolds(out, sent.getJMSMessageID());
    }
}
