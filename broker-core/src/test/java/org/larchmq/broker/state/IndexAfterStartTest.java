package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.commit.CommitFixture;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.schedule.Scheduling;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.queue.ConsumeQueueStore;

/** An operator asks for a delayed message before the index of their ids is complete. */
class IndexAfterStartTest {
    private final CommitFixture shard = new CommitFixture();
    private final SimulatedDisk disk;
    private final ShardState state;
    private final Scheduling scheduling;

    IndexAfterStartTest() {
        TestState log = new TestState();
        int orders = log.queue("orders").id();
        for (int i = 1; i <= 2 * DelayedRun.MESSAGES + 1; i++) {
            MessageRef message = TestState.message(i, 4, MessageLayout.FLAG_PERSISTENT, 0, 1L << 50);
            log.apply(new MessageStored().set(orders, 0, MessageEntry.DELAYED, false, null, message));
        }
        var records = log.checkpoint();
        disk = log.copyOfDisk();
        int cachedPages = 4; // fewer than a run has
        state = new ShardState(new ConsumeQueueStore(disk, "queues", 1 << 14, cachedPages), new MemoryBudget(0), true);
        CheckpointCodec.restore(state, records);
        scheduling =
                new Scheduling(new Foundation(state, null, null, shard.cycle, shard.loop, shard.clock), null, null);
    }

    @Test
    void everyQuestionIsAnsweredOnceTheIndexIsComplete() {
        var answers = List.of(scheduling.whenIndexed(), scheduling.whenIndexed());
        assertThat(answers).as("the loop is not held up").noneMatch(CompletableFuture::isDone);
        shard.loop.runAll();
        for (var answer : answers) assertThat(answer).isCompleted();
        assertThat(state.schedule().index()).isFalse();
    }

    @Test
    void aPageThatCannotBeIndexedEndsTheShard() {
        disk.flipBit("queues/000000.pages", ((DelayedRun.PAGES + 5) * 4096L + 1_000) * Byte.SIZE);
        var answer = scheduling.whenIndexed();
        shard.loop.runAll();
        assertThat(answer).isCompletedExceptionally();
        assertThat(shard.failures).singleElement().isInstanceOf(StoreException.class);
    }
}
