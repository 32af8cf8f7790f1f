package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.session.TraceEvent.Type;
import org.larchmq.message.DestinationKind;

class TimelineFoldingTest {
    private final List<TraceEvent> events = new ArrayList<>();

    @Test
    void repeatsFoldUntilTheCauseOrTheConsumerChanges() {
        add("", Type.STORED, "", "");
        for (int attempt = 1; attempt <= 4; attempt++) fail("", attempt, "shop", "timeout");
        fail("", 5, "shop", "no stock");
        fail("", 6, "shop", "no stock");
        fail("", 7, "spare", "no stock");
        add("", Type.DEAD_LETTERED, "", "DLQ");

        assertThat(folded())
                .containsExactly(
                        "0 stored  x1",
                        "1 delivered attempt 1 to attempt 4 x4",
                        "8 returned timeout x4",
                        "9 delivered attempt 5 x1",
                        "10 returned no stock x1",
                        "11 delivered attempt 6 x1",
                        "12 returned no stock x1",
                        "13 delivered attempt 7 x1",
                        "14 returned no stock x1",
                        "15 dead-lettered DLQ x1");
    }

    @Test
    void eachSubscriptionFoldsByItself() {
        fail("billing", 1, "shop", "timeout");
        fail("audit", 1, "shop", "timeout");
        fail("billing", 2, "shop", "timeout");
        fail("billing", 3, "shop", "timeout");
        add("billing", Type.DELIVERED, "shop", "attempt 4");

        assertThat(folded())
                .containsExactly(
                        "0 delivered attempt 1 to attempt 3 x3",
                        "2 delivered attempt 1 x1",
                        "3 returned timeout x1",
                        "7 returned timeout x3",
                        "8 delivered attempt 4 x1");
    }

    private void fail(String subscription, int attempt, String consumer, String cause) {
        add(subscription, Type.DELIVERED, consumer, "attempt " + attempt);
        add(subscription, Type.RETURNED, consumer, cause);
    }

    private void add(String subscription, Type type, String consumer, String detail) {
        events.add(new TraceEvent(
                events.size(), type, "ID:1-1", DestinationKind.TOPIC, "orders", subscription, consumer, detail, ""));
    }

    private List<String> folded() {
        return TimelineFolding.fold(events).stream()
                .map(each -> each.event().timeMillis() + " "
                        + each.event().type().text() + " " + each.detail() + " x" + each.count())
                .toList();
    }
}
