package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.BrokerStartException;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.broker.settings.TlsSettings.ClientCertificates;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.Tls;
import org.larchmq.tls.TlsFiles;

/** TLS between the client and a broker, both as they are. */
class TlsTest {
    private static final long CAPACITY_BYTES = 64 << 20;

    @TempDir
    static Path directory;

    private static TlsFiles files;
    private static TlsFiles others;
    private static Broker broker;

    @BeforeAll
    static void start() throws IOException, BrokerStartException {
        files = SelfSigned.write(directory.resolve("own"), List.of("localhost"), 2);
        others = SelfSigned.write(directory.resolve("other"), List.of("127.0.0.1"), 2);
        broker = start(ClientCertificates.ASKED);
    }

    private static Broker start(ClientCertificates clients) throws BrokerStartException {
        return start(files, clients);
    }

    private static Broker start(TlsFiles shown, ClientCertificates clients) throws BrokerStartException {
        BrokerSettings settings = BrokerSettings.defaults(directory.resolve("unused"));
        BrokerSettings encrypted =
                settings.with(settings.network().withPort(0)).with(new TlsSettings(0, shown, clients, false));
        return Broker.startInMemory(encrypted, CAPACITY_BYTES);
    }

    @AfterAll
    static void stop() {
        if (broker != null) broker.close();
    }

    private static String uri(String options) {
        return "tls://localhost:" + broker.tlsPort() + "?trust=" + files.certificate() + options;
    }

    private static String uri(Broker to, Path trust) {
        return "tls://localhost:" + to.tlsPort() + "?trust=" + trust;
    }

    @Test
    void messagesOfAllSizesGoThrough() {
        try (JMSContext context = new LarchConnectionFactory(uri("&prefetch=5")).createContext()) {
            var queue = context.createQueue("sizes");
            var consumer = context.createConsumer(queue);
            for (int size : new int[] {0, 1, 20_000, 300_000, 5_000_000}) {
                byte[] body = new byte[size];
                for (int i = 0; i < size; i++) body[i] = (byte) (i * 31 + size);
                context.createProducer().send(queue, body);
                assertThat(consumer.receiveBody(byte[].class, 30_000)).isEqualTo(body);
            }
        }
    }

    @Test
    void aClientShowsItsCertificateWhenOneIsWanted() throws Exception {
        String own = "&certificate=" + files.certificate() + "&key=" + files.key();
        connect(uri(own));
        try (Broker strict = start(ClientCertificates.REQUIRED)) {
            String there = uri("").replace(":" + broker.tlsPort(), ":" + strict.tlsPort());
            connect(there + own);
            refuses(there, "the broker requires a trusted client certificate", "certificate and key");
        }
    }

    @Test
    void whatIsWrongIsSaidWithTheRemedy() {
        String where = "localhost:" + broker.tlsPort();
        refuses("tls://" + where, "certificate is not trusted", "option trust");
        refuses("tls://" + where + "?trust=" + others.certificate(), "certificate is not trusted");
        refuses(uri("").replace("localhost", "127.0.0.1"), "not valid for '127.0.0.1'", "with a host name that");
        refuses("tcp://" + where, "this port requires TLS", "tls://");
        refuses(
                uri("").replace(":" + broker.tlsPort(), ":" + broker.port()),
                "this port does not use TLS",
                "network.tlsPort",
                "tcp://");
        refuses("tls://" + where + "?trust=/none.pem", "/none.pem", "does not exist");
    }

    @Test
    @Tag("slow")
    void anExpiredCertificateIsRefusedAlthoughItIsTrustedDirectly() throws Exception {
        TlsFiles expired = SelfSigned.write(directory.resolve("expired"), List.of("localhost"), -5, 2);
        try (Broker late = start(expired, ClientCertificates.NO)) {
            refuses(uri(late, expired.certificate()), "certificate has expired", "replace its tls.certificate");
        }
    }

    @Test
    @Tag("slow")
    void aCertificateThatIsNotValidYetIsRefusedAlthoughItIsTrustedDirectly() throws Exception {
        TlsFiles future = SelfSigned.write(directory.resolve("future"), List.of("localhost"), 5, 2);
        try (Broker early = start(future, ClientCertificates.NO)) {
            refuses(uri(early, future.certificate()), "certificate is not valid yet", "check the clocks");
        }
    }

