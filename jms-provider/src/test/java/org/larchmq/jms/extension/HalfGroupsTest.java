package org.larchmq.jms.extension;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSContext;
import jakarta.jms.ResourceAllocationRuntimeException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.jms.LarchConnectionFactory;

/** Joining the groups of half messages, against a real broker. */
@Timeout(120)
class HalfGroupsTest {
    private static final int MOST_GROUPS = 1000;
    private static final LocalTransactionListener COMMITS = new LocalTransactionListener() {
        @Override
        public Decision execute(HalfMessage half, Object argument) {
            return Decision.COMMIT;
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.COMMIT;
        }
    };

    @Test
    void aGroupThatCouldNotBeJoinedIsAskedForAgain(@TempDir Path data) throws Exception {
        try (Broker broker = Broker.start(TestSettings.small(data));
                JMSContext context = new LarchConnectionFactory("tcp://localhost:" + broker.port()).createContext()) {
            LarchExtensions extensions = LarchExtensions.of(context);
            for (int i = 0; i < MOST_GROUPS; i++) extensions.transactional("group" + i, COMMITS);
            for (int attempt = 1; attempt <= 2; attempt++) {
                assertThatThrownBy(() -> extensions.transactional("one more", COMMITS))
                        .isInstanceOf(ResourceAllocationRuntimeException.class)
                        .hasMessageContaining("producer groups");
            }
        }
    }
}
