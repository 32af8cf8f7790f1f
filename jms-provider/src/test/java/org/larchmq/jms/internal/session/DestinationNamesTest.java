package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Session;
import org.junit.jupiter.api.Test;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;

class DestinationNamesTest {
    @Test
    void olderBrokerIsNotAskedForASubscriptionQueue() throws Exception {
        try (FakeBroker broker = new FakeBroker().speaks(5).start();
                LarchConnection connection =
                        LarchConnection.open(LarchUri.parse(broker.failoverUri("&names=activemq")))) {
            Session session = connection.createSession();
            assertThatThrownBy(() -> session.createConsumer(session.createQueue("a::b")))
                    .hasMessageContainingAll("'a::b'", "upgrade the broker");

            session.createConsumer(session.createQueue("a::a"));
            assertThat(Frames.CreateConsumer.decode(
                                    broker.expect(FrameType.CREATE_CONSUMER).body())
                            .destination())
                    .isEqualTo("a");
        }
    }
}
