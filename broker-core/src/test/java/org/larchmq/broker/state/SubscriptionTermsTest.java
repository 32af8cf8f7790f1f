package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.journal.TopologyEntry;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionCreated;

/** A subscriber whose terms differ replaces the subscription (8.3), so a restart that alters them loses its messages. */
class SubscriptionTermsTest {
    private final TestState shard = new TestState();

    private void assertKeptByEveryRestart(String owner, String name, boolean shared, boolean noLocal, String selector) {
        int topic = shard.topic("prices").id();
        var logged = new TopologyEntry.Terms(owner, name, shared, noLocal, selector);
        shard.apply(new SubscriptionCreated(shard.state.nextId(), topic, logged));
        shard.checkpoint();
        shard.beginSegment();
        for (ShardState state : List.of(shard.state, shard.replayed(), shard.restored(), shard.rebuilt())) {
            assertThat(state.findSubscription(true, owner, name).terms())
                    .isEqualTo(new SubscriptionTerms(owner, name, true, shared, noLocal, selector));
            assertThat(state.destination(topic).hasNoLocalSubscriptions()).isEqualTo(noLocal);
            assertThat(state.durableSelectorChars()).isEqualTo(selector.length());
        }
    }

    @ParameterizedTest
    @CsvSource({"'', true, false", "' größe ', false, true", "🌲, false, false"})
    void unusualNamesSurviveEveryKindOfRestart_8_3(String owner, boolean shared, boolean noLocal) {
        assertKeptByEveryRestart(owner, owner + "/eu", shared, noLocal, "");
    }

    @Test
    void aSelectorThatIsNoValidUnicodeSurvivesUnchanged_8_3() {
        assertKeptByEveryRestart("shop", "eu", false, false, " a = '\0" + Character.MIN_HIGH_SURROGATE + "'\n");
    }

    @Test
    void aSelectorLongerThanOnePartOfAHeadSurvives_8_3() {
        assertKeptByEveryRestart("shop", "eu", false, false, "a = '" + "€".repeat(60_000) + "'");
    }
}
