package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.RetentionLimits;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.Traffic;
import org.larchmq.store.log.CommitLog;

class RetentionTest extends RetainedOrders {
    @Test
    void retainsPersistentMessagesThatArriveAfterTheSetting() {
        send(message());
        set("retention.time", "1h");
        send(message(), message().persistent(false), message().persistent(false).dueAfter(100), message());
        pass(1_000);
        restart(); // writes the non-persistent message to the log
        assertThat(drain()).hasSize(5);
        assertThat(retained()).containsExactly(2, 5);
        assertThat(orders().unsettledMessages()).isZero();
    }

    @Test
    void topicRetainsMessagesThatNoSubscriptionWants() {
        useTopic();
        set("retention.size", "1MiB");
        send(message());
        assertThat(orders().subscriptions()).isEmpty();
        subscriber("reds", SimulatedClient.SHARED | SimulatedClient.DURABLE, 0, RED);
        send(message().tag("blue"));
        losePower();
        assertThat(retained()).containsExactly(1, 2);
    }

    @Test
    void ageCountsFromArrivalAcrossRelocationAndRebuild() {
        set("retention.time", "1h");
        send(300, message().stampedAhead(86_400_000));
        send(message().dueAfter(600_000));
        pass(1_200_000);
        send(message());
        drain();
        long bytes = retention().bytes();
        relocateAll();
        crashAndLoseCatalog();
        assertThat(retained()).hasSize(302);
        assertThat(retention().bytes()).isEqualTo(bytes);

        pass(2_400_000);
        assertThat(retained()).containsExactly(301, 302);
        pass(600_000);
        assertThat(retained()).containsExactly(302);
        pass(600_000);
        assertThat(retention().bytes()).isZero();
    }

    @Test
    void sizeLimitKeepsTheNewestOfAllPrioritiesAndNeverDropsPendingMessages() {
        set("retention.size", "100KiB");
        for (int i = 0; i < 1000; i++) {
            send(message().bodyBytes(1000).priority(i % 2));
            clock.advanceMillis(1);
        }
        pass(2_000);
        assertThat(retention().bytes()).isBetween((100L << 10) - 1200, 100L << 10);
        assertThat(retained())
                .containsExactlyInAnyOrderElementsOf(numbers(1001 - retained().size(), 1000));
        assertThat(retention().isTruncated()).isFalse();
        assertThat(drain()).hasSize(1000);
    }

    @Test
    void retainedMessagesDoNotCountForBacklogLimits() {
        set("retention.time", "1h");
        set("limit.messages", 20);
        for (int i = 0; i < 5; i++) {
            send(10, message());
            assertThat(drain()).hasSize(10);
        }
    }

    @Test
    void expiredMessagesLeaveRetentionWithoutASecondCopy() {
        set("retention.time", "1h");
        set("expiry.queue", "expired");
        send(message().expiresAfter(1_000), message());
        drain();
        send(message().expiresAfter(1_000));
        pass(60_000);
        assertThat(retained()).containsExactly(2);
        assertThat(numbersIn("expired")).containsExactly(3);
        assertThat(orders().counted(Traffic.Event.EXPIRED)).isEqualTo(1);
    }

    @Test
    void redrivenCopyIsNotRetained() {
        set("retention.time", "1h");
        set("redelivery.maxDeliveries", 1);
        send(message());
        Worker worker = worker(PLENTY);
        worker.fail(1);
        admin("change redrive 100\tbegin\tDLQ\t\t");
        assertThat(drain(worker)).containsExactly(1, 1);
        assertThat(retained()).containsExactly(1);
    }

    @Test
    void brokerBoundTrimsTheLargestDestinationFirst() {
        BrokerSettings settings = SimulatedBroker.SETTINGS.with(DestinationSettings.RETENTION_TIME, "7d");
        restartWith(settings.with(settings.store().with(new RetentionLimits(1 << 20, 100))));
        send(10, message());
        sendMebibyte("busy");
        sendMebibyte("busy");
        pass(2_000);
        Retention busy = broker.shard.state().find(false, "busy").retention();
        assertThat(busy.messages()).isEqualTo(15);
        assertThat(busy.isTruncated()).isTrue();
        assertThat(retained()).hasSize(10);

        send(90, message());
        pass(2_000);
        assertThat(retained()).isEqualTo(numbers(16, 100));
    }

    @Test
    void smallRetainedQueueBesideHeavyTrafficKeepsTheLogBounded() {
        set("retention.time", "7d");
        for (int i = 0; i < 40; i++) {
            send(50, message().bodyBytes(500));
            drain();
            sendMebibyte("traffic");
            drain(workerOf("traffic", PLENTY, ""));
            broker.advance(400);
            CommitLog log = broker.shard.log();
            assertThat(log.endOfFiles() - log.startOffset())
                    .isLessThanOrEqualTo(2 * retention().bytes() + (4 << 20));
        }
        assertThat(retained()).isEqualTo(numbers(1, 2000));
    }

    @Test
    @Tag("slow")
    void fillingDiskTrimsRetentionBeforeProducersAreThrottled() {
        disk.capacity(40 << 20);
        restartWith(SimulatedBroker.SETTINGS.with(
                new BrokerSettings.Store(BrokerSettings.Flush.SYNC, 100, 1 << 20, 1 << 20, 2 << 20, 300, 1 << 20, 0)
                        .with(new RetentionLimits(1L << 40, PLENTY))));
        set("retention.time", "7d");
        for (int i = 0; i < 80; i++) {
            sendMebibyte("orders");
            drain();
            if (i % 8 == 0) sendMebibyte("unread");
            broker.advance(400);
            assertThat(broker.shard.log().spacePressure()).isZero();
        }
        assertThat(producer.sendWindowBytes).as("never narrowed").isZero();
        assertThat(retention().isTruncated()).isTrue();
        assertThat(retention().bytes()).isGreaterThan(4 << 20);
    }

    @Test
    void fillingDiskOfAReplicaTrimsRetentionToo() {
        set("retention.time", "7d");
        sendMebibyte("orders");
        broker.shard.replicaFreeBytes((3 << 20) + (256 << 10)); // three segments are headroom
        pass(2_000);
        assertThat(retention().bytes()).isBetween(400L << 10, 512L << 10);
    }

    @Test
    void turningRetentionOffReleasesItsMessagesDurably() {
        set("retention.time", "1h");
        send(3, message());
        drain();
        restart();
        set("retention.time", "none");
        restart();
        assertThat(retention()).isNull();
        assertThat(orders().lane(4).nextWaiting(0)).isEqualTo(3);
    }
}
