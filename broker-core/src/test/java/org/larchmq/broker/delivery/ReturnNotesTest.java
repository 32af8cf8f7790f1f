package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.selector.Selector;

/** Notes of returned messages are kept for the slowest selector of their lane, and for nobody else. */
class ReturnNotesTest {
    private final Pickers quick = new Pickers(Selector.parse("a = 1"), null);
    private final Pickers slow = new Pickers(Selector.parse("a = 2"), null);
    private final List<Pickers> all = new ArrayList<>(List.of(slow, quick));
    private final ReturnNotes notes = new ReturnNotes(all);

    private RecentReturns addSeenBy(int count, int priority, boolean inMemory, Pickers... readers) {
        for (int offset = 0; offset < count; offset++) {
            notes.add(priority, offset, inMemory);
            for (Pickers reader : readers) reader.returns(priority, inMemory).forget(notes.of(priority, inMemory));
        }
        return notes.of(priority, inMemory);
    }

    @Test
    void notesThatEverybodyReadsTakeNoGrowingRoom() {
        RecentReturns recent = addSeenBy(200_000, 4, false, quick, slow);
        assertThat(recent.end() - recent.begin()).isLessThanOrEqualTo(64);
    }

    @ParameterizedTest
    @CsvSource({"4,true", "0,false", "9,false"})
    void readingOneLaneDropsNoNotesOfAnother(int priority, boolean inMemory) {
        addSeenBy(2_000, 4, false, quick, slow);
        RecentReturns unread = addSeenBy(1_000, priority, inMemory, quick);
        assertThat(unread.begin()).isZero();
        assertThat(LongStream.range(0, unread.end()))
                .hasSize(1_000)
                .allMatch(number -> unread.queueOffset(number) == number);
    }

    @Test
    void aSelectorThatHasLeftKeepsNoNotes() {
        addSeenBy(1_000, 4, false, quick);
        all.remove(slow);
        assertThat(addSeenBy(1_000, 4, false, quick).begin()).isGreaterThanOrEqualTo(1_000);
    }

    @Test
    void aStalledSelectorCanTellThatItMissedNotes() {
        RecentReturns recent = addSeenBy(3 * RecentReturns.MOST, 4, false, quick);
        assertThat(recent.end() - recent.begin()).isLessThanOrEqualTo(RecentReturns.MOST);
        assertThat(slow.returns(4, false).done()).isLessThan(recent.begin());
        assertThat(quick.returns(4, false).done()).isGreaterThanOrEqualTo(recent.begin());
    }
}
