package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.state.Schedule;

/** The broker's loop stands still after the queue is deleted, so that nobody else tidies, as on a follower. */
class ScheduleTidyingTest extends OrdersQueue {
    private final Schedule schedule = broker.shard.state().schedule();
    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    private final ScheduleTidying tidying = new ScheduleTidying(schedule, steps::add);

    private void runSteps() {
        for (int i = 0; i < 1_000 && !steps.isEmpty(); i++) steps.remove().run();
        assertThat(steps).as("it comes to an end").isEmpty();
    }

    @Test
    void messagesOfADeletedQueueStopKeepingTheLog() {
        send(20_000, message().dueAfter(86_400_000));
        broker.journal().append(new DestinationDeleted(orders().id()));
        long end = broker.shard.log().endOffset();
        assertThat(schedule.oldestNeeded(end)).isLessThan(end);
        tidying.start();
        runSteps();
        assertThat(schedule.oldestNeeded(end)).isGreaterThanOrEqualTo(end);
    }

    @Test
    void oneRunAtATimeLeavesWaitingMessagesAlone() {
        send(3, message().dueAfter(1_000));
        for (int run = 0; run < 2; run++) {
            tidying.start();
            tidying.start();
            assertThat(steps).hasSize(1);
            runSteps();
        }
        pass(2_000);
        assertThat(numbersIn("orders")).containsExactly(1, 2, 3);
    }
}
