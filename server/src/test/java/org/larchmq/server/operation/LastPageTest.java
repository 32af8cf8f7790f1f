package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.query.MessageListing;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;

/** Searches whose time is over before they have read the whole queue. */
class LastPageTest {
    private static final int LIMIT = 2;

    /** The first window is read in one slice; the second has an earlier match, and is not read to its end. */
    private static List<String> find(List<String> inFirstWindow) {
        Scan.Source<String> queue = (from, most) -> from.equals(MessageListing.beforeLast(LIMIT))
                ? Page.of(inFirstWindow)
                : new Page<>(List.of("much earlier"), "more", Optional.empty());
        return LastPage.find(new Scan(0), queue, 1_000, LIMIT);
    }

    @Test
    void thePageIsShortRatherThanFilledWithMatchesThatAreNotTheLast() {
        assertThat(find(List.of("last"))).containsExactly("last");
    }

    /** The console repeats a request that has failed with 500 or more. */
    @Test
    void aFirstWindowThatTakesTooLongAsksForALowerLimit() {
        Scan.Source<String> slow = (from, most) -> new Page<>(List.of("one"), "more", Optional.empty());
        assertThatThrownBy(() -> LastPage.find(new Scan(0), slow, 1_000, LIMIT))
                .hasMessageContaining("the last 2 messages could not be read in time")
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.error()).isEqualTo(AdminError.TOO_LARGE));
    }

    @Test
    void anEmptyPageIsNotTakenForAQueueWithoutMatches() {
        assertThatThrownBy(() -> find(List.of())).hasMessageContaining("no match is among the last 2 messages");
    }
}
