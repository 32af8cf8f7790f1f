package org.larchmq.broker.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.query.QueryFixture;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.shard.SimulatedClient;

/** An administrator changes the schedule. */
class ReschedulingTest extends QueryFixture {
    private static final MessageId FIRST = new MessageId(7, 1);

    private long waitingAfter(long millis) {
        broker.advance(millis);
        return listings.destination(false, "orders").unsettled();
    }

    @Test
    void aLargeMessageCannotBeMovedAndKeepsItsTime() {
        long due = clock.currentTimeMillis() + 1_000;
        byte[] large = SimulatedClient.message(7, 1, new byte[200_000], true, 4, 0, null, due);
        broker.receipt(then -> client.sendLarge(0, client.queue("orders"), large, then));
        assertThatThrownBy(() -> await(changes.reschedule(new ScheduleRequest.Move(FIRST, due + 60_000))))
                .hasMessageContaining("cancel it and send it again");
        assertThat(waitingAfter(999)).isZero();
        assertThat(waitingAfter(1)).isEqualTo(1);
    }

    @Test
    void aMessageNamedTwiceIsCancelledOnce() {
        send("orders", delayedBy(1_000));
        send("orders", delayedBy(1_000));
        var request = new ScheduleRequest.Cancel(List.of(FIRST, new MessageId(8, 1), FIRST));
        assertThat(await(changes.reschedule(request))).containsExactly("cancelled", "unknown", "cancelled");
        assertThat(listings.destination(false, "orders").delayed()).isEqualTo(1);
        assertThat(waitingAfter(1_000)).isEqualTo(1);
    }
}
