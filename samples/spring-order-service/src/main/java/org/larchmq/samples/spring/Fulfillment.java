package org.larchmq.samples.spring;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.NoSuchElementException;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.extension.LarchMessages;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.stereotype.Component;

/** Processes the messages of an order. */
@NullMarked
@Component
class Fulfillment {
    private static final int MAX_QUANTITY = 100;

    private final JmsTemplate jms;
    private final History history;

    Fulfillment(JmsTemplate jms, History history) {
        this.jms = jms;
        this.history = history;
    }

    /** Orders are processed in parallel, and the steps of each one in sequence. */
    @JmsListener(destination = "orders", concurrency = "3", selector = "JMS_LARCH_TAG IN ('created', 'paid')")
    void step(long order, Message message) throws JMSException {
        String step = message.getStringProperty("JMS_LARCH_TAG");
        history.add(order, step);
        if (!step.equals("paid")) return;
        jms.convertAndSend("shipments", Long.toString(order)); // rolled back with the receive if this method throws
        if (message.getIntProperty("quantity") > MAX_QUANTITY) {
            LarchMessages.onReturn(message).deadLetter("out of stock"); // skips the retries
            throw new IllegalStateException(
                    "Cannot ship order " + order, new NoSuchElementException("Only " + MAX_QUANTITY + " in stock"));
        }
    }

    @JmsListener(destination = "shipments")
    void ship(long order) {
        history.add(order, "shipped");
    }

    @JmsListener(destination = "reminders")
    void remind(long order) {
        history.add(order, "reminder");
    }

    @JmsListener(destination = "DLQ", selector = "JMS_LARCH_TAG = 'paid'")
    void failed(long order, @Header("JMS_LARCH_DEAD_LETTER_CAUSE") String cause) {
        history.add(order, "failed: " + cause);
    }
}
