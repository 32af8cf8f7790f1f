package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSContext;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.ClassDataArchive;

/** Permissions in a cluster of real processes. */
@Tag("slow")
@ExtendWith(ClassDataArchive.class)
class ClusterPermissionsTest {
    @Test
    void aChangeThroughAFollowerHoldsAfterTheLeaderIsKilled(@TempDir Path directory) throws Exception {
        try (TestBrokers brokers = new TestBrokers(directory)) {
            brokers.startThree();
            assertThat(TestBrokers.run(
                            "permission",
                            "revoke",
                            "loopback",
                            "send",
                            "#",
                            "--data",
                            brokers.get(1).data.toString()))
                    .startsWith("exit code 0\n");
            brokers.get(0).process.close();
            try (JMSContext context = brokers.factory().createContext()) {
                assertThatThrownBy(() -> context.createProducer().send(context.createQueue("orders"), "x"))
                        .hasMessageContaining("lacks the permission 'send'");
            }
            assertThat(TestBrokers.run(
                            "role", "add", "shop", "--data", brokers.get(0).data.toString()))
                    .startsWith("exit code 3\n")
                    .contains("keeps its users in its log");
        }
    }
}
