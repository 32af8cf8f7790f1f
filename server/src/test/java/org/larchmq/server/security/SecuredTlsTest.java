package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;

/** TLS with users, changing certificates and hostile peers. {@code -Dlarchmq.certificates=20} changes the certificate 20 times. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "replaces a symbolic link atomically")
@Tag("slow")
class SecuredTlsTest {
    private static final int SENDERS = 50;

    @TempDir
    static Path directory;

    private static List<TlsFiles> certificates;
    private static Path trust;
    private static SecuredBroker server;

    @BeforeAll
    static void start() throws Exception {
        certificates = List.of(
                SelfSigned.write(directory.resolve("a"), List.of("shop", "localhost"), 2),
                SelfSigned.write(directory.resolve("b"), List.of("stranger", "localhost"), 2));
        trust = Files.writeString(
                directory.resolve("trust.pem"),
                Files.readString(certificates.get(0).certificate())
                        + Files.readString(certificates.get(1).certificate()));
        Path current = show(certificates.get(0));
        TlsFiles files = TlsFiles.of(current.resolve("certificate.pem"), current.resolve("key.pem"), trust);
        server = new SecuredBroker(
                directory, new TlsSettings(0, files, TlsSettings.ClientCertificates.ASKED, false), Mechanism.values());
        server.addUser("shop", "all", "shop.#");
        server.addUser("alice", "all", "#");
    }

    private static Path show(TlsFiles files) throws IOException {
        return relink(directory.resolve("current"), files);
    }

    /** Swaps a symbolic link, as Kubernetes does. */
    private static Path relink(Path current, TlsFiles files) throws IOException {
        Path link = Files.createSymbolicLink(
                current.resolveSibling("next"), files.certificate().getParent());
        return Files.move(link, current, StandardCopyOption.ATOMIC_MOVE);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static JMSContext connect(String options) {
        return new LarchConnectionFactory("tls://localhost:" + server.broker.tlsPort() + "?trust=" + trust + options)
                .createContext();
    }

    private static JMSContext alice() {
        return connect("&user=alice&password=" + SecuredBroker.PASSWORD);
    }

    private static String showing(int index) {
        return "&certificate=" + certificates.get(index).certificate() + "&key="
                + certificates.get(index).key();
    }

    private static SSLSocket socket() throws Exception {
        return (SSLSocket) new CurrentTls(TlsFiles.of(null, null, trust))
                .read()
                .context()
                .getSocketFactory()
                .createSocket("localhost", server.broker.tlsPort());
    }

    @Test
    void aCertificateStandsForItsUserAndNoOther() {
        try (JMSContext shop = connect(showing(0))) {
            shop.createProducer().send(shop.createQueue("shop.orders"), "x");
            assertThatThrownBy(() -> shop.createProducer().send(shop.createQueue("other"), "x"))
                    .hasMessageContaining("user 'shop' lacks");
        }
        assertThatThrownBy(() -> connect(showing(0) + "&user=alice"))
                .hasMessageContaining("invalid user name or password");
        assertThatThrownBy(() -> connect(showing(1)))
                .hasMessage("authentication failed: the client certificate maps to no user; give a user and a password,"
                        + " or check tls.userFromSubject and admit the certificate with"
                        + " `larchmq role bind ROLE ca:SUBJECT` or `larchmq user add`");
    }

    @Test
    void anXaResourceNeverBecomesTheUserOfAReplacedCertificate(@TempDir Path own) throws Exception {
        TlsFiles first = certificates.get(0);
        var tls = new TlsSettings(
                0, TlsFiles.of(first.certificate(), first.key(), trust), TlsSettings.ClientCertificates.ASKED, false);
        Path link = Files.createSymbolicLink(
                own.resolve("client"), first.certificate().getParent());
        try (SecuredBroker secured = new SecuredBroker(own, tls, Mechanism.values())) {
            secured.addUser("shop", "all", "#");
            secured.addUser("stranger", "all", "#");
            var factory = new LarchXAConnectionFactory("failover:(tls://localhost:%d)?trust=%s&certificate=%s&key=%s"
                    .formatted(
                            secured.broker.tlsPort(), trust, link.resolve("certificate.pem"), link.resolve("key.pem")));
            try (XAConnection xa = factory.createXAConnection();
                    JMSContext plain = factory.createContext()) {
                var lost = new CompletableFuture<JMSException>();
                xa.setExceptionListener(lost::complete);
                Xid xid = new XaTransfer.Branch(1, new byte[1], new byte[1]);
                XAResource ofSession = prepareOrder(xa.createXASession(), xid);
                XAResource recovery = factory.createRecoveryResources().get(0);
                assertThat(recovery.isSameRM(ofSession)).isTrue();

                relink(link, certificates.get(1));
                secured.change(rules -> rules.withoutUser("shop"));
                lost.get(1, TimeUnit.MINUTES);
                for (XAResource resource : List.of(ofSession, recovery)) {
                    assertThatThrownBy(() -> resource.commit(xid, false))
                            .hasFieldOrPropertyWithValue("errorCode", XAException.XAER_RMFAIL)
                            .hasMessageContaining("user 'stranger' instead of user 'shop'");
                    assertThat(factory.createRecoveryResources().get(0).isSameRM(resource))
                            .isFalse();
                }

                secured.change(rules -> rules.withUser("shop", user -> user.withRoles(List.of("shop"))));
                plain.createProducer()
                        .send(plain.createQueue("other"), "a connection without XA follows its certificate");
                relink(link, first);
                ofSession.commit(xid, false);
                assertThat(plain.createConsumer(plain.createQueue("orders")).receive(SecuredBroker.PATIENCE_MILLIS))
                        .isNotNull();
            }
        }
    }

    private static XAResource prepareOrder(XASession session, Xid xid) throws Exception {
        XAResource resource = session.getXAResource();
        resource.start(xid, XAResource.TMNOFLAGS);
        session.createProducer(session.createQueue("orders")).send(session.createMessage());
        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        return resource;
    }

    @Test
    void openConnectionsGoOnWhileNewOnesGetTheNewCertificate() throws Exception {
        List<JMSContext> clients =
                Stream.generate(SecuredTlsTest::alice).limit(SENDERS).toList();
        ExecutorService threads = Executors.newFixedThreadPool(SENDERS);
        AtomicBoolean isOver = new AtomicBoolean();
        try {
            List<Future<Long>> senders = clients.stream()
                    .map(client -> threads.submit(() -> sendAndReceive(client, isOver)))
                    .toList();
            long longestNanos = 0;
            for (int change = 1; change <= Integer.getInteger("larchmq.certificates", 1); change++)
                longestNanos = Math.max(longestNanos, nanosUntilShown(certificates.get(change % 2)));
            isOver.set(true);
            long sent = 0;
            for (Future<Long> sender : senders) sent += sender.get();
            System.out.printf(
                    "Longest time until a new certificate was shown: %d ms, beside %d messages%n",
                    longestNanos / 1_000_000, sent);
        } finally {
            isOver.set(true);
            threads.shutdown();
            clients.forEach(JMSContext::close);
        }
    }

    /** Returns how many messages went through a queue of the client's own, once and in order. */
    private static long sendAndReceive(JMSContext client, AtomicBoolean isOver) {
        Queue queue = client.createTemporaryQueue();
        JMSConsumer consumer = client.createConsumer(queue);
        long sent = 0;
        do {
            client.createProducer().send(queue, "" + sent);
            assertThat(consumer.receiveBody(String.class, SecuredBroker.PATIENCE_MILLIS))
                    .isEqualTo("" + sent++);
        } while (!isOver.get());
        return sent;
    }

    private static long nanosUntilShown(TlsFiles next) throws Exception {
        X509Certificate expected = new CurrentTls(next).read().certificate();
        show(next);
        long began = System.nanoTime();
        SecuredBroker.await(() -> {
            try (SSLSocket fresh = socket()) {
                return fresh.getSession().getPeerCertificates()[0].equals(expected);
            }
        });
        return System.nanoTime() - began;
    }

    @Test
    void aFewKeyUpdatesAreTakenAndAFloodEndsTheConnection() throws Exception {
        SSLSocket socket = socket();
        int[] updates = {0};
        try (WirePeer peer = new WirePeer(socket)) {
            peer.write(Frames.Hello.once("", "alice", SecuredBroker.PASSWORD, "test", 0)::encode);
            peer.read(FrameType.WELCOME);
            assertThatThrownBy(() -> {
                        for (; updates[0] < 1_000; updates[0]++) {
                            socket.startHandshake();
                            peer.write(FrameType.PING, out -> out.putLong(0));
                            peer.read(FrameType.PONG);
                        }
                    })
                    .isInstanceOfAny(IOException.class, UncheckedIOException.class);
        }
        assertThat(updates[0]).isEqualTo(4);
    }

    @Test
    void clientsAreServedBesideAThousandHalfOpenHandshakes() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        List<Socket> halfOpen = new ArrayList<>();
        try (JMSContext honest = alice()) {
            for (int i = 0; i < 1_000; i++) {
                halfOpen.add(new Socket("localhost", server.broker.tlsPort()));
                halfOpen.get(i).getOutputStream().write(hello.array(), 0, hello.position());
                honest.createProducer().send(honest.createTopic("news"), "x");
            }
        } finally {
            for (Socket socket : halfOpen) socket.close();
        }
        alice().close();
    }

    /** Has its own broker, because the abandoned hash would delay the other tests' logins. */
    @Test
    void guessesWhoseAnswerIsNotAwaitedCountToo(@TempDir Path data) throws Exception {
        String slow = ScramVerifier.of("right", 200_000).text();
        try (SecuredBroker own = new SecuredBroker(data, TlsSettings.NONE, Mechanism.values())) {
            own.change(rules -> rules.withUser("slow", user -> user.withVerifier(slow)));
            for (int i = 0; i < 10; i++) {
                String guess = "PLAIN guess" + i;
                try (WirePeer peer = new WirePeer(new Socket("127.0.0.1", own.broker.port()))) {
                    peer.write(Frames.Hello.once("", "slow", "", "test", 0)::encode);
                    peer.read(FrameType.CHALLENGE);
                    peer.write(FrameType.AUTH, out -> out.putShortString(guess));
                }
            }
            SecuredBroker.await(() -> {
                try (WirePeer peer = new WirePeer(new Socket("127.0.0.1", own.broker.port()))) {
                    peer.write(Frames.Hello.once("", "slow", "", "test", 0)::encode);
                    return peer.read().type() == FrameType.FATAL;
                }
            });
        }
    }
}
