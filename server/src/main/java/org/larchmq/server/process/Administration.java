package org.larchmq.server.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.management.JMException;
import org.larchmq.broker.BrokerStartException;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.mqtt.MqttProtocol;
import org.larchmq.server.config.AdminSettings;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.http.AdminPorts;
import org.larchmq.server.http.HttpServer;
import org.larchmq.server.jmx.BrokerBean;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.History;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.operation.Gateway;
import org.larchmq.server.operation.LeaderCalls;
import org.larchmq.server.operation.Operations;
import org.larchmq.server.operation.Outcome;
import org.larchmq.server.operation.Services;
import org.larchmq.tls.Tls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs HTTP, JMX and the sampling for charts beside a broker. The port is bound before recovery. Everything else is loaded on
 * a thread of its own when the first caller connects, or some seconds later, so that it takes no time from the broker's start.
 */
public final class Administration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Administration.class);
    private static final long LATEST_START_MILLIS = 5_000;
    private static final int MEMBER_CALLS_AT_ONCE = 64;

    private final Node node;
    private final Configuration configuration;
    private final AdminSettings settings;
    private final Supplier<Configuration> reread;
    private final String secret;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** What was opened, the last first. Guarded by this. */
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private final CompletableFuture<Services> loaded = new CompletableFuture<>();
    private final Semaphore memberCalls = new Semaphore(MEMBER_CALLS_AT_ONCE);
    private AdminPorts ports; // null when admin.port is off

    /**
     * @param reread reads the configuration again from where it came
     * @param secret proves that somebody can read the data directory
     */
    public Administration(
            BrokerSettings broker, Configuration configuration, Supplier<Configuration> reread, String secret) {
        this.node = new Node(broker);
        this.configuration = configuration;
        this.settings = configuration.admin();
        this.reread = reread;
        this.secret = secret;
    }

    /** Is to be told how the broker's start and stop go. */
    public Node node() {
        return node;
    }

    /** Lets the protocols that have administrative requests use the operations. Call it before their ports open. */
    public void serve(List<ProtocolPort> protocolPorts) {
        for (ProtocolPort port : protocolPorts) {
            RocketMqAdministration.attach(port, this::services);
            if (port.protocol().carried() instanceof MqttProtocol mqtt) node.serve(mqtt);
        }
    }

    Path usersFile(Path dataDirectory) {
        return configuration.usersFile(dataDirectory);
    }

    String secret() {
        return secret;
    }

    /** Where commands on this machine connect; empty when admin.port is off. */
    public String localUrl() {
        return ports == null ? "" : ports.localUrl();
    }

    String consoleUrl() {
        return ports == null ? "" : ports.consoleUrl();
    }

    /** Where everybody else connects; empty when admin.port is off. */
    public String url() {
        return ports == null ? "" : ports.url();
    }

    /**
     * Takes the port. To be called when the data directory is this broker's.
     *
     * @throws BrokerStartException when the port cannot be taken
     */
    public synchronized void open(int clientPort) throws BrokerStartException {
        if (settings.port() != AdminSettings.OFF) {
            try {
                ports = AdminPorts.bind(settings);
            } catch (IOException e) {
                throw new BrokerStartException(e.getMessage(), e);
            }
            opened.push(ports);
            LOG.info("Console, HTTP API and metrics are at {}; 'larchmq console' logs you in", ports.url());
            if (!ports.tls() && ports.local() != ports.main()) {
                LOG.warn(
                        "LMQ413 Administrators' passwords travel unencrypted to {}. Remedy: set tls.certificate and tls.key",
                        ports.url());
            }
        }
        ExecutorService threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "larchmq-admin");
            thread.setDaemon(true);
            return thread;
        });
        opened.push(threads::shutdown);
        node.onMemberCall(call -> answerMember(call, threads));
        threads.execute(() -> run(clientPort));
    }

    /** An answer without bytes says that the call was not taken. */
    private CompletableFuture<byte[]> answerMember(byte[] call, Executor threads) {
        if (closed.getCount() == 0 || !memberCalls.tryAcquire()) return CompletableFuture.completedFuture(new byte[0]);
        return loaded.thenApplyAsync(services -> LeaderCalls.answer(services, call), threads)
                .whenComplete((answer, failure) -> memberCalls.release());
    }

    private void run(int clientPort) {
        try {
            if (ports == null) closed.await(LATEST_START_MILLIS, TimeUnit.MILLISECONDS);
            else ports.awaitCaller(LATEST_START_MILLIS);
            if (closed.getCount() == 0) return;
            Services services = services();
            HttpServer http = ports == null ? null : new HttpServer(ports, services, HttpServer.REQUEST_TIME);
            if (http != null) keep(http::stop);
            registerBean(services, clientPort);
            do {
                Optional<Tls> tls = services.monitor().readCertificate();
                if (http != null && tls.isPresent()) http.use(tls.get());
                services.logins().forgetEnded(); // users also change in the file, and on other brokers
                sample(services);
            } while (!closed.await(History.SAMPLE_SECONDS, TimeUnit.SECONDS));
        } catch (Exception | LinkageError e) {
            if (closed.getCount() > 0) reportEnd(e);
            close();
        }
    }

    private void registerBean(Services services, int clientPort) {
        try {
            keep(BrokerBean.register(services, clientPort));
        } catch (JMException e) {
            LOG.warn("LMQ423 The broker has no MBean: {}. Remedy: remove the cause, and restart", e.toString());
        }
    }

    /** Does what {@code larchmq reload} does, and logs the result. A failure leaves the broker running. */
    void reloadOnSignal() {
        try {
            Caller caller = new Caller(Caller.OWNER, "", "signal", false);
            Object outcome = new Gateway(services()).call(Operations.named("reload"), caller, "", Map.of());
            LOG.info("SIGHUP: {}", outcome instanceof Outcome done ? done.summary() : outcome);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("LMQ330 SIGHUP did not reload the configuration: {}", e.getMessage());
        }
    }

    private Services services() {
        synchronized (loaded) {
            if (!loaded.isDone()) {
                Services services = Services.of(node, configuration, reread, secret);
                keep(services.jobs());
                loaded.complete(services);
            }
        }
        return loaded.join();
    }

    private static void reportEnd(Throwable failure) {
        Optional<String> missing = MissingJar.explain(failure);
        if (missing.isEmpty()) LOG.error("LMQ414 The admin server has stopped; clients are still served", failure);
        else LOG.error("LMQ414 The admin server has stopped, and clients are still served: {}", missing.get());
    }

    private void sample(Services services) {
        try {
            services.logins().lease().renew();
            if (node.phase() == Node.Phase.SERVING) services.history().sample(node);
        } catch (AdminException | RejectedExecutionException e) {
            LOG.debug("The charts lack a sample", e);
        }
    }

    private synchronized void keep(AutoCloseable part) {
        opened.push(part);
        if (closed.getCount() == 0) close();
    }

    @Override
    public synchronized void close() {
        closed.countDown();
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                LOG.debug("A part of the administration did not close cleanly", e);
            }
        }
    }
}
