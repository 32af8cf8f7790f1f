package org.larchmq.server.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Properties;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.spi.InitialContextFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.config.ConfigException;

class BrokersTest {
    @TempDir
    Path directory;

    /** Binds something that is no jakarta.jms.ConnectionFactory, as a client for javax.jms does. */
    public static final class OtherApi implements InitialContextFactory {
        @Override
        public Context getInitialContext(Hashtable<?, ?> environment) {
            return (Context) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Context.class}, (proxy, method, arguments) -> this);
        }
    }

    /** Prints a URL that it cannot parse, as Artemis's client does. */
    public static final class Talkative implements InitialContextFactory {
        @Override
        public Context getInitialContext(Hashtable<?, ?> environment) throws NamingException {
            System.err.println("tcp://old?password=s3cret^");
            throw new NamingException("invalid URL");
        }
    }

    @Test
    void aClientCannotPrintItsUrl() throws Exception {
        Path classes = Path.of(Talkative.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        PrintStream original = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            assertThatThrownBy(() -> load(classes, Talkative.class, "tcp://localhost"))
                    .hasMessageContaining("percent-encoded");
        } finally {
            System.setErr(original);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)).doesNotContain("s3cret");
    }

    private void load(Path classes, Class<?> factory, String url) throws IOException {
        Path jndi = Files.writeString(
                directory.resolve("old.properties"), Context.INITIAL_CONTEXT_FACTORY + "=" + factory.getName());
        var remote = new BridgeConfig.Remote(
                List.of(new BridgeConfig.ClassPathEntry(classes, false)), jndi, null, Batch.MAX_MESSAGES, null);
        Brokers.load(new BridgeConfig(remote, new BridgeConfig.Local(url, null, true), List.of()));
    }

    @Test
    void aClientForAnotherApiIsRefused() throws Exception {
        Path classes = Path.of(OtherApi.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        assertThatThrownBy(() -> load(classes, OtherApi.class, "tcp://localhost"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("is not a jakarta.jms", "javax.jms");
    }

    @Test
    void theRemoteClientDoesNotSeeTheClassesOfTheBridge() {
        assertThatThrownBy(() -> load(directory, OtherApi.class, "tcp://localhost"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("add the missing jar");
    }

    /** Classic commits a transaction in which it has refused an AMQP send, so the refusal must be known before the commit. */
    @Test
    void qpidJmsWaitsForTheOutcomeOfEachSend() {
        Properties jndi = new Properties();
        jndi.setProperty(Context.INITIAL_CONTEXT_FACTORY, "org.apache.qpid.jms.jndi.JmsInitialContextFactory");
        Vendors.addClientDefaults(jndi);
        assertThat(jndi).containsEntry("property.connectionfactory.ConnectionFactory.forceSyncSend", "true");
    }

    @Test
    void aPermissionThatArtemisRefusesOverAmqpIsNotTakenForAnOutage() {
        assertThat(Vendors.isForbidden(new JMSException(
                        "AMQ229032: User: shop does not have permission [condition = amqp:internal-error]")))
                .isTrue();
        assertThat(Vendors.isForbidden(new JMSException("Connection refused"))).isFalse();
    }

    @Test
    void errorsShowNoPasswords() {
        assertThatThrownBy(() -> load(directory, OtherApi.class, "tcp://u:s3cret@localhost?bogus=1"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("local.url")
                .hasMessageNotContaining("s3cret");
        assertThat(Failures.describe(new JMSException("ssl://u:s3cret@old?keyStorePassword=s3cret&a=1")))
                .isEqualTo("ssl://***@old?keyStorePassword=***&a=1");
    }

    @Test
    void onlyTrustedObjectsAreDeserialized() throws Exception {
        assertThat(deserialize(new File("a"), "java.io")).isEqualTo(new File("a"));
        assertThatThrownBy(() -> deserialize(new File("a"), "com.example")).isInstanceOf(InvalidClassException.class);
        assertThatThrownBy(() -> deserialize(new HashMap<>())).isInstanceOf(InvalidClassException.class);
    }

    private static Object deserialize(Object object, String... trusted) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(object);
        }
        ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        in.setObjectInputFilter(new TrustedObjects(List.of(trusted)));
        return in.readObject();
    }
}
