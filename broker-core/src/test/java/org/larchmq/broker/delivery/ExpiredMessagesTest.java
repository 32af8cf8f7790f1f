package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.Traffic;
import org.larchmq.message.BranchId;
import org.larchmq.message.Trail;

/** Messages that expire in the middle of something else reach the queue for expired ones once. */
class ExpiredMessagesTest extends OrdersQueue {
    @BeforeEach
    void keepExpired() {
        set("expiry.queue", "expired");
    }

    private void assertKeptOnce(Integer... numbers) {
        pass(60_000);
        assertThat(numbersIn("expired")).containsExactlyInAnyOrder(numbers);
        assertThat(orders().counted(Traffic.Event.EXPIRED)).isEqualTo(numbers.length);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneThatExpiresDuringItsBackOffKeepsItsAttempts(boolean persistent) {
        Worker worker = worker(10);
        send(message().persistent(persistent).expiresAfter(1_000));
        worker.fail(1);
        worker.retryAfter(1, 30_000);
        assertKeptOnce(1);
        assertGot(worker, 1, 1);
        assertThat(deliveriesFrom("expired").get(0).trail())
                .extracting(Trail::reason, Trail::attempts)
                .containsExactly("expired", 2);
    }

    @Test
    void oneInAPreparedBranchIsKeptOnlyAfterARollback() {
        Worker worker = worker(2);
        send(2, message().expiresAfter(1_000));
        BranchId committed = worker.prepareBranch("x", 1);
        BranchId rolledBack = worker.prepareBranch("y", 2);
        losePower();
        pass(60_000);
        assertThat(numbersIn("expired")).isEmpty();
        commit(committed);
        rollBack(rolledBack);
        assertKeptOnce(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void oneWithoutRoomForItsCopyDoesNotBlockItsKey(String selector) {
        worker(0); // has the deliveries reserved
        send(message().key("a").expiresAfter(1_000), message().key("a"));
        fillTheLog();
        clock.advanceMillis(2_000);
        Worker worker = worker(10, selector);
        pass(5_000);
        assertGot(worker, 2);
        makeRoom();
        assertKeptOnce(1);
        assertGotNothing(worker);
    }

    @Test
    void thoseFoundWhileReservingDoNotDisturbTheWantedOnes() {
        for (int i = 0; i < 3; i++) send(message().tag("red"), message().expiresAfter(1_000));
        clock.advanceMillis(2_000);
        assertGot(worker(10, RED), 1, 3, 5);
        assertKeptOnce(2, 4, 6);
    }

    @Test
    void aQueueThatKeepsItsOwnExpiredMessagesComesToRest() {
        admin("destination set queue://>\texpiry.queue\torders");
        send(message().expiresAfter(1_000));
        pass(120_000);
        assertThat(orders().counted(Traffic.Event.EXPIRED)).isOne();
    }

    @Test
    void aDelayedOneIsNotKeptForLaterSubscriptions() {
        subscriber("early", true, 0);
        set("expiry.queue", "expired");
        send(message().dueAfter(1_000).expiresAfter(5_000));
        subscriber("late", true, 0);
        pass(60_000);
        assertThat(deliveriesFrom("expired"))
                .extracting(each -> each.trail().subscription())
                .containsExactly("early");
        assertThat(orders().unsettledMessages()).isZero();
    }
}
