package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.larchmq.broker.Broker;
import org.larchmq.broker.BrokerStartException;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.scram.ScramVerifier;

/** A broker in memory with the security of a server, on which nothing is allowed at first. */
final class SecuredBroker implements AutoCloseable {
    static final String PASSWORD = "correct-horse";
    static final String VERIFIER =
            ScramVerifier.of(PASSWORD, ScramVerifier.MIN_ITERATIONS).text();
    static final int PATIENCE_MILLIS = 60_000;

    final LocalSecret secret = LocalSecret.random();
    final Security security;
    final Broker broker;

    SecuredBroker(Path directory, TlsSettings tls, Mechanism... mechanisms) throws BrokerStartException {
        security = new Security(
                new SecuritySettings(
                        false,
                        Set.of(mechanisms),
                        SubjectPattern.parse("CN=${user}"),
                        directory.resolve("users.yaml"),
                        directory.resolve("audit.jsonl"),
                        1 << 20),
                secret,
                false);
        change(fresh -> AccessRules.CLOSED);
        BrokerSettings defaults = BrokerSettings.defaults(directory);
        broker = Broker.startInMemory(
                defaults.with(defaults.network().withPort(0)).with(tls).with(security), 128 << 20);
    }

    void change(UnaryOperator<AccessRules> change) {
        security.change(change).join();
    }

    /** Adds a user with a role of the same name. */
    void addUser(String name, String permissions, String pattern) {
        change(rules -> rules.withRole(name)
                .grant(name, Grant.of(permissions, pattern))
                .withUser(name, user -> user.withVerifier(VERIFIER).withRoles(List.of(name))));
    }

    String uri() {
        return "tcp://127.0.0.1:" + broker.port();
    }

    JMSContext connect(String user, int mode) {
        return new LarchConnectionFactory(uri()).createContext(user, PASSWORD, mode);
    }

    static void await(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        while (!condition.call()) {
            assertThat(end - System.nanoTime()).as("time left to wait").isPositive();
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Override
    public void close() {
        broker.close();
        security.close();
    }
}
