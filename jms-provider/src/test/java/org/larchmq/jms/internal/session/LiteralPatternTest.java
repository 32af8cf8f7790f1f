package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.jms.destination.LarchTopic;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;

class LiteralPatternTest {
    @Test
    void aVersion4BrokerTakesAPatternLiterallyAndAnUpgradeKeepsThat() throws Exception {
        try (FakeBroker broker = new FakeBroker().speaks(4).start();
                LarchConnection connection = LarchConnection.open(LarchUri.parse(broker.failoverUri("")))) {
            connection.setClientID("client");
            connection.createSession().createDurableConsumer(new LarchTopic("prices.>"), "all");
            assertThat(nextFlags(broker)).isEqualTo(Frames.CreateConsumer.DURABLE);
            broker.speaks(5).dropConnection();
            assertThat(nextFlags(broker)).isEqualTo(Frames.CreateConsumer.DURABLE);
            connection.createSession().createConsumer(new LarchTopic("prices.>"));
            assertThat(nextFlags(broker) & Frames.CreateConsumer.WILDCARDS).isNotZero();
        }
    }

    private static int nextFlags(FakeBroker broker) throws InterruptedException {
        return Frames.CreateConsumer.decode(
                        broker.expect(FrameType.CREATE_CONSUMER).body())
                .flags();
    }
}
