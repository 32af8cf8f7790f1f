package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The delayed messages that came last are found by time, by place and by id, also when ids are not their own. */
class RecentDelaysTest {
    private final RecentDelays recent = new RecentDelays();

    private static DelayedMessage message(long due, long sequence, long offset) {
        return new DelayedMessage(due, offset, 7, sequence, 96, 0, 1, 4, false);
    }

    @Test
    void aMessageIsFoundUntilItIsTakenOut() {
        DelayedMessage later = message(20, 1, 8);
        DelayedMessage sooner = message(10, 2, 16);
        recent.add(later);
        recent.add(sooner);
        assertThat(recent.first()).isEqualTo(sooner);
        assertThat(recent.oldest()).isEqualTo(8);
        assertThat(recent.at(8)).isEqualTo(later);
        assertThat(recent.withId(7, 1)).isEqualTo(later);
        assertThat(recent.remove(later)).isTrue();
        assertThat(recent.remove(later)).isFalse();
        assertThat(recent.withId(7, 1)).isNull();
        assertThat(recent.at(8)).isNull();
        assertThat(recent.size()).isEqualTo(1);
    }

    @Test
    void messagesThatComeAfterASearchByIdAreFoundByIdToo() {
        assertThat(recent.withId(7, 1)).isNull();
        recent.add(message(20, 1, 8));
        assertThat(recent.withId(7, 1)).isEqualTo(message(20, 1, 8));
        recent.clear();
        assertThat(recent.withId(7, 1)).isNull();
    }

    @Test
    void messagesStandOnceInTheOrderOfDeliveryHoweverTheyCome() {
        for (long due : new long[] {30, 10, 40, 20, 40, 10}) recent.add(message(due, due, due));
        assertThat(recent.inOrder()).map(DelayedMessage::dueMillis).containsExactly(10L, 20L, 30L, 40L);
        assertThat(recent.after(message(20, 20, 20)))
                .map(DelayedMessage::dueMillis)
                .containsExactly(30L, 40L);
        assertThat(recent.after(message(15, 0, 0)))
                .map(DelayedMessage::dueMillis)
                .containsExactly(20L, 30L, 40L);
        assertThat(recent.after(message(40, 40, 40))).isEmpty();
    }

    /** A client may send two messages under one number: none of them is lost, and either can be taken out. */
    @Test
    void ofMessagesWithOneIdEachIsThere() {
        DelayedMessage one = message(10, 5, 8);
        DelayedMessage other = message(20, 5, 16);
        recent.add(one);
        recent.add(other);
        assertThat(recent.hasSameIds()).isTrue();
        assertThat(recent.withId(7, 5)).isIn(one, other);
        assertThat(recent.remove(one)).isTrue();
        assertThat(recent.withId(7, 5)).isEqualTo(other);
        assertThat(recent.hasSameIds()).isFalse();
        recent.clear();
        assertThat(recent.first()).isNull();
        assertThat(recent.oldest()).isEqualTo(Long.MAX_VALUE);
    }
}