    @Test
    @Tag("slow")
    void anExpiredCertificateOfAClientIsRefusedAlthoughItIsTrustedDirectly() throws Exception {
        TlsFiles expired = SelfSigned.write(directory.resolve("former"), List.of("former"), -5, 2);
        String both = Files.readString(others.certificate()) + Files.readString(expired.certificate());
        Path trust = Files.writeString(directory.resolve("clients.pem"), both);
        TlsFiles trusting = TlsFiles.of(files.certificate(), files.key(), trust);
        try (Broker strict = start(trusting, ClientCertificates.REQUIRED)) {
            String there = uri(strict, files.certificate());
            connect(there + "&certificate=" + others.certificate() + "&key=" + others.key());
            String late = there + "&certificate=" + expired.certificate() + "&key=" + expired.key();
            assertThatThrownBy(() -> connect(late)).isInstanceOf(JMSException.class);
        }
    }

    @Test
    void theSpellingsOfOtherBrokersAskForTls() {
        sendsAndReceives(uri("").replace("tls://", "ssl://"));
        sendsAndReceives(uri("&sslEnabled=true").replace("tls://", "tcp://"));
    }

    @Test
    void filesForTlsAreRefusedWithoutTls() {
        String plain = "tcp://localhost:" + broker.port();
        for (String option : List.of("trust", "certificate", "key")) {
            String query = "?" + option + "=" + files.certificate();
            String said = "option '" + option + "'";
            refuses(plain + query, said, "would not be encrypted", "Remedy: write tls://");
            refuses(plain + query + "&sslEnabled=false", said);
            refuses("failover:(" + plain + ")" + query, said);
            refuses("failover:(" + plain + query + "," + plain + ")", said);
        }
    }

    @Test
    void tlsMayBeSwitchedOnAfterItsFilesAreNamed() throws JMSException {
        var factory = new LarchConnectionFactory("tcp://localhost:" + broker.tlsPort());
        factory.setTrust(files.certificate().toString());
        factory.setTls(true);
        factory.createConnection().close();
    }

    @Test
    @Tag("slow")
    void anRsaCertificateIsTrustedThroughItsChain() throws Exception {
        TlsFiles signed = SignedChain.write(directory.resolve("signed"));
        try (Broker rsa = start(signed, ClientCertificates.NO)) {
            sendsAndReceives(uri(rsa, signed.trust()));
            assertThat(cipherOfTls12(rsa, signed.trust())).startsWith("TLS_ECDHE_RSA_");
        }
    }

    @Test
    void messagesGoThroughTls12() throws Exception {
        assertThat(cipherOfTls12(broker, files.certificate())).startsWith("TLS_ECDHE_ECDSA_");
    }

    /** Sends a message through a relay that speaks only TLS 1.2: the client's versions are fixed for the whole JVM. */
    private static String cipherOfTls12(Broker to, Path trust) throws Exception {
        Tls trusting = new CurrentTls(TlsFiles.of(null, null, trust)).read();
        SSLSocketFactory sockets = trusting.context().getSocketFactory();
        try (var relay = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                var encrypted = (SSLSocket) sockets.createSocket("127.0.0.1", to.tlsPort())) {
            encrypted.setEnabledProtocols(new String[] {"TLSv1.2"});
            encrypted.startHandshake();
            String cipher = encrypted.getSession().getCipherSuite();
            inBackground(() -> {
                try (Socket plain = relay.accept()) {
                    inBackground(() -> copy(plain, encrypted));
                    return copy(encrypted, plain);
                }
            });
            sendsAndReceives("tcp://127.0.0.1:" + relay.getLocalPort());
            return cipher;
        }
    }

    private static long copy(Socket from, Socket to) throws IOException {
        return from.getInputStream().transferTo(to.getOutputStream());
    }

    private static void inBackground(Callable<Long> untilItsSocketCloses) {
        Thread thread = new Thread(new FutureTask<>(untilItsSocketCloses), "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private static void sendsAndReceives(String uri) {
        try (JMSContext context = new LarchConnectionFactory(uri).createContext()) {
            var queue = context.createTemporaryQueue();
            context.createProducer().send(queue, "hello");
            var consumer = context.createConsumer(queue);
            assertThat(consumer.receiveBody(String.class, 30_000)).isEqualTo("hello");
        }
    }

    private static void connect(String uri) throws JMSException {
        new LarchConnectionFactory(uri).createConnection().close();
    }

    private static void refuses(String uri, String... said) {
        assertThatThrownBy(() -> connect(uri)).isInstanceOf(JMSException.class).hasMessageContainingAll(said);
    }
}
