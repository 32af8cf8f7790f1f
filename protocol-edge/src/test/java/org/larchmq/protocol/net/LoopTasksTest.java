package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoopTasksTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Throwable> failures = new ArrayList<>();
    private final LoopTasks tasks = new LoopTasks(channel.eventLoop(), failures::add);
    private int runs;

    private void fail() {
        runs++;
        throw new LinkageError("planted");
    }

    @Test
    void whateverATaskThrowsIsToldToItsOwner() {
        tasks.run(this::fail);
        tasks.execute(this::fail);
        tasks.executeLater(this::fail, 0);
        channel.runPendingTasks();
        assertThat(runs).isEqualTo(3);
        assertThat(failures).hasSize(3).allMatch(e -> e.getMessage().equals("planted"));
    }

    @Test
    void aPeriodicTaskGoesOnAfterItHasFailed() {
        channel.freezeTime();
        tasks.executeEvery(this::fail, 100);
        for (int period = 0; period < 5; period++) {
            channel.advanceTimeBy(100, java.util.concurrent.TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
        assertThat(runs).isEqualTo(5);
    }
}
