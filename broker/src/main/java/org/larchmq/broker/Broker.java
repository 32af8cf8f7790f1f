package org.larchmq.broker;

import io.netty.channel.EventLoop;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.larchmq.broker.commit.Flusher;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Shard;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.broker.shard.Surroundings;
import org.larchmq.broker.upkeep.LogOpening;
import org.larchmq.cluster.member.CannotJoin;
import org.larchmq.cluster.member.ClusterSettings;
import org.larchmq.cluster.member.Directory;
import org.larchmq.cluster.member.Workplace;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.connection.ProtocolServer;
import org.larchmq.protocol.edge.Endpoint;
import org.larchmq.protocol.edge.Serving;
import org.larchmq.protocol.larch.LarchProtocol;
import org.larchmq.protocol.net.LoopTasks;
import org.larchmq.protocol.net.NettyEvents;
import org.larchmq.protocol.net.ShardEventLoop;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.Randomness;
import org.larchmq.store.io.StoreException;
import org.larchmq.wire.ClusterView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running broker: one shard on its data directory and the endpoint that clients connect to. Safe to use from any thread. */
public final class Broker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final String VERSION = versionOf(Broker.class);
    /** How often a stop that takes long says how far it has got. */
    private static final long PROGRESS_SECONDS = 5;

    private static final String OWN_THREAD =
            "a broker cannot be stopped on its own thread, which the stop waits for; stop it"
                    + " from another thread, for example with failure().whenCompleteAsync";

    private final BrokerSettings settings;
    private final Storage storage;
    private final ClusterSettings cluster; // null for a broker that stands alone
    private final long startedNanos = System.nanoTime();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final CompletableFuture<String> removed = new CompletableFuture<>();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final ClusterNode.Events host = new ClusterNode.Events() {
        @Override
        public void failed(RuntimeException cause) {
            LOG.error("LMQ101 The broker is stopping: {}", cause.getMessage());
            failure.completeExceptionally(cause);
        }

        @Override
        public void serves(ShardRuntime shard) {
            runtime = shard;
            if (shard != null && storage instanceof Storage.OnDisk)
                shard.scrub().start();
        }

        @Override
        public void removed(String why) {
            removed.complete(why);
        }

        @Override
        public void ended(Throwable cause) {
            Broker.this.ended(cause);
        }
    };
    private boolean stoppedInOrder; // guarded by this

    private String brokerId;
    private DataDirectory directory;
    private Future<Network> opening;
    private Network network;
    private EventLoop shardLoop;
    private ShardLoop loop;

    private ExecutorService flushThread;
    private ExecutorService checkpointThread;
    private ExecutorService spaceThread;
    private volatile ShardRuntime runtime; // null while another broker of the cluster serves clients
    private ClusterNode node; // null for a standalone broker
    private ClientPorts clients;
    private Endpoint endpoint;
    private List<ProtocolPort> protocolPorts = List.of();
    private UnaryOperator<Workplace> workplace = UnaryOperator.identity();

    private Broker(BrokerSettings settings, Storage storage, ClusterSettings cluster) {
        this.settings = settings;
        this.storage = storage;
        this.cluster = cluster;
    }

    /**
     * Recovers the data directory and listens; clients can connect when it returns.
     *
     * @throws BrokerStartException when it cannot; nothing is left running then
     */
    public static Broker start(BrokerSettings settings) throws BrokerStartException {
        return start(settings, port -> {});
    }

    /**
     * The same.
     *
     * @param starting is told the port when it and the data directory are this broker's, before recovery, which may take
     *                 minutes; clients that connect meanwhile wait
     * @throws BrokerStartException when it cannot; nothing is left running then
     */
    public static Broker start(BrokerSettings settings, StartListener starting) throws BrokerStartException {
        return start(new Broker(settings, new Storage.OnDisk(settings.dataDirectory()), null), starting);
    }

    /**
     * Starts a broker of a cluster. Returns when it belongs to the cluster, which takes as long as none of its seeds answers;
     * clients are served by the broker that leads, and sent there by the others.
     *
     * @param starting see {@link #start(BrokerSettings, StartListener)}
     * @throws BrokerStartException when it cannot; nothing is left running then
     */
    public static Broker startMember(BrokerSettings settings, ClusterSettings cluster, StartListener starting)
            throws BrokerStartException {
        return start(new Broker(settings, new Storage.OnDisk(settings.dataDirectory()), cluster), starting);
    }

    /**
     * The same broker without a disk, for tests of applications: what it keeps is gone when it is closed. The data
     * directory of the settings is not used.
     *
     * @param capacityBytes heap that its data may take; at the limit messages are refused, as on a full disk
     * @throws BrokerStartException when it cannot; nothing is left running then
     */
    public static Broker startInMemory(BrokerSettings settings, long capacityBytes) throws BrokerStartException {
        return start(new Broker(settings, new Storage.InMemory(capacityBytes), null), port -> {});
    }

    /**
     * Starts a broker that also listens for other protocols.
     *
     * @param cluster empty for a standalone broker
     * @throws BrokerStartException when it cannot; nothing is left running then
     */
    public static Broker start(
            BrokerSettings settings,
            Optional<ClusterSettings> cluster,
            List<ProtocolPort> protocolPorts,
            StartListener starting)
            throws BrokerStartException {
        return start(settings, cluster, protocolPorts, starting, UnaryOperator.identity());
    }

    /** @param workplace lets a test replace the clock and the timers of a cluster member */
    static Broker start(
            BrokerSettings settings,
            Optional<ClusterSettings> cluster,
            List<ProtocolPort> protocolPorts,
            StartListener starting,
            UnaryOperator<Workplace> workplace)
            throws BrokerStartException {
        Broker broker = new Broker(settings, new Storage.OnDisk(settings.dataDirectory()), cluster.orElse(null));
        broker.workplace = workplace;
        broker.protocolPorts = List.copyOf(protocolPorts);
        return start(broker, starting);
    }

    private static Broker start(Broker broker, StartListener starting) throws BrokerStartException {
        try {
            broker.open(starting);
            return broker;
        } catch (BrokerStartException e) {
            broker.release();
            throw e;
        } catch (StoreException | CannotJoin e) {
            boolean isInterrupted = Thread.currentThread().isInterrupted(); // java.nio has closed a file then
            broker.release();
            throw new BrokerStartException(isInterrupted ? "startup was interrupted" : e.getMessage(), e);
        } catch (InterruptedException e) {
            broker.release();
            Thread.currentThread().interrupt();
            throw new BrokerStartException("startup was interrupted", e);
        } catch (Exception e) {
            broker.release();
            boolean isKnown = e.getCause() instanceof CannotJoin || e.getCause() instanceof StoreException;
            if (isKnown) throw new BrokerStartException(e.getCause().getMessage(), e);
            throw new BrokerStartException("the broker could not start: " + e, e);
        } catch (Error e) {
            broker.release(); // its threads would keep the process alive
            throw e;
        }
    }

    /** Checks, as a start does, that settings protect the broker from other machines. @throws BrokerStartException if not */
    public static void checkProtection(BrokerSettings settings) throws BrokerStartException {
        ClientPorts.check(settings);
    }

    private void open(StartListener starting) throws Exception {
        ClientPorts.check(settings); // before anything is made
        flushThread = thread("larchmq-flush");
        checkpointThread = thread("larchmq-checkpoint");
        spaceThread = thread("larchmq-space");
        opening = flushThread.submit(() -> Network.open(settings, protocolPorts)); // there is nothing to flush yet
        brokerId = UUID.randomUUID().toString(); // the first of a JVM takes long, so the network starts beside it
        boolean isOnDisk = storage instanceof Storage.OnDisk;
        if (isOnDisk) awaitNetwork(); // a port in use is found before anything is made or recovered in a directory
        Disk disk = storage.openDisk();
        directory = new DataDirectory(disk);
        if (isOnDisk) starting.starting(clients.port());
        if (cluster == null) standAlone(disk, starting);
        else join(disk);
        watchLimits();
        LOG.info("LarchMQ {} is listening on {}", VERSION, clients);
    }

    /** Waits until the port is taken. */
    private void awaitNetwork() throws BrokerStartException, InterruptedException, ExecutionException {
        if (network != null) return;
        try {
            network = opening.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof BrokerStartException cause) throw cause;
            throw e;
        }
        clients = network.clients();
        shardLoop = network.shardLoop();
        loop = new ShardEventLoop(shardLoop, this::ended);
    }

    private void standAlone(Disk disk, StartListener starting) throws Exception {
        if (storage instanceof Storage.OnDisk && Directory.isMember(disk)) {
            throw new BrokerStartException(
                    "the data directory " + settings.dataDirectory()
                            + " belongs to a cluster member and cannot run standalone. Remedy: start it with --cluster and"
                            + " the name of that cluster, or with the --config file that it had before",
                    null);
        }
        directory.upgradeFormat();
        Clock clock = Clock.system();
        ShardRuntime.Leading store = ShardRuntime.recover(settings, disk, clock, spaceThread, new LogOpening() {
            @Override
            public void recovering(long readBytes, long allBytes) {
                starting.recovering(readBytes, allBytes);
            }
        });
        awaitNetwork();
        Surroundings around =
                new Surroundings(disk, clock, loop, Flusher.beside(flushThread, loop), spaceThread, checkpointThread);
        runtime = new ShardRuntime(settings, around, host, store);
        loop.execute(runtime.shard()::invalidateClusterRules);
        UUID storeId = new UUID(directory.storeId().high(), directory.storeId().low());
        endpoint = newEndpoint();
        endpoint.serve(new Serving.Here(runtime.shard().door(), storeId, ClusterView.ALONE));
        if (!protocolPorts.isEmpty()) new ProtocolServer(endpoint, null, clients.protocolListeners()).start();
        if (storage instanceof Storage.OnDisk) runtime.startPeriodicScrub();
    }

    private Endpoint newEndpoint() {
        Endpoint.About about = new Endpoint.About(brokerId, VERSION);
        Endpoint shared = new Endpoint(settings, shardLoop, about, network.memoryBytes(), this::endShard);
        LarchProtocol larch = new LarchProtocol(shared);
        clients.listeners().forEach(larch::accept);
        return shared;
    }

    private void join(Disk disk) throws Exception {
        endpoint = newEndpoint();
        Workplace place = new Workplace(
                disk, Clock.system(), Randomness.secure(), loop, flushThread, checkpointThread, spaceThread);
        node = new ClusterNode(settings, cluster, workplace.apply(place), shardLoop, endpoint, host);
        node.join(clients, directory, VERSION);
    }

    private void watchLimits() {
        LimitWarnings warnings = new LimitWarnings(text -> LOG.warn("LMQ201 {}", text));
        new LoopTasks(shardLoop, this::ended)
                .executeEvery(
                        () -> {
                            if (runtime == null || runtime.shard().isDown()) return;
                            Shard shard = runtime.shard();
                            long used = shard.state().budget().usedBytes();
                            warnings.look(shard.log(), used, settings.limits().memoryBudgetBytes());
                        },
                        1000);
    }

    private static ExecutorService thread(String name) {
        return Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** A full log has changed nothing; whatever else a task of the shard throws, the shard cannot go on after it. */
    private void ended(Throwable cause) {
        LOG.error("LMQ301 A task of the shard failed", cause);
        if (cause instanceof StoreException known && known.error().isPassing()) return;
        RuntimeException failure = new IllegalStateException("the shard cannot continue: " + cause, cause);
        try {
            endShard(failure);
        } finally {
            this.failure.completeExceptionally(
                    failure); // also when what the Error was about keeps the shard from ending in order
        }
    }

    private void endShard(RuntimeException cause) {
        ShardRuntime running = runtime;
        // a request may report damage after its leader has begun to rebuild
        boolean isRebuilt = node != null
                && cause instanceof StoreException known
                && known.error().isRebuildable();
        if (running != null) running.shard().fail(cause);
        else if (!isRebuilt) host.failed(cause);
    }

    /** Memory outside of the heap that this process may take, in bytes: {@code -XX:MaxDirectMemorySize}. */
    public static long directMemoryBytes() {
        NettyEvents.turnOff(); // here a start uses Netty for the first time
        return PlatformDependent.maxDirectMemory();
    }

    /** The port that clients on this machine connect to, without TLS. */
    public int port() {
        return endpoint.port();
    }

    /** The port that clients with TLS connect to; -1 when there is none. */
    public int tlsPort() {
        return clients.tlsPort();
    }

    /** The bound port for a setting such as {@code amqp.port}; -1 if it is not open. */
    public int protocolPort(String setting) {
        for (var bound : clients.protocolListeners().entrySet()) {
            if (bound.getKey().setting().equals(setting))
                return bound.getValue().port();
        }
        return -1;
    }

    /** Where the tasks of the shard run. */
    ShardLoop loop() {
        return loop;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /** Null unless this broker is a leader. */
    ShardRuntime runtime() {
        return runtime;
    }

    BrokerDoor door() {
        return runtime.shard().door();
    }

    /**
     * Completes exceptionally when the broker had to stop by itself: the process should say so and exit. What depends on it
     * runs on the broker's thread, where {@link #stop} is refused: use whenCompleteAsync for that.
     */
    public CompletableFuture<Void> failure() {
        return failure;
    }

    /**
     * Completes when an operator has removed this broker from its cluster, so that it is to be stopped: with a sentence that
     * says so. As for {@link #failure}, use thenAcceptAsync to stop it.
     */
    public CompletableFuture<String> removed() {
        return removed;
    }

    /** Makes a standalone broker that nothing monitors warn of consumers and producers that miss each other. */
    public void warnOfMismatchesEvery(Duration period) {
        runtime.shard().administrator().submit(administrator -> {
            administrator.takeCensusEvery(period.toMillis());
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Counts what the broker has now. Not for the broker's own threads. */
    public BrokerStatus status() {
        ShardRuntime serving = runtime;
        if (serving == null)
            throw new IllegalStateException("this broker is not the leader; send the request to the leader");
        BrokerStatus.Name name = new BrokerStatus.Name(VERSION, brokerId);
        long uptimeMillis = (System.nanoTime() - startedNanos) / 1_000_000;
        try {
            return serving.shard()
                    .administrator()
                    .submit(administrator -> administrator
                            .figures()
                            .thenApply(figures -> BrokerStatus.of(
                                    name, uptimeMillis, settings, endpoint, serving, figures.backlog())))
                    .get(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            throw new IllegalStateException(
                    closing.get() ? "the broker has stopped" : "the broker is not responding", e);
        }
    }

    /** Where the administration of a server comes in. */
    public Inspection inspection() {
        return new Inspection(
                endpoint,
                loop,
                () -> runtime,
                node == null ? null : node.member(),
                settings.authenticator().access().audit());
    }

    /** Where other brokers of the cluster reach this one, as host:port. */
    public String clusterAddress() {
        return node.member().address();
    }

    /** Like {@link #stop()}, but no interrupt cuts it short, and only the log says whether everything was kept. */
    @Override
    public void close() {
        if (network.isOwnThread()) throw new IllegalStateException(OWN_THREAD);
        Uninterrupted.run("larchmq-stop", this::stopInOrder);
    }

    /**
     * Orderly stop: connections are closed, what must outlive the stop is stored, the data directory is released. Takes
     * as long as that takes, and logs how far it has got. A second call waits for the first.
     *
     * @return whether everything that an orderly stop promises was kept; if not, the log says what was lost and why
     * @throws IllegalStateException on a thread of this broker, which the stop would wait for
     */
    public boolean stop() {
        if (network.isOwnThread()) throw new IllegalStateException(OWN_THREAD);
        return stopInOrder();
    }

    private synchronized boolean stopInOrder() {
        if (!closing.compareAndSet(false, true)) return stoppedInOrder;
        boolean orderly = false;
        try {
            orderly = node == null ? stopAlone() : leaveCluster();
        } catch (InterruptedException e) {
            orderly = false;
            LOG.error("LMQ303 Graceful shutdown was interrupted; the next start runs crash recovery");
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException e) {
            orderly = false;
            LOG.error("LMQ304 Graceful shutdown failed; the next start runs crash recovery", e);
        }
        stoppedInOrder = release() && orderly;
        LOG.info("LarchMQ has stopped{}", stoppedInOrder ? "" : " but could not persist everything; see above");
        return stoppedInOrder;
    }

    private boolean stopAlone() throws InterruptedException, ExecutionException {
        endpoint.close();
        boolean mayGoOn = await(shardLoop.submit(runtime.shard()::quiesce), "for the current event loop task");
        shutDown(flushThread, "for the last flush");
        shutDown(checkpointThread, "for the checkpoint that is being written");
        return mayGoOn && await(shardLoop.submit(runtime::stop), "while non-persistent messages are stored");
    }

    /** Clients are sent to the next leader before their connections are closed. */
    private boolean leaveCluster() throws InterruptedException, ExecutionException {
        boolean kept = await(node.leave(), "for the leadership transfer");
        endpoint.close();
        node.member().close().get();
        shutDown(flushThread, "for the last flush");
        shutDown(checkpointThread, "for the checkpoint that is being written");
        return kept;
    }

    private <T> T await(Future<T> step, String what) throws InterruptedException, ExecutionException {
        while (true) {
            try {
                return step.get(PROGRESS_SECONDS, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                ShardRuntime stopping = runtime;
                String progress =
                        stopping == null ? "" : ": " + stopping.shard().stopProgress();
                LOG.info("Shutdown is still waiting {}{}", what, progress);
            }
        }
    }

    private static void shutDown(ExecutorService executor, String what) throws InterruptedException {
        executor.shutdown();
        while (!executor.awaitTermination(PROGRESS_SECONDS, TimeUnit.SECONDS)) LOG.info("Shutdown is waiting {}", what);
    }

    /** Returns whether nothing went wrong. */
    private boolean release() {
        if (runtime != null) runtime.scrub().stop();
        try {
            if (node != null) node.member().stopListening();
            if (opening != null) Network.close(opening);
            if (node != null) node.member().closeFiles();
            else if (runtime != null) closeStore();
            return true;
        } catch (RuntimeException e) {
            LOG.error("LMQ305 Closing the data directory failed; the next start runs crash recovery", e);
            return false;
        } finally {
            // never interrupted: an interrupt closes the file that a thread is writing to
            for (ExecutorService executor : new ExecutorService[] {flushThread, checkpointThread, spaceThread}) {
                if (executor != null) executor.shutdown();
            }
            if (directory != null) directory.close();
        }
    }

    private void closeStore() {
        runtime.close();
        if (runtime.shard().isStopped()) directory.markStopped();
    }

    private static String versionOf(Class<?> type) {
        String version = type.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }
}
