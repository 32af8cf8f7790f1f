package org.larchmq.broker;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.guard.RuleRecords;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.LogOpening;
import org.larchmq.broker.upkeep.StoreRecovery;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;

/** Reads the users and roles that a cluster has stored in its log. */
@NullMarked
public final class StoredRules {
    private StoredRules() {}

    /** Recovers a store that no broker uses, and closes it again. Returns empty if its log has no rules. */
    public static Optional<AccessRules> read(BrokerSettings settings, Disk disk) {
        try (Catalog catalog = new Catalog(disk, DataDirectory.CATALOG)) {
            FollowerStore store =
                    new StoreRecovery(settings, disk, Clock.system(), Runnable::run, LogOpening.USUAL).open(catalog);
            try {
                return RuleRecords.read(store.state().settings().access());
            } finally {
                store.close();
            }
        }
    }
}
