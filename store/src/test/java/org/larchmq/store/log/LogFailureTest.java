package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

class LogFailureTest {
    private final LogFailure failure = new LogFailure("commitlog");

    @Test
    void aLogEndedByAFullDiskInvitesNoRetry() {
        StoreException full = new StoreException(StoreError.DISK_FULL, "segment", 4096, "", null);
        failure.set("while writing", full);
        assertThatThrownBy(failure::check).isInstanceOfSatisfying(StoreException.class, e -> {
            assertThat(e.error().isPassing()).isFalse();
            assertThat(e).hasCause(full).hasMessageContainingAll("segment", "4096");
        });
    }

    @Test
    void laterFailuresDoNotHideTheFirst() {
        failure.set("while applying", new IllegalStateException("the cause"));
        failure.set("while closing", new IllegalStateException("a consequence"));
        assertThatThrownBy(failure::check).hasRootCauseMessage("the cause");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1_001, Integer.MAX_VALUE, Integer.MIN_VALUE})
    void anImpossibleSizeIsRefusedWithoutEndingTheLog(int payloadBytes) {
        int largest = 1_000 + EntryFormat.HEADER_BYTES;
        failure.checkSize(1_000, largest);
        assertThatThrownBy(() -> failure.checkSize(payloadBytes, largest)).hasMessageContaining("ENTRY_TOO_LARGE");
        assertThat(failure.isSet()).isFalse();
    }
}
