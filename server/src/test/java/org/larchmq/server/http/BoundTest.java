package org.larchmq.server.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class BoundTest {
    private final Bound bound = new Bound(16, "requests");

    private void enter(String who, int requests) throws InterruptedException {
        for (int i = 0; i < requests; i++) bound.enter(who, System.nanoTime());
    }

    @Test
    void itTakesEightCallersToFillAllPlaces() throws Exception {
        enter("eve", 9);
        assertThatThrownBy(() -> enter("eve", 1)).hasMessageContaining("reserved for other callers");
        for (int i = 0; i < 7; i++) enter("user " + i, 1);
        assertThatThrownBy(() -> enter("ann", 1)).hasMessageContaining("16 requests are in progress");
        bound.leave("eve");
        enter("ann", 1);
    }

    @Test
    void aWaitingRequestGetsThePlaceOfItsCallersEarlierOne() throws Exception {
        enter("eve", 9);
        enter("ann", 1);
        FutureTask<Void> second = new FutureTask<>(() -> {
            bound.enter("ann", System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
            return null;
        });
        Thread thread = new Thread(second);
        thread.setDaemon(true);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        bound.leave("ann");
        second.get();
    }
}
