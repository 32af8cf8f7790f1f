package org.larchmq.jms.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedWritesTest {
    private final AtomicInteger flushes = new AtomicInteger();
    private final SharedWrites writes = new SharedWrites(flushes::incrementAndGet);

    @Test
    void aLoneThreadWritesEachRequestAtOnce() {
        for (int i = 1; i <= 3; i++) {
            writes.request();
            assertThat(flushes).hasValue(i);
            writes.woken();
            writes.resumed();
            assertThat(flushes).hasValue(i);
        }
    }

    @Test
    void theLastThreadToResumeWritesForTheOthers() {
        for (int i = 0; i < 3; i++) writes.woken();
        for (int i = 0; i < 2; i++) {
            writes.resumed();
            writes.request();
        }
        assertThat(flushes).hasValue(0);
        writes.resumed();
        assertThat(flushes).hasValue(1);
    }

    @Test
    void manyRequestsDoNotWaitForASlowThread() {
        writes.woken();
        for (int i = 0; i < 2 * SharedWrites.MAX_PENDING_REQUESTS; i++) writes.request();
        assertThat(flushes).hasValue(2);
    }

    @Test
    void aThreadThatResumesBeforeItIsCountedStrandsNoRequest() {
        writes.resumed();
        writes.request();
        assertThat(flushes).hasValue(1);
        writes.woken();
        writes.request();
        assertThat(flushes).hasValue(2);
    }
}
