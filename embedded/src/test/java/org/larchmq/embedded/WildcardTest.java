package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Wildcard subscriptions through the Jakarta Messaging API. */
@Timeout(60)
class WildcardTest {
    @Test
    void durableSubscriberSeesTheActualTopics(@TempDir Path data) throws JMSException {
        try (var broker = EmbeddedLarchMQ.inDirectory(data);
                JMSContext context = broker.connectionFactory().createContext()) {
            context.createSharedDurableConsumer(context.createTopic("prices.>"), "audit")
                    .close();
            context.createProducer()
                    .send(context.createTopic("prices.eur"), "1.08")
                    .send(context.createTopic("news.eur"), "other")
                    .send(context.createTopic("prices.usd.history"), new byte[500_000]);
        }
        try (var broker = EmbeddedLarchMQ.inDirectory(data);
                JMSContext context = broker.connectionFactory().createContext()) {
            JMSConsumer audit = context.createSharedDurableConsumer(context.createTopic("prices.>"), "audit");
            assertThat(audit.receive().getJMSDestination()).isEqualTo(context.createTopic("prices.eur"));
            Message large = audit.receive();
            assertThat(large.getJMSDestination()).isEqualTo(context.createTopic("prices.usd.history"));
            assertThat(large.getBody(byte[].class)).hasSize(500_000);
            assertThat(audit.receiveNoWait()).isNull();
            audit.close();
            context.unsubscribe("audit");
        }
    }

    @Test
    void selectorCanExcludeATopic() throws Exception {
        try (var broker = EmbeddedLarchMQ.inMemory();
                JMSContext listening = broker.connectionFactory().createContext();
                JMSContext sending = broker.connectionFactory().createContext()) {
            var first = new CompletableFuture<Message>();
            listening
                    .createConsumer(
                            listening.createTopic("prices.*"),
                            "JMS_LARCH_ORIGINAL_DESTINATION <> 'topic://prices.test'")
                    .setMessageListener(first::complete);
            sending.createProducer()
                    .send(sending.createTopic("prices.test"), "0")
                    .send(sending.createTopic("prices.eur"), "1.08");
            assertThat(first.get().getJMSDestination()).isEqualTo(sending.createTopic("prices.eur"));
        }
    }
}
