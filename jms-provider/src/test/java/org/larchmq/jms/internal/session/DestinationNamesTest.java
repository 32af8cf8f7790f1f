package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.slf4j.LoggerFactory;

class DestinationNamesTest {
    @Test
    void olderBrokerIsNotAskedForASubscriptionQueue() throws Exception {
        try (FakeBroker broker = new FakeBroker().speaks(5).start();
                LarchConnection connection =
                        LarchConnection.open(LarchUri.parse(broker.failoverUri("&names=activemq")))) {
            Session session = connection.createSession();
            assertThatThrownBy(() -> session.createConsumer(session.createQueue("a::b")))
                    .hasMessageContainingAll("'a::b'", "upgrade the broker");

            session.createConsumer(session.createQueue("a::a"));
            assertThat(Frames.CreateConsumer.decode(
                                    broker.expect(FrameType.CREATE_CONSUMER).body())
                            .destination())
                    .isEqualTo("a");
        }
    }

    /** Each warning is logged once in a JVM, so no other test of this module may cause these two. */
    @Test
    void ineffectivePropertyAndSelectorAreLoggedOnce() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger("org.larchmq.jms.internal");
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.list = new CopyOnWriteArrayList<>();
        events.start();
        log.addAppender(events);
        try (FakeBroker broker = new FakeBroker().start();
                LarchConnection connection = LarchConnection.open(LarchUri.parse(broker.failoverUri("")))) {
            Session session = connection.createSession();
            session.createMessage().setStringProperty("route", "secret");
            session.createConsumer(session.createQueue("a"), "text = 'AMQPriority'");
            assertThat(warnings(events)).isEmpty();

            for (int i = 0; i < 2; i++) {
                session.createMessage().setStringProperty("_AMQ_ROUTE_TO", "secret");
                session.createConsumer(session.createQueue("a"), "AMQPriority > 4 AND text = 'secret'");
            }
            assertThat(warnings(events))
                    .noneMatch(line -> line.contains("secret"))
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .contains("LMQ658", "_AMQ_ROUTE_TO", "the destination alone decides"),
                            line -> assertThat(line).contains("LMQ659", "JMSPriority"));
        } finally {
            log.detachAppender(events);
        }
    }

    private static List<String> warnings(ListAppender<ILoggingEvent> events) {
        return events.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.matches("LMQ65[89] .*"))
                .toList();
    }
}
