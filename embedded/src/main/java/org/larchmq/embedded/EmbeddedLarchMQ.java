package org.larchmq.embedded;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.larchmq.broker.Broker;
import org.larchmq.broker.BrokerStartException;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.message.NameSyntax;

/**
 * A broker in this process: the same code as the server, reached over TCP as the server is. In memory, so that nothing
 * is left behind, or in a directory, so that messages outlive it.
 *
 * <pre>{@code
 * try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.inMemory();
 *         JMSContext context = broker.connectionFactory().createContext()) {
 *     context.createProducer().send(context.createQueue("orders"), "hello");
 * }
 * }</pre>
 *
 * Safe to use from any thread.
 */
public final class EmbeddedLarchMQ implements AutoCloseable {
    private final String host;
    private final int port;
    private final String options;
    private volatile Broker broker; // null when it is closed, since a static field may keep this object for ever

    private EmbeddedLarchMQ(Broker broker, BrokerSettings settings) {
        this.broker = broker;
        this.host = hostInUri(settings.plainHost());
        this.port = broker.port();
        this.options = settings.destinations().names() == NameSyntax.ACTIVEMQ ? "?names=activemq" : "";
    }

    /** A broker that listens on all addresses is reached over the loopback address. */
    private static String hostInUri(String listenedOn) {
        InetAddress address = new InetSocketAddress(listenedOn, 0).getAddress();
        if (listenedOn.isEmpty() || address != null && address.isAnyLocalAddress()) return "127.0.0.1";
        return listenedOn.contains(":") && !listenedOn.startsWith("[") ? "[" + listenedOn + "]" : listenedOn;
    }

    /** Started on a free port, with nothing in it. @throws IllegalStateException when it could not start */
    public static EmbeddedLarchMQ inMemory() {
        return builder().start();
    }

    /**
     * Started on a free port, with what an earlier broker left in the directory.
     *
     * @throws IllegalStateException when it could not start
     */
    public static EmbeddedLarchMQ inDirectory(Path directory) {
        return builder().directory(directory).start();
    }

    /** In memory and on a free port, unless told otherwise. */
    public static Builder builder() {
        return new Builder();
    }

    /** For new connections to this broker. */
    public LarchConnectionFactory connectionFactory() {
        return new LarchConnectionFactory(uri());
    }

    /** What a connection factory needs: {@code tcp://127.0.0.1:PORT}, unless the settings name another host or name syntax. */
    public String uri() {
        return "tcp://" + host + ":" + port() + options;
    }

    public int port() {
        return port;
    }

    /** Stops cleanly, also on a thread that is interrupted; that thread stays interrupted. A second call does nothing. */
    @Override
    public void close() {
        Broker running = broker;
        if (running == null) return;
        running.close();
        broker = null;
    }

    /** What a broker is to be like. Not thread-safe; may be started from more than once. */
    public static final class Builder {
        private static final long LARGEST_DEFAULT_CAPACITY_BYTES = 512L << 20;

        private final Map<String, String> users = new HashMap<>();
        private UnaryOperator<BrokerSettings> settings = UnaryOperator.identity();
        private Path directory;
        private int port;
        private long capacityBytes =
                Math.min(LARGEST_DEFAULT_CAPACITY_BYTES, Runtime.getRuntime().maxMemory() / 2);

        private Builder() {}

        /** Keeps its data in a directory, which is created when missing; in memory otherwise. */
        public Builder directory(Path dataDirectory) {
            this.directory = Objects.requireNonNull(dataDirectory, "dataDirectory");
            return this;
        }

        /** From 0 to 65535; 0, the default, is any free port. */
        public Builder port(int number) {
            if (number < 0 || number > 65_535) {
                throw new IllegalArgumentException("port must be from 0 to 65535: " + number);
            }
            this.port = number;
            return this;
        }

        /**
         * Heap in bytes that persistent messages may take in memory, at least 16 MiB; beyond it a send is refused with
         * a ResourceAllocationException. The default is half of the heap, at most 512 MiB.
         */
        public Builder capacity(long bytes) {
            if (bytes < 16 << 20) throw new IllegalArgumentException("capacity must be at least 16 MiB: " + bytes);
            this.capacityBytes = bytes;
            return this;
        }

        /** Adds a user. Clients that give no user are let in all the same, other users and passwords are refused. */
        public Builder user(String name, String password) {
            if (name.isEmpty()) throw new IllegalArgumentException("name must not be empty");
            users.put(name, Objects.requireNonNull(password, "password"));
            return this;
        }

        /** Makes virtual-topic and {@code address::queue} names work, also for the clients of {@link EmbeddedLarchMQ#uri}. */
        public Builder activeMqNames() {
            return settings(current -> current.with(NameSyntax.ACTIVEMQ));
        }

        /** Changes any other setting; called with what the broker would start with. */
        public Builder settings(UnaryOperator<BrokerSettings> change) {
            UnaryOperator<BrokerSettings> before = settings;
            this.settings = current -> change.apply(before.apply(current));
            return this;
        }

        /** @throws IllegalStateException when it could not start, saying why */
        public EmbeddedLarchMQ start() {
            try {
                BrokerSettings chosen = settingsFor(directory == null ? Path.of("in-memory") : directory);
                Broker started = directory == null ? Broker.startInMemory(chosen, capacityBytes) : Broker.start(chosen);
                started.warnOfMismatchesEvery(Duration.ofSeconds(2));
                return new EmbeddedLarchMQ(started, chosen);
            } catch (BrokerStartException e) {
                throw new IllegalStateException("the embedded broker could not start: " + e.getMessage(), e);
            }
        }

        private BrokerSettings settingsFor(Path dataDirectory) {
            BrokerSettings defaults =
                    BrokerSettings.defaults(dataDirectory).with(DestinationSettings.REDELIVERY_DELAYS, "0");
            BrokerSettings own = defaults.with(defaults.network().withPort(port));
            if (!users.isEmpty()) own = own.with(authenticator(Map.copyOf(users)));
            if (directory == null) own = own.with(storeInMemory(own.store()));
            return settings.apply(own);
        }

        private static Authenticator authenticator(Map<String, String> users) {
            return (user, password) ->
                    CompletableFuture.completedFuture(user.isEmpty() || password.equals(users.get(user)));
        }

        /** Small parts, so that space which is settled is free again soon. */
        private BrokerSettings.Store storeInMemory(BrokerSettings.Store store) {
            long segmentSizeBytes = Math.min(64L << 20, Long.highestOneBit(capacityBytes / 4));
            return new BrokerSettings.Store(
                    store.flush(),
                    store.flushIntervalMillis(),
                    segmentSizeBytes,
                    4 << 20,
                    capacityBytes / 8,
                    store.checkpointIntervalMillis(),
                    Math.max(1 << 20, segmentSizeBytes / 4),
                    0);
        }
    }
}
