package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.AdministeredBroker;

/** A rule for failed messages does not reach every subscriber of its topic, and the command that sets it says so. */
class OpenSubscriberWarningTest {
    private static final String RECONNECT = "until they subscribe again";

    @TempDir
    Path data;

    private static String set(AdministeredBroker broker, String pattern, String setting, String value) {
        var ran = broker.larchmq("destination", "set", pattern, setting, value);
        assertThat(ran.exitCode()).as(ran.err()).isZero();
        return ran.out();
    }

    @Test
    void aSubscriberWithoutAcknowledgementsMustSubscribeAgain() throws Exception {
        try (var broker = new AdministeredBroker(data).start();
                JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext()) {
            var early = context.createConsumer(context.createTopic("z.a"));

            assertThat(set(broker, "topic://z.a", "ordering.exhausted", "park")).contains(RECONNECT);
            assertThat(set(broker, "topic://z.>", "redelivery.maxDeliveries", "3"))
                    .contains(RECONNECT);
            assertThat(set(broker, "topic://z.a", "limit.messages", "100")).doesNotContain(RECONNECT);
            assertThat(set(broker, "topic://other", "redelivery.delays", "1s")).doesNotContain(RECONNECT);

            early.close();
            context.createConsumer(context.createTopic("z.a"));
            assertThat(set(broker, "topic://z.a", "redelivery.delays", "1s")).doesNotContain(RECONNECT);
        }
    }

    @Test
    void parkingDoesNotReachAWiderWildcard() throws Exception {
        try (var broker = new AdministeredBroker(data).start();
                JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext()) {
            context.createConsumer(context.createTopic("z.*"));

            assertThat(set(broker, "topic://z.a", "ordering.exhausted", "park")).contains("wider wildcard");
            assertThat(set(broker, "topic://z.*", "ordering.exhausted", "park")).contains(RECONNECT);
        }
    }

    @Test
    void settingsThatKeepMessagesOrTheirOrderDoNotReachAWiderWildcard() throws Exception {
        try (var broker = new AdministeredBroker(data).start()) {
            broker.call("subscription create", "topic", "z.*", "name", "audit");

            Map.of(
                            "expiry.queue", "expired",
                            "replaceSubscriptions", "if-empty",
                            "retention.time", "7d",
                            "retention.size", "1GiB",
                            "consumers.exclusive", "true",
                            "ordering", "key",
                            "ordering.unshared", "true")
                    .forEach((setting, value) -> {
                        assertThat(set(broker, "topic://z.a", setting, value)).contains("wider wildcard");
                        assertThat(set(broker, "topic://z.>", setting, value)).doesNotContain("wider wildcard");
                    });
            assertThat(set(broker, "topic://z.a", "expiry.timeToLive", "1d")).doesNotContain("wider wildcard");
        }
    }
}
