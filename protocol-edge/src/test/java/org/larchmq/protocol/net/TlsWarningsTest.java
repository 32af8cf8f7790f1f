package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.broker.settings.TlsSettings.ClientCertificates;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsException;
import org.larchmq.tls.TlsFiles;
import org.slf4j.LoggerFactory;

/** What {@link TlsEnd} says to the operator. */
@Tag("slow")
class TlsWarningsTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final Runnable HANDSHAKE = () -> {};

    /** More handshakes than begin during a test. */
    private static final int FLOOD = 100_000;

    private static TlsFiles valid;

    private final Logger logger = (Logger) LoggerFactory.getLogger(TlsEnd.class);
    private final ListAppender<ILoggingEvent> said = new ListAppender<>();
    private TlsEnd end;

    @BeforeAll
    static void sign(@TempDir Path directory) throws Exception {
        valid = SelfSigned.write(directory, List.of("localhost"), 2);
    }

    @BeforeEach
    void listen() {
        said.start();
        logger.addAppender(said);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(said);
    }

    private void open(TlsFiles files) throws TlsException {
        end = TlsEnd.open(new TlsSettings(0, files, ClientCertificates.NO, false));
        end.close(); // ends its thread, so that the test ticks
    }

    private void flood() {
        for (int i = 0; i < FLOOD; i++) end.mayBegin(HERE, HANDSHAKE);
    }

    private void passSeconds(int seconds) {
        for (long millis = 0; millis < seconds * 1_000L; millis += HandshakePace.TICK_MILLIS) end.tick();
    }

    private List<String> warnings() {
        return said.list.stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .map(event -> event.getFormattedMessage().split(" ")[0])
                .toList();
    }

    @Test
    void waitingHandshakesAreReportedAfterFiveSecondsThenEachMinute() throws Exception {
        open(valid);
        flood();
        passSeconds(4);
        assertThat(warnings()).isEmpty();
        passSeconds(2);
        assertThat(warnings()).containsExactly("LMQ420");
        passSeconds(55);
        assertThat(warnings()).containsExactly("LMQ420");
        passSeconds(6);
        assertThat(warnings()).containsExactly("LMQ420", "LMQ420");
    }

    @Test
    void briefWaitsDoNotAddUpToAWarning() throws Exception {
        open(valid);
        for (int round = 0; round < 2; round++) {
            flood();
            passSeconds(4);
            for (int i = 0; i < FLOOD; i++) end.pace().withdraw(HERE, HANDSHAKE);
            passSeconds(1);
        }
        assertThat(warnings()).isEmpty();
    }

    @Test
    void anExpiredCertificateIsReportedOnce(@TempDir Path directory) throws Exception {
        open(SelfSigned.write(directory, List.of("localhost"), -5, 2));
        assertThat(warnings()).containsExactly("LMQ421");
        end.look();
        assertThat(warnings()).containsExactly("LMQ421");
    }
}
