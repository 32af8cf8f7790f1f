package org.larchmq.jms.extension;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.jms.LarchConnectionFactory;

/** Local transactions that do not end as planned, against a real broker. */
@Timeout(120)
class TransactionalProducerTest {
    private static final LocalTransactionListener IS_INTERRUPTED = new LocalTransactionListener() {
        @Override
        public Decision execute(HalfMessage half, Object argument) throws InterruptedException {
            throw new InterruptedException("thrown by the test");
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.UNKNOWN;
        }
    };

    @Test
    void aThreadThatIsInterruptedInItsLocalTransactionStaysInterrupted(@TempDir Path data) throws Exception {
        try (Broker broker = Broker.start(TestSettings.small(data));
                JMSContext context = new LarchConnectionFactory("tcp://localhost:" + broker.port()).createContext()) {
            TransactionalProducer producer = LarchExtensions.of(context).transactional("shop", IS_INTERRUPTED);
            Outcome outcome = producer.send(context.createQueue("orders"), context.createMessage(), null);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(outcome.state()).isEqualTo(Outcome.State.UNDECIDED);
        }
    }
}
