package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.wire.FrameType;

/** An acknowledgement that waits for others leaves by itself when the application does nothing more. */
@Timeout(60)
class LateAcknowledgementsTest {
    private FakeBroker broker;
    private LarchConnectionFactory factory;

    @BeforeEach
    void start() throws Exception {
        broker = new FakeBroker().start();
        factory = new LarchConnectionFactory(broker.uri(""));
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    @Test
    void theOnlyMessageOfAListenerInDupsOkIsAcknowledged() throws Exception {
        try (Connection connection = factory.createConnection()) {
            Session session = connection.createSession(Session.DUPS_OK_ACKNOWLEDGE);
            session.createConsumer(session.createQueue("q")).setMessageListener(message -> {});
            connection.start();
            broker.expect(FrameType.CREDIT);
            broker.deliver(1, 1, 1, Encoded.keyed("a", "only"));

            broker.expect(FrameType.ACK);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE})
    void aReceivedBodyIsAcknowledgedWhileMoreMessagesAreBuffered(int mode) throws Exception {
        try (JMSContext context = factory.createContext(mode)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
            broker.expect(FrameType.CREDIT);
            broker.deliver(1, 1, 1, Encoded.keyed("a", "first"), Encoded.keyed("b", "second"));
            assertThat(consumer.receiveBody(String.class, 10_000)).isEqualTo("first");

            broker.expect(FrameType.ACK);
        }
    }
}
