package org.larchmq.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SharesTest {
    private final Shares patient = new Shares(Duration.ofMinutes(1));

    /** Fills a share of one, and returns when a second request waits. */
    private Future<Boolean> oneBeyondTheShare() throws InterruptedException {
        assertThat(patient.enter("ann", 1)).isTrue();
        FutureTask<Boolean> second = new FutureTask<>(() -> patient.enter("ann", 1));
        Thread thread = new Thread(second);
        thread.setDaemon(true);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return second;
    }

    @Test
    void aRequestGetsThePlaceThatIsGivenBackLate() throws Exception {
        Future<Boolean> second = oneBeyondTheShare();
        patient.leave("ann");
        assertThat(second.get()).isTrue();
    }

    @Test
    void noMoreRequestsWaitThanTheShareHas() throws Exception {
        oneBeyondTheShare();
        assertThat(patient.enter("ann", 1)).isFalse();
        assertThat(patient.enter("bob", 1)).isTrue();
        patient.leave("ann");
    }

    @Test
    void aRefusedRequestTakesNothing() throws Exception {
        Shares shares = new Shares(Duration.ZERO);
        assertThat(shares.enter("ann", 1)).isTrue();
        assertThat(shares.enter("ann", 1)).isFalse();
        shares.leave("ann");
        assertThat(shares.enter("ann", 1)).isTrue();
    }
}
