package org.larchmq.broker;

import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.larchmq.broker.settings.BrokerSettings;

/** Settings for brokers that tests start often. */
public final class TestSettings {
    private static final long MEMORY_BYTES = 512 << 20;
    private static final BrokerSettings.Store SMALL_STORE =
            new BrokerSettings.Store(BrokerSettings.Flush.SYNC, 20, 8 << 20, 1 << 20, 1 << 20, 5_000, 8 << 20, 0);

    private TestSettings() {}

    /** Starts a broker without files, for tests that never restart it. */
    public static Broker startInMemory(UnaryOperator<BrokerSettings> change) throws BrokerStartException {
        return Broker.startInMemory(change.apply(small(Path.of("unused"))), MEMORY_BYTES);
    }

    public static Broker startInMemory() throws BrokerStartException {
        return startInMemory(UnaryOperator.identity());
    }

    /** The defaults with a free port and small segments: a default store preallocates 16 MiB at its first start. */
    public static BrokerSettings small(Path data) {
        BrokerSettings defaults = BrokerSettings.defaults(data);
        return defaults.with(defaults.network().withPort(0)).with(SMALL_STORE);
    }
}
