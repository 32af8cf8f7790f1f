package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;

@NullMarked
class IgnoredSettingsTest {
    @Test
    void settingThatItsDestinationIgnoresIsStoredWithAWarning(@TempDir Path data) throws Exception {
        try (var broker = new AdministeredBroker(data).start()) {
            for (String setting :
                    List.of("rocketmq.queues 4", "rocketmq.popGroups billing", "rocketmq.broadcasting false")) {
                assertThat(set(broker, "queue://orders " + setting)).contains("Set ", "Warning: this has no effect");
                assertThat(set(broker, "queue://orders.> " + setting + " --dry-run"))
                        .contains("Warning: this has no effect");
                assertThat(set(broker, "topic://orders " + setting))
                        .contains("Set ")
                        .doesNotContain("Warning");
            }
            for (String setting : List.of(
                    "rocketmq.popGroups billing",
                    "redelivery.maxDeliveries 2",
                    "redelivery.delays 1s",
                    "redelivery.deadLetterQueue failed"))
                assertThat(set(broker, "topic://%RETRY%billing " + setting)).contains("Warning: this has no effect");
            assertThat(set(broker, "topic://%RETRY%billing rocketmq.broadcasting false"))
                    .contains("Set ")
                    .doesNotContain("Warning");
        }
    }

    @Test
    void plainNameOfATopicIsStoredForTheQueueWithAWarning(@TempDir Path data) throws Exception {
        try (var broker = new AdministeredBroker(data).start()) {
            broker.call("destination create", "destination", "topic://prices");

            assertThat(set(broker, "prices retention.time 7d")).contains("queue://prices", "Warning", "topic://prices");
            for (String intended : List.of("topic://prices", "queue://prices", "orders"))
                assertThat(set(broker, intended + " retention.time 7d")).doesNotContain("Warning");

            broker.call("destination create", "destination", "prices");
            assertThat(set(broker, "prices retention.time 7d")).doesNotContain("Warning");
        }
    }

    private static String set(AdministeredBroker broker, String arguments) {
        return broker.larchmq(("destination set " + arguments).split(" ")).out();
    }
}
