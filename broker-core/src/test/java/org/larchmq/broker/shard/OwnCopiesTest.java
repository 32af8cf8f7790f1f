package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.broker.upkeep.LogOpening;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** What the broker copies by itself does not run far ahead of a slow disk, since every confirmation waits behind it. */
@Tag("slow")
class OwnCopiesTest {
    private static final int MESSAGES = 400;
    private static final int BODY_BYTES = 50_000;
    private static final long MOST_AHEAD_BYTES = 12 << 20;
    private static final BrokerSettings SETTINGS = SimulatedBroker.SETTINGS
            .with(new BrokerSettings.Store(BrokerSettings.Flush.SYNC, 100, 24 << 20, 1 << 20, 1, 300, 1 << 30, 0))
            .with(DestinationSettings.EXPIRY_QUEUE, "expired");

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedBroker broker =
            new SimulatedBroker(new SimulatedDisk(1), clock, true, false, SETTINGS, LogOpening.USUAL);
    private final SimulatedClient client = broker.connect();

    private void send(String queue, int messages, long expiration) {
        for (int i = 1; i <= messages; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[BODY_BYTES], true, 4, expiration);
            client.send(client.queue(queue), message, code -> {});
            if (i % 20 == 0) broker.run();
        }
        broker.run();
    }

    private long logEnd() {
        return broker.shard.log().endOffset();
    }

    private void assertAllAreIn(String queue) {
        client.consume(2, DestinationKind.QUEUE, queue, "", 2 * MESSAGES, reply -> {});
        broker.run();
        assertThat(client.deliveries)
                .extracting(Delivery::messageSequence)
                .isEqualTo(LongStream.rangeClosed(1, MESSAGES).boxed().toList());
    }

    @Test
    void expiredMessagesGoToTheirQueueAsFastAsTheDiskTakesThem() {
        send("orders", MESSAGES, clock.currentTimeMillis() + 1_000);
        long before = logEnd();
        broker.holdFlushes();
        broker.advance(10_000);
        assertThat(logEnd() - before).isBetween((long) BODY_BYTES, MOST_AHEAD_BYTES);

        broker.releaseFlushes();
        broker.run();
        assertAllAreIn("expired");
    }

    @Test
    void oldMessagesMoveToTheEndOfTheLogAsFastAsTheDiskTakesThem() {
        send("orders", MESSAGES, 0);
        send("busy", 3 * MESSAGES, 0);
        broker.administer(administrator -> administrator.changes().delete(false, "busy", false));
        long before = logEnd();
        broker.loop.advance(6_000);
        while (logEnd() - before < BODY_BYTES) assertThat(broker.loop.runOne()).isTrue();
        broker.holdFlushes();
        broker.run();
        assertThat(logEnd() - before).isLessThan(MOST_AHEAD_BYTES);

        broker.releaseFlushes();
        broker.run();
        assertThat(logEnd() - before).isGreaterThan((long) MESSAGES * BODY_BYTES);
        assertAllAreIn("orders");
    }
}
