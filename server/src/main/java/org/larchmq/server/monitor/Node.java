package org.larchmq.server.monitor;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.larchmq.broker.Broker;
import org.larchmq.broker.BrokerStatus;
import org.larchmq.broker.Inspection;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.sharding.ShardRegistry;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.protocol.mqtt.MqttProtocol;

/** The broker of this process, from before its recovery to its stop. Any thread. */
public final class Node {
    /** Less than an HTTP request may take. */
    public static final Duration PATIENCE = Duration.ofSeconds(20);

    /** What the broker is doing. */
    public enum Phase {
        RECOVERING,
        SERVING,
        FOLLOWING,
        STOPPING
    }

    private final BrokerSettings settings;
    private final Instant started = Instant.now().truncatedTo(java.time.temporal.ChronoUnit.SECONDS);
    private volatile Broker broker; // null until it has recovered
    private volatile Optional<MqttProtocol> mqtt = Optional.empty();
    private volatile int recoveredPercent;
    private volatile boolean stopping;
    private volatile Function<byte[], CompletableFuture<byte[]>> memberCalls;

    public Node(BrokerSettings settings) {
        this.settings = settings;
    }

    public void recovering(long readBytes, long allBytes) {
        recoveredPercent = (int) Math.min(99, 100 * readBytes / Math.max(1, allBytes));
    }

    public void started(Broker running) {
        recoveredPercent = 100;
        if (memberCalls != null) running.inspection().serveMembers(memberCalls);
        broker = running;
    }

    /** Names who answers the calls of other brokers; to be called before {@link #started(Broker)}. */
    public void onMemberCall(Function<byte[], CompletableFuture<byte[]>> answering) {
        memberCalls = answering;
    }

    public void serve(MqttProtocol protocol) {
        mqtt = Optional.of(protocol);
    }

    /** Empty if this broker has no MQTT port. */
    public Optional<MqttProtocol> mqtt() {
        return mqtt;
    }

    public void stopping() {
        stopping = true;
    }

    public BrokerSettings settings() {
        return settings;
    }

    public Instant started() {
        return started;
    }

    public static String version() {
        return Objects.requireNonNullElse(Node.class.getPackage().getImplementationVersion(), "development");
    }

    /** The bound port for native clients on other machines: the TLS port if TLS is on. Call it only after the start. */
    public int clientPort() {
        return settings.tls().isOn() ? broker.tlsPort() : broker.port();
    }

    public int recoveredPercent() {
        return recoveredPercent;
    }

    public boolean hasFailed() {
        return broker != null && broker.failure().isDone();
    }

    public Phase phase() {
        if (stopping || hasFailed()) return Phase.STOPPING;
        if (broker == null) return Phase.RECOVERING;
        return broker.inspection().administrator().isPresent() ? Phase.SERVING : Phase.FOLLOWING;
    }

    /** Empty during recovery. */
    public Optional<Inspection> inspection() {
        return Optional.ofNullable(broker).map(Broker::inspection);
    }

    /** @throws AdminException NOT_READY or NOT_LEADER when this broker serves no clients now */
    public Administrator administrator() {
        if (phase() == Phase.STOPPING)
            throw AdminError.NOT_READY.because("the broker is stopping", "try again when it has been started");
        return inspection()
                .orElseThrow(() -> AdminError.NOT_READY.because(
                        "the broker is still recovering its data",
                        "wait until it is ready; 'larchmq overview' shows its progress"))
                .administrator()
                .orElseThrow(Node::notLeader);
    }

    private static AdminException notLeader() {
        return AdminError.NOT_LEADER.because(
                "this operation needs the cluster leader, and no leader has responded to this broker",
                "see why with 'larchmq overview', and try again");
    }

    /**
     * Returns the epoch in which this broker leads its cluster; 0 when it stands alone.
     *
     * @throws AdminException NOT_READY or NOT_LEADER when this broker serves no clients now
     */
    public int leadingEpoch() {
        administrator(); // says why there is no epoch
        Optional<ClusterStatus> status = await(broker.inspection().cluster());
        if (status.isEmpty()) return 0;
        if (!status.get().fromLeader()) throw notLeader();
        return status.get().epoch();
    }

    /** Runs a request on the shard's loop, and waits for its result. */
    public <T> T ask(Function<Administrator, CompletableFuture<T>> request) {
        return await(administrator().submit(request));
    }

    /** As {@link #ask}, for a result that is there at once. */
    public <T> T read(Function<Administrator, T> request) {
        return ask(request.andThen(CompletableFuture::completedFuture));
    }

    /** As {@link #ask}, for the registry of shards. */
    public <T> T askRegistry(Function<ShardRegistry, CompletableFuture<T>> request) {
        return ask(shard -> request.apply(
                broker.inspection().sharding().orElseThrow(Node::notLeader).registry()));
    }

    public BrokerStatus status() {
        administrator(); // says why there is no status
        return broker.status();
    }

    /** @throws AdminException when the result fails or takes too long */
    public static <T> T await(Future<T> result) {
        return await(result, PATIENCE);
    }

    /** @throws AdminException when the result fails or takes longer than the patience */
    public static <T> T await(Future<T> result, Duration patience) {
        try {
            return result.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException ? noAnswer() : AdminException.of(e.getCause());
        } catch (TimeoutException e) {
            throw noAnswer();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw noAnswer();
        }
    }

    private static AdminException noAnswer() {
        return AdminError.NO_ANSWER.because(
                "the broker did not answer in time, and a change may still take effect",
                "run 'larchmq check', and check the state before you repeat a change");
    }
}
