package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.MessageBodies;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.Subscription;

/** A large message, whose body is in the log in parts before it. */
class LargeBodiesTest {
    private static final int BODY_BYTES = 5 * BrokerSession.SMALLEST_PART_BYTES + 7;

    private final DeliveryFixture fixture = new DeliveryFixture();
    private final Subscription orders = fixture.queue("orders");
    private final LargeBodies bodies = new LargeBodies(fixture.broker.shard.log(), fixture.state.logPins());
    private final StoredMessage stored = new StoredMessage(fixture.broker.shard.log());
    private final byte[] sent = new byte[BODY_BYTES];
    private long before;
    private int messageBytes;

    @BeforeEach
    void send() {
        new Random(1).nextBytes(sent);
        before = fixture.broker.shard.log().endOffset();
        byte[] message = SimulatedClient.message(7, 1, sent, true, 4, 0);
        messageBytes = message.length;
        fixture.sender.sendLarge(0, orders.destination().id(), message, code -> {});
        fixture.broker.run();
        Lane lane = orders.destination().lane(4);
        assertThat(stored.loadRow(lane, 0, false)).isTrue();
        stored.load(lane, 0, false);
    }

    @Test
    void aBodyIsReadAsItWasSentPartByPart() {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        int parts = 0;
        try (MessageBodies.Body body = bodies.open(stored.ref())) {
            assertThat(body.bytes()).isEqualTo(BODY_BYTES);
            for (; body.hasNext(); parts++) {
                ByteBuffer part = body.next();
                byte[] bytes = new byte[part.remaining()];
                part.get(bytes);
                read.writeBytes(bytes);
            }
        }
        assertThat(read.toByteArray()).isEqualTo(sent);
        assertThat(parts).isEqualTo(6);
    }

    @Test
    void theLogIsKeptForABodyUntilEachReaderHasClosedIt() {
        MessageBodies.Body first = bodies.open(stored.ref());
        MessageBodies.Body second = bodies.open(stored.ref());
        assertThat(fixture.state.oldestImmovable()).isGreaterThanOrEqualTo(before);
        assertThat(fixture.state.oldestImmovable()).isLessThan(stored.row().physicalOffset());
        first.close();
        first.close();
        assertThat(fixture.state.logPins().isEmpty()).isFalse();
        second.close();
        assertThat(fixture.state.logPins().isEmpty()).isTrue();
    }

    @Test
    void itsCreditIsThatOfTheWholeMessage() {
        assertThat(stored.size()).isLessThan(1_000);
        assertThat(stored.creditBytes()).isBetween(messageBytes, messageBytes + 200);
    }
}
