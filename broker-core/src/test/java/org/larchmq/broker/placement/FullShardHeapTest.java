package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** Main creates durable subscriptions, but they take the heap of their topic's shard. */
class FullShardHeapTest extends ShardScenario {
    private static final long PERCENT = 1 << 20;

    private final HeapLimit heap = new HeapLimit(100 * PERCENT, HeapLimit.DEFAULT_PERCENT);

    @BeforeEach
    void limitTheHeapOfB() {
        shards.ownSettings.put("b", SimulatedBroker.SETTINGS.with(BrokerSettings.Limits.DEFAULT.with(heap)));
        shards.crash("b");
        shards.start("b");
        shards.advance(1_000);
    }

    @Test
    void anAdmittedWildcardSubscriptionGetsItsPatternOnANearlyFullShard() {
        place("news.>", "c");
        assertThat(define("news.*", "").code()).isEqualTo(ErrorCode.OK);
        heap.update(60 * PERCENT);

        place("news.eu", "b");
        shards.advance(2_000);

        assertThat(state("b").findSubscription(true, "", "audit")).isNotNull();
    }

    @Test
    void aSubscriptionIsRefusedWhileItsShardIsNearlyFull() {
        place("news", "b");

        heap.update(60 * PERCENT);
        Reply refusal = define("news", "");
        assertThat(refusal.code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(refusal.text()).contains("shard 'b'", "limits.maxHeapPercent", "-Xmx");

        heap.update(59 * PERCENT);
        assertThat(define("news", "").code()).isEqualTo(ErrorCode.OK);

        heap.update(60 * PERCENT);
        assertThat(define("news", "").code()).as("an existing one").isEqualTo(ErrorCode.OK);

        store("b", DestinationKind.TOPIC, "news", new Draft());
        assertThat(define("*", "").code()).as("a change to a pattern").isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(state("b").findSubscription(true, "", "audit").unsettled()).isOne();
    }
}
