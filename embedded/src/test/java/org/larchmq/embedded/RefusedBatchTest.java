package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.TransactionalProducer;

/** A batch that the broker refuses for one of its messages names that message. */
@Timeout(60)
class RefusedBatchTest {
    private final EmbeddedLarchMQ broker = EmbeddedLarchMQ.builder()
            .settings(settings -> settings.with(new BrokerSettings.Schedule(0)))
            .start();
    private final JMSContext context = broker.connectionFactory().createContext();
    private final Queue orders = context.createQueue("orders");

    @AfterEach
    void stop() {
        context.close();
        broker.close();
    }

    private List<Outgoing> withADelayedSecondMessage() {
        Message delayed = context.createMessage();
        LarchMessages.deliverAt(delayed, Instant.now().plusSeconds(3600));
        return List.of(new Outgoing(orders, context.createMessage()), new Outgoing(orders, delayed));
    }

    @Test
    void aLimitNamesTheIndexOfTheMessage() {
        assertThatThrownBy(() -> LarchExtensions.of(context).send(withADelayedSecondMessage()))
                .hasMessageContainingAll("index 1", "schedule.max");
    }

    @Test
    void aLimitNamesTheIndexOfAHalfMessage() {
        LocalTransactionListener unused = new LocalTransactionListener() {
            @Override
            public Decision execute(HalfMessage half, Object argument) {
                return Decision.ROLLBACK;
            }

            @Override
            public Decision check(HalfMessage half) {
                return Decision.ROLLBACK;
            }
        };
        TransactionalProducer producer = LarchExtensions.of(context).transactional("shop", unused);
        assertThatThrownBy(() -> producer.prepare(withADelayedSecondMessage()))
                .hasMessageContainingAll("index 1", "schedule.max");
    }
}
