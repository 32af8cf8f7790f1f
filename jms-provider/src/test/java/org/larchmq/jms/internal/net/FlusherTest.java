package org.larchmq.jms.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.jms.internal.time.Clock;

@Timeout(30)
class FlusherTest {
    private static final Transport.Limits LIMITS = new Transport.Limits(1000, 1000, 1000, 0);

    private final Flusher flusher = flusher();
    private final Flusher other = flusher();
    private final Semaphore done = new Semaphore(0);

    private static Flusher flusher() {
        return new Outbound(OutputStream.nullOutputStream(), e -> {}, LIMITS, "test", Clock.SYSTEM, () -> true)
                .flusher();
    }

    @AfterEach
    void stop() {
        flusher.stop();
        other.stop();
    }

    /** Has work that is due after so many looks, and stays due. */
    private static AtomicInteger watch(Flusher by, int looks, Runnable work) {
        AtomicInteger looksLeft = new AtomicInteger(looks);
        by.watch(new Flusher.Watch() {
            @Override
            public long nanosUntilDue(long nowNanos) {
                return looksLeft.decrementAndGet();
            }

            @Override
            public void doDue() {
                work.run();
            }
        });
        by.activate();
        return looksLeft;
    }

    @Test
    void workIsDoneWhenItIsDueAndNotBefore() throws InterruptedException {
        AtomicInteger looksLeft = watch(flusher, 100, done::release);
        done.acquire();
        assertThat(looksLeft.get()).isNotPositive();
    }

    @Test
    void workThatStaysDueIsTriedAgain() throws InterruptedException {
        watch(flusher, 0, done::release);
        assertThat(done.tryAcquire(3, 20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aCheckThatThrowsEndsOnlyItsOwnConnection() throws InterruptedException {
        other.watch(new Flusher.Watch() {
            @Override
            public long nanosUntilDue(long nowNanos) {
                throw new IllegalStateException("simulated");
            }

            @Override
            public void doDue() {
                throw new AssertionError("nothing is due");
            }
        });
        other.activate();
        other.thread().join();
        watch(flusher, 0, done::release);
        assertThat(done.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aConnectionWhoseWriteHangsHoldsUpNoOther() throws InterruptedException {
        CompletableFuture<Void> written = new CompletableFuture<>();
        watch(other, 0, written::join);
        watch(flusher, 100, done::release);
        try {
            assertThat(done.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            written.complete(null);
        }
    }
}
