package org.larchmq.jms.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PollerTest {
    private final Poller poller = new Poller("test-poller", 1_000);
    private final List<Poller.Registration> all = new CopyOnWriteArrayList<>();
    private final AtomicInteger runs = new AtomicInteger();

    @AfterEach
    void close() {
        all.forEach(Poller.Registration::close);
    }

    private Poller.Registration register(Poller.Check check) {
        Poller.Registration made = poller.registration(check);
        made.open();
        all.add(made);
        return made;
    }

    private void awaitRounds(int rounds) {
        Semaphore done = new Semaphore(0);
        Poller.Registration counting = register(wasActivated -> {
            done.release();
            return 0;
        });
        counting.activate();
        done.acquireUninterruptibly(rounds);
        counting.close();
    }

    @Test
    void aCheckBecomesIdleAfterOneRoundWithoutActivation() {
        BlockingQueue<Boolean> told = new LinkedBlockingQueue<>();
        register(wasActivated -> {
                    told.add(wasActivated);
                    return Poller.NOTHING;
                })
                .activate();
        awaitRounds(10);
        assertThat(told).containsExactly(true, false);
    }

    @Test
    void aCheckIsRepeatedWhileSomethingIsPending() {
        register(wasActivated -> runs.incrementAndGet() < 50 ? 1 : Poller.NOTHING)
                .activate();
        awaitRounds(100);
        assertThat(runs).hasValue(50);
    }

    @Test
    void anActivationDuringTheLastRunIsNotLost() {
        register(wasActivated -> {
                    if (runs.incrementAndGet() == 2) all.get(0).activate();
                    return Poller.NOTHING;
                })
                .activate();
        awaitRounds(10);
        assertThat(runs).hasValue(4);
    }

    @Test
    void everyActivationOfSeveralThreadsIsFollowedByARun() {
        IntStream.range(0, 4).parallel().forEach(thread -> {
            AtomicBoolean pending = new AtomicBoolean();
            Semaphore seen = new Semaphore(0);
            Poller.Registration own = register(wasActivated -> {
                if (!wasActivated && pending.getAndSet(false)) seen.release();
                return Poller.NOTHING;
            });
            for (int i = 0; i < 500; i++) {
                pending.set(true);
                own.activate();
                seen.acquireUninterruptibly();
                runs.incrementAndGet();
            }
        });
        assertThat(runs).hasValue(2_000);
    }

    @Test
    void aCheckWithoutMemoryIsRepeatedAndOthersGoOn() {
        register(wasActivated -> {
                    if (runs.incrementAndGet() < 5) throw new OutOfMemoryError("simulated");
                    return Poller.NOTHING;
                })
                .activate();
        awaitRounds(10);
        assertThat(runs).hasValue(5);
    }

    @Test
    void aClosedCheckIsDroppedAlthoughSomethingIsPending() {
        register(wasActivated -> {
                    all.get(0).close();
                    return runs.incrementAndGet();
                })
                .activate();
        awaitRounds(10);
        assertThat(runs).hasValue(1);
    }

    @Test
    void aRegistrationThatIsClosedFirstStartsNoThread() {
        Poller.Registration late = poller.registration(wasActivated -> Poller.NOTHING);
        late.close();
        late.open();
        assertThat(poller.thread()).isNull();
    }

    @Test
    @Tag("slow")
    void theThreadEndsWithTheLastRegistrationAndStartsAgain() throws InterruptedException {
        Poller.Registration only = register(wasActivated -> Poller.NOTHING);
        Thread first = poller.thread();
        only.close();
        first.join();
        assertThat(poller.thread()).isNull();
        awaitRounds(2);
    }
}
