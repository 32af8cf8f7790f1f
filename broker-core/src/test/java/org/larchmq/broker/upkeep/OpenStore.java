package org.larchmq.broker.upkeep;

import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.SimulatedClock;

/** Opens a shard's store as a start does it, without the shard. */
final class OpenStore {
    private OpenStore() {}

    static RecoveredStore on(Disk disk, SimulatedClock clock) {
        return on(disk, clock, SimulatedBroker.SETTINGS);
    }

    static RecoveredStore on(Disk disk, SimulatedClock clock, BrokerSettings settings) {
        return new StoreRecovery(settings, disk, clock, Runnable::run, LogOpening.USUAL)
                .open(new Catalog(disk, "catalog"))
                .lead();
    }
}
