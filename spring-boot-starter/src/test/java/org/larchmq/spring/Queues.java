package org.larchmq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import org.larchmq.jms.LarchConnectionFactory;
import org.springframework.context.ApplicationContext;

/** Reads queues over a separate connection. */
record Queues(String url) {
    static Queues of(ApplicationContext context) {
        return new Queues(context.getBean(LarchConnectionDetails.class).getBrokerUrl());
    }

    /** Waits for the next message. */
    Message take(String queue) {
        try (JMSContext context = new LarchConnectionFactory(url).createContext()) {
            Message message = context.createConsumer(context.createQueue(queue)).receive(60_000);
            assertThat(message).as("a message in " + queue).isNotNull();
            return message;
        }
    }

    /** The bodies of the messages that are ready now. */
    List<String> bodies(String queue) {
        try (JMSContext context = new LarchConnectionFactory(url).createContext()) {
            List<String> bodies = new ArrayList<>();
            Enumeration<?> messages =
                    context.createBrowser(context.createQueue(queue)).getEnumeration();
            while (messages.hasMoreElements()) bodies.add(((Message) messages.nextElement()).getBody(String.class));
            return bodies;
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }
}
