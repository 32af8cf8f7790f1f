package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.larchmq.jms.internal.message.Leniency;
import org.larchmq.jms.internal.options.LarchUri;
import org.slf4j.LoggerFactory;

class LeniencyWarningsTest {
    /** Each warning is logged once in a JVM, so no other test of this module may cause these. */
    @Test
    void resultsThatDifferStayAndAreLoggedOnce() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(Leniency.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        log.addAppender(events);
        try {
            useHabits("");
            assertThat(events.list).isEmpty();

            for (int i = 0; i < 2; i++) useHabits("&names=activemq");
            assertThat(events.list)
                    .map(ILoggingEvent::getFormattedMessage)
                    .allMatch(line -> line.startsWith("LMQ663"))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("failed * 1.0 / total"),
                            line -> assertThat(line).contains("noLocal"),
                            line -> assertThat(line).contains("setDisableMessageID"),
                            line -> assertThat(line).contains("JMSXGroupSeq"),
                            line -> assertThat(line).contains("JMSActiveMQBrokerInTime"),
                            line -> assertThat(line).contains("getJMSCorrelationID()"),
                            line -> assertThat(line).contains("getJMSMessageID()"));
        } finally {
            log.detachAppender(events);
        }
    }

    private static void useHabits(String options) throws Exception {
        try (FakeBroker broker = new FakeBroker().start();
                LarchConnection connection =
                        LarchConnection.open(LarchUri.parse(broker.failoverUri("&clientId=c" + options)))) {
            Session session = connection.createSession();
            session.createConsumer(session.createQueue("a"), "failed / total > 0.5");
            session.createDurableSubscriber(session.createTopic("t"), "s", null, true);
            session.createProducer(null).setDisableMessageID(true);
            assertThat(session.createMessage().getObjectProperty("JMSXGroupSeq"))
                    .isNull();
            assertThat(session.createMessage().getObjectProperty("JMSActiveMQBrokerInTime"))
                    .isNull();
            Set<Message> seen = new HashSet<>();
            for (int i = 0; i < 2; i++) {
                Message message = session.createMessage();
                message.setJMSCorrelationID("c");
                assertThat(message.getStringProperty("JMSCorrelationID")).isNull();
                message.setJMSMessageID("ID:1");
                assertThat(seen.add(message)).isTrue();
                message.setJMSMessageID(i == 0 ? "ID:1" : "ID:2");
                assertThat(seen.contains(message)).isTrue();
            }
        }
    }
}
