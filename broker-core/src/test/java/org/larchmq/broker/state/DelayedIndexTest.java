package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.queue.ConsumeQueueStore;
import org.larchmq.store.queue.ContentPages;

/** A message is found while it waits and never afterwards. */
class DelayedIndexTest {
    private static final int RUNS = 3;
    private static final int LAST = DelayedRun.MESSAGES - 1;

    private final ContentPages pages = new ConsumeQueueStore(new SimulatedDisk(1), "queues").contentPages(-1);
    private final List<DelayedRun> runs = new ArrayList<>();
    private DelayedIndex index = new DelayedIndex(runs);

    /** The ids and places of all runs lie between each other. */
    private static DelayedMessage message(int run, int at) {
        long number = (long) at * RUNS + run;
        return new DelayedMessage(at, 64 + 8 * number, 7 + at % 2, number, 96, 0, 1, 4, false);
    }

    private void addRun() {
        int run = runs.size();
        List<DelayedMessage> messages = new ArrayList<>();
        for (int at = 0; at <= LAST; at++) messages.add(message(run, at));
        runs.add(DelayedRun.write(pages, run, messages));
        for (int at = 0; at <= LAST; at++) index.add(DelayedIndex.slot(run, at), messages.get(at));
    }

    private void remove(int run, int at) {
        index.remove(DelayedIndex.slot(run, at));
        runs.get(run).remove(at, runs.get(run).get(at));
    }

    /** Asks about few messages, so that it meets those that are gone: the ones with the least and the largest ids. */
    private void step(Random random, Set<Integer> gone, String as) {
        int run = random.nextInt(RUNS);
        int at = random.nextBoolean() ? random.nextInt(5) : LAST - random.nextInt(5);
        DelayedMessage message = message(run, at);
        int slot = DelayedIndex.slot(run, at);
        int dice = random.nextInt(40);
        if (dice >= 34 && gone.add(slot)) remove(run, at);
        int found;
        if (dice == 1) found = index.at(message.physicalOffset());
        else if (dice == 2) found = index.find(message.producerId(), message.sequence(), message.physicalOffset());
        else found = index.find(message.producerId(), message.sequence());
        assertThat(found).as(as).isEqualTo(gone.contains(slot) ? DelayedIndex.NONE : slot);
        if (found != DelayedIndex.NONE) assertThat(index.get(found)).as(as).isEqualTo(message);
    }

    @Test
    void lookupsAreRightWhileMessagesAreTakenOut() {
        for (long seed = 1; seed <= 6; seed++) {
            runs.clear();
            index = new DelayedIndex(runs);
            for (int run = 0; run < RUNS; run++) addRun();
            Random random = new Random(seed);
            Set<Integer> gone = new HashSet<>();
            for (int step = 0; step < 150; step++) step(random, gone, "seed " + seed + ", step " + step);
        }
    }

    @Test
    void messagesWithOneIdAreToldApartByPlace() {
        List<DelayedMessage> same = new ArrayList<>();
        for (int at = 0; at <= LAST; at++) same.add(new DelayedMessage(at, 64 + 8L * at, 7, 1, 96, 0, 1, 4, false));
        runs.add(DelayedRun.write(pages, 0, same));
        for (int at = 0; at <= LAST; at++) index.add(DelayedIndex.slot(0, at), same.get(at));
        for (int at : new int[] {0, 3, 4, 5, LAST}) {
            assertThat(index.find(7, 1, 64 + 8L * at)).isEqualTo(DelayedIndex.slot(0, at));
            remove(0, at);
            assertThat(index.find(7, 1, 64 + 8L * at)).isEqualTo(DelayedIndex.NONE);
        }
    }
}
