package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.log.CommitLog;

/** Small retained messages beside a producer of large ones that sends whenever its last message is confirmed. */
@Tag("slow")
class RelocationThrottleTest extends RetainedOrders {
    private static final int SEGMENT_BYTES = 1 << 20;

    private int unconfirmed;

    @Test
    void fastProducerCannotPushTheLogPastItsBound() {
        set("retention.time", "7d");
        for (int i = 0; i < 80; i++) send(1000, message());
        drain();
        Worker consumer = workerOf("traffic", PLENTY, "");
        consumer.client.onDelivery = delivery ->
                consumer.client.acknowledge(false, reply -> {}, new long[] {Worker.ID, delivery.sequence(), 1});
        int traffic = producer.queue("traffic");
        byte[] large = message().bodyBytes(150_000).encode(0, 0);
        CommitLog log = broker.shard.log();
        long longest = 0;
        boolean wasThrottled = false;
        for (int sent = 0, turn = 0; sent < 200; turn++) {
            for (; unconfirmed < 2; unconfirmed++, sent++) producer.send(traffic, large, code -> unconfirmed--);
            if (!broker.loop.runOne() || turn % 4 == 0) broker.loop.advance(1);
            longest = Math.max(longest, log.endOffset() - log.startOffset());
            wasThrottled |= producer.sendWindowBytes > 0;
        }
        assertThat(longest).isLessThanOrEqualTo(2 * retention().bytes() + 4 * SEGMENT_BYTES);
        assertThat(wasThrottled).isTrue();

        pass(2_000);
        assertThat(broker.receipt(then -> producer.send(traffic, large, then)))
                .as("confirmed without a delay")
                .isEqualTo(ErrorCode.OK);
        losePower();
        assertThat(retained()).isEqualTo(numbers(1, 80_000));
    }
}
