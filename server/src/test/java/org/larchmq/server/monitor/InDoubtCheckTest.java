package org.larchmq.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.LogOpening;
import org.larchmq.broker.upkeep.RecoveredStore;
import org.larchmq.broker.upkeep.StoreRecovery;
import org.larchmq.message.CrossShardId;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.NioDisk;

class InDoubtCheckTest {
    @Test
    void aPartThatTheLastOtherShardHasLeftIsReportedUntilItIsCompleted(@TempDir Path data) throws Exception {
        var part = new CrossShardId(new UUID(1, 2), "removed").branch(CrossShardId.Part.RECEIVES);
        new AdministeredBroker(data).start().close();
        append(data, new BranchEntry.BranchPrepared(0, part, "", 1, new AckList()));

        try (var main = AdministeredBroker.leader(data)) {
            Ran check = main.larchmq("check");
            assertThat(check.out()).contains("In doubt: 1", "by hand");
            assertThat(check.exitCode()).isNotZero();

            assertThat(main.larchmq("transactions", "rollback", part.toString(), "--yes")
                            .exitCode())
                    .isZero();
            assertThat(main.larchmq("check").out()).doesNotContain("In doubt");
        }
    }

    private static void append(Path data, BranchEntry entry) {
        NioDisk disk = new NioDisk(data);
        try (Catalog catalog = new Catalog(disk, DataDirectory.CATALOG)) {
            FollowerStore store = new StoreRecovery(
                            BrokerSettings.defaults(data), disk, Clock.system(), Runnable::run, LogOpening.USUAL)
                    .open(catalog);
            try {
                RecoveredStore leading = store.lead();
                leading.journal().append(entry);
                leading.log().write();
                leading.log().force();
            } finally {
                store.close();
            }
        }
    }
}
