package org.larchmq.store.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import org.junit.jupiter.api.Test;

class StoreErrorTest {
    /** Everything else ends the store: what it holds would be in doubt. */
    @Test
    void onlyWantOfRoomAndOfFilesPasses() {
        EnumSet<StoreError> passing = EnumSet.allOf(StoreError.class);
        passing.removeIf(error -> !error.isPassing());
        assertThat(passing).containsExactly(StoreError.DISK_FULL, StoreError.TOO_MANY_OPEN_FILES);
    }

    @Test
    void everyErrorHasACauseAndARemedyInWords() {
        for (StoreError error : StoreError.values()) {
            assertThat(error.cause()).as("%s", error).hasSizeGreaterThan(20).doesNotEndWith(".");
            assertThat(error.remedy()).as("%s", error).hasSizeGreaterThan(20).doesNotEndWith(".");
        }
    }

    @Test
    void aMessageHasWhatHappenedWhereAndWhatToDo() {
        StoreException one = new StoreException(StoreError.DAMAGED_ENTRY, "/data/x.log", 128, "seen", null);
        assertThat(one)
                .hasMessage(
                        "DAMAGED_ENTRY: an entry of the commit log is corrupt: seen [file=/data/x.log offset=128]. Remedy: "
                                + StoreError.DAMAGED_ENTRY.remedy());
        StoreException noPlace = new StoreException(StoreError.IO_ERROR, "/data", StoreException.NO_OFFSET, "", null);
        assertThat(noPlace.getMessage()).contains("error [file=/data]").doesNotContain("offset");
        assertThat(noPlace.offset()).isEqualTo(StoreException.NO_OFFSET);
    }
}
