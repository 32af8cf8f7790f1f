package org.larchmq.broker.position;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.PositionAnswer.Batch;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.Worker;

class MixedGroupsTest extends PositionedOrders {
    private static final String EAST = "region = 'east'";
    private static final String WEST = "region = 'west'";

    private void pull(String filter) {
        ask(reading(GROUP, 0, 0, filter, 0), Batch.class);
    }

    private String reported() {
        return broker.administer(Administrator::figures).groupWithDifferingFilters();
    }

    @Test
    void aReaderWithAnotherFilterThanAnAttachedMemberIsReportedUntilThatLeaves() {
        open(GROUP);
        try (var log = new CapturedLog(MixedGroups.class)) {
            pull(WEST);
            Worker attached = acknowledgingMember(EAST, 0);
            pull(EAST);
            assertThat(reported()).isEmpty();

            pull(WEST);
            pull(WEST);
            assertThat(reported()).isEqualTo(GROUP);
            assertThat(log.lines()).singleElement().asString().contains("LMQ245", GROUP);

            attached.disconnect();
            assertThat(reported()).isEmpty();
        }
    }

    @Test
    void theReportEndsWhenTheReaderHasStopped() {
        open(GROUP);
        acknowledgingMember("", 0);
        pull(WEST);
        assertThat(reported()).isEqualTo(GROUP);

        pass(61_000);
        assertThat(reported()).isEmpty();
    }
}
