package org.larchmq.tck.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.larchmq.broker.Broker;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.protocol.amqp.AmqpProtocol;
import org.larchmq.protocol.connection.ProtocolPort;
import org.opentest4j.TestAbortedException;

/** With {@code -Dconformance.client=qpid}, runs the suite over AMQP. */
final class QpidJms implements BeforeAllCallback, AfterAllCallback, TestExecutionExceptionHandler {
    static final boolean IS_SELECTED = "qpid".equals(System.getProperty("conformance.client"));

    private static final Path EXCEPTIONS = Path.of("qpid-jms-exceptions.txt");

    private Path directory;
    private Broker broker;

    /** The port of a running broker to use instead; see ShardedConformanceTest. */
    private static Integer elsewhere() {
        return Integer.getInteger("conformance.amqpPort");
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        if (!IS_SELECTED || elsewhere() != null) return;
        directory = Files.createTempDirectory("conformance");
        Authenticator users = (user, password) -> CompletableFuture.completedFuture(
                user.isEmpty() || (user.equals(AgainstBroker.USER) && password.equals(AgainstBroker.PASSWORD)));
        BrokerSettings settings = BrokerSettings.defaults(directory)
                .with(BrokerSettings.Network.DEFAULT.withPort(0))
                .with(DestinationSettings.REDELIVERY_DELAYS, "0")
                .with(users);
        broker = Broker.start(
                settings,
                Optional.empty(),
                List.of(new ProtocolPort(new AmqpProtocol(), "amqp.port", 0, false)),
                port -> {});
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (!IS_SELECTED || elsewhere() != null) return;
        broker.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }

    /** Skips a run that fails for a known reason in the client. */
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        String test = context.getRequiredTestClass().getSimpleName() + "#"
                + context.getRequiredTestMethod().getName();
        if (!IS_SELECTED || !Files.readAllLines(EXCEPTIONS).contains(test)) throw failure;
        throw new TestAbortedException("see " + EXCEPTIONS, failure);
    }

    /** @param options of the native client */
    JmsConnectionFactory factory(String options) {
        String translated = options.replace("clientId=", "jms.clientID=")
                .replace("prefetch=", "jms.prefetchPolicy.all=")
                .replace("trustedPackages=", "jms.deserializationPolicy.allowList=");
        return new JmsConnectionFactory(
                "amqp://127.0.0.1:" + (elsewhere() != null ? elsewhere() : broker.protocolPort("amqp.port"))
                        + (options.isEmpty() ? "" : "?" + translated));
    }
}
