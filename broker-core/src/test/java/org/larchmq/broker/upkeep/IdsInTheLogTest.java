package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled;
import org.larchmq.broker.retention.RetainedOrders;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.state.Schedule;

/** A standalone broker recovers deduplication ids and outcomes from its log alone, which is all that a backup has. */
class IdsInTheLogTest extends RetainedOrders {
    private static final long PRODUCER = 7;

    private static Draft payment() {
        return message().property("JMS_LARCH_DEDUP_ID", "payment-1");
    }

    @BeforeEach
    void remember() {
        send(payment(), message().dueAfter(100));
        broker.journal().append(new DelayCancelled(List.of(new DelayCancelled.Cancelled(PRODUCER, 99, 0))));
        pass(1_000);
    }

    private void assertRememberedWithoutTheCatalog() {
        crashAndLoseCatalog();
        send(payment());
        assertThat(numbersIn("orders")).containsExactly(1, 2);
        Schedule schedule = broker.shard.state().schedule();
        assertThat(schedule.outcome(PRODUCER, 2)).isEqualTo(Schedule.Outcome.DUE);
        assertThat(schedule.outcome(PRODUCER, 99)).isEqualTo(Schedule.Outcome.CANCELLED);
    }

    @Test
    void idsOutliveTheSegmentsOfTheirEntries() {
        for (int round = 0; round < 2; round++) {
            relocateAll();
            assertRememberedWithoutTheCatalog();
        }
    }

    /** Release 0.3 left such stores, and a full disk does. */
    @Test
    void idsThatOnlyTheCatalogHasAreLoggedAgainWithoutTraffic() {
        broker.shard.state().hasDiskSpaceWhile(() -> false);
        relocateAll();
        restart();
        pass(2_000);

        assertRememberedWithoutTheCatalog();
    }
}
