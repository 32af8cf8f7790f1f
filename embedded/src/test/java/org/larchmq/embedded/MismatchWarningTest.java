package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import jakarta.jms.JMSContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class MismatchWarningTest {
    @Test
    void aConsumerOnTheQueueOfATopicsNameIsReportedWithoutMonitoring() throws Exception {
        var warning = new CompletableFuture<String>();
        var events = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("'mismatch'")) warning.complete(event.getFormattedMessage());
            }
        };
        var log = (Logger) LoggerFactory.getLogger("org.larchmq.broker.query.UnconsumedSearch");
        events.start();
        log.setLevel(Level.WARN);
        log.addAppender(events);
        try (var broker = EmbeddedLarchMQ.inMemory();
                JMSContext jms = broker.connectionFactory().createContext()) {
            jms.createConsumer(jms.createQueue("mismatch"));
            jms.createSharedDurableConsumer(jms.createTopic("mismatch"), "audit");
            jms.createProducer().send(jms.createTopic("mismatch"), "paid");
            assertThat(warning.get(30, TimeUnit.SECONDS)).contains("LMQ298", "@TopicListener");
        } finally {
            log.detachAppender(events);
            log.setLevel(null);
        }
    }
}
