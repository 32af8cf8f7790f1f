package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.queue.ConsumeQueueStore;
import org.larchmq.store.queue.ContentPages;

/** A sorted run of delayed messages on disk: read from any place on, and known by what is gone of it. */
class DelayedRunTest {
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final ConsumeQueueStore store = new ConsumeQueueStore(disk, "queues", 256, 8);
    private final ContentPages pages = store.contentPages(-1);

    private static DelayedMessage message(long due, long sequence, long offset) {
        return new DelayedMessage(due, offset, 7, sequence, 96, 0, 1, 4, false);
    }

    /** Many of them are due at the same time. */
    private static TreeSet<DelayedMessage> messages(long seed) {
        Random random = new Random(seed);
        TreeSet<DelayedMessage> all = new TreeSet<>();
        for (long i = 1; all.size() < DelayedRun.MESSAGES; i++) all.add(message(random.nextInt(300), i, i * 8));
        return all;
    }

    private static List<DelayedMessage> list(Iterator<DelayedMessage> of) {
        List<DelayedMessage> all = new ArrayList<>();
        of.forEachRemaining(all::add);
        return all;
    }

    @Test
    void goesOnBehindAnyPlaceOfTheOrder() {
        TreeSet<DelayedMessage> model = messages(1);
        DelayedRun run = DelayedRun.write(pages, 3, model);
        Random random = new Random(1);
        for (int index = 0; index < DelayedRun.MESSAGES; index++) {
            if (index > 500 && random.nextInt(4) > 0) continue; // none of the first ones is left
            DelayedMessage gone = run.get(index);
            run.remove(index, gone);
            model.remove(gone);
        }
        assertThat(run.size()).isEqualTo(model.size());
        assertThat(run.first()).isEqualTo(model.first());
        assertThat(list(run.iterator())).containsExactlyElementsOf(model);
        for (long due = -1; due <= 301; due += 43) {
            for (long sequence : new long[] {Long.MIN_VALUE, 2_000, Long.MAX_VALUE}) {
                DelayedMessage place = message(due, sequence, 0);
                assertThat(list(run.iterator(place)))
                        .as("after %d, %d", due, sequence)
                        .containsExactlyElementsOf(model.tailSet(place, false));
            }
        }
    }

    @Test
    void comesBackFromItsRecord() {
        TreeSet<DelayedMessage> model = messages(2);
        DelayedRun run = DelayedRun.write(pages, 3, model);
        for (int index = 0; index < DelayedRun.MESSAGES; index += 3) {
            model.remove(run.get(index));
            run.remove(index, run.get(index));
        }
        store.close();
        ContentPages afterRestart = new ConsumeQueueStore(disk, "queues", 256, 8).contentPages(-1);
        List<DelayedMessage> shown = new ArrayList<>();
        DelayedRun restored = DelayedRun.restore(afterRestart, 3, run.encode(), (message, index) -> {
            assertThat(index % 3).as("index of a message that is left").isNotZero();
            shown.add(message);
        });
        assertThat(shown).containsExactlyElementsOf(model);
        assertThat(list(restored.iterator())).containsExactlyElementsOf(model);
        assertThat(restored.size()).isEqualTo(model.size());
        assertThat(restored.logBytes()).isEqualTo(run.logBytes()).isEqualTo(96L * model.size());
        assertThat(restored.oldest())
                .isEqualTo(model.stream()
                        .mapToLong(DelayedMessage::physicalOffset)
                        .min()
                        .getAsLong());
    }

    @Test
    void knowsTheOldestPlaceInTheLogThatIsLeft() {
        DelayedRun run = DelayedRun.write(pages, 1, messages(3));
        assertThat(run.oldest()).isEqualTo(8);
        for (long offset = 8; offset <= 80; offset += 8) {
            for (int index = 0; index < DelayedRun.MESSAGES; index++) {
                if (run.get(index).physicalOffset() == offset) run.remove(index, run.get(index));
            }
            assertThat(run.oldestAtLeast()).isLessThanOrEqualTo(offset + 8);
            assertThat(run.oldest()).isEqualTo(offset + 8);
            assertThat(run.mayHave(offset)).isFalse();
        }
    }

    @Test
    void messagesOfOneMillisecondComeInTheOrderOfSending() {
        DelayedMessage first = message(5, 1, 900);
        DelayedMessage moved = message(5, 2, 100);
        assertThat(first).isLessThan(moved).isLessThan(message(6, 0, 0)).isGreaterThan(message(4, 9, 9));
    }
}
