package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import jakarta.jms.ResourceAllocationRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.server.AdministeredBroker;

class SessionLimitTest {
    private AdministeredBroker broker;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data).start();
        broker.call("user set", "user", "shop", "limits", Map.of("sessions", 2));
        broker.setPassword("shop", broker.password);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private JMSContext connect() {
        return new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext("shop", broker.password);
    }

    private static void send(JMSContext session) {
        session.createProducer().send(session.createQueue("orders"), "text");
    }

    @Test
    void aSessionOverTheLimitCannotSendUntilAnotherOneIsGone() {
        try (JMSContext first = connect();
                JMSContext third = connect()) {
            try (JMSContext second = connect()) {
                send(first);
                send(second);
                assertThatThrownBy(() -> send(third))
                        .isInstanceOf(ResourceAllocationRuntimeException.class)
                        .hasMessageContaining("user 'shop' has reached the quota sessions=2");
                send(first);
            }
            Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> send(third));
        }
    }

    @Test
    void closedSessionsOfAnyKindCountNoMore() {
        try (JMSContext connection = connect()) {
            for (int i = 0; i < 12; i++) {
                try (JMSContext session = connection.createContext(
                        i % 2 == 0 ? JMSContext.SESSION_TRANSACTED : JMSContext.AUTO_ACKNOWLEDGE)) {
                    session.createProducer()
                            .setDeliveryMode(i % 3 == 0 ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT)
                            .send(session.createQueue("orders"), "text");
                    if (i % 4 == 0) session.commit();
                }
            }
            send(connection);
            send(connection.createContext(JMSContext.AUTO_ACKNOWLEDGE));
        }
    }

    @Test
    void aClosedSessionThatSentOnlyHalfMessagesCountsNoMore() {
        LocalTransactionListener commits = new LocalTransactionListener() {
            @Override
            public Decision execute(HalfMessage half, Object argument) {
                return Decision.COMMIT;
            }

            @Override
            public Decision check(HalfMessage half) {
                return Decision.COMMIT;
            }
        };
        try (JMSContext connection = connect()) {
            for (int i = 0; i < 3; i++) {
                try (JMSContext session = connection.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
                    LarchExtensions.of(session)
                            .transactional("shop", commits)
                            .send(session.createQueue("orders"), session.createMessage(), null);
                }
            }
        }
    }
}
