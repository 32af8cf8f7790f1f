package org.larchmq.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.process.AdminClient;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

/** Each kind of client at each port that is not meant for it. A port is named by the scheme that it speaks. */
class WrongPortsTest {
    private static AdministeredBroker broker;
    private static TlsFiles trusting;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        TlsFiles own = SelfSigned.write(directory.resolve("tls"), List.of("127.0.0.1"), 30);
        trusting = TlsFiles.of(null, null, own.certificate());
        String[] settings = {"admin.tls=true", "tls.certificate=" + own.certificate(), "tls.key=" + own.key()};
        broker = new AdministeredBroker(directory.resolve("data"), settings).start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String url(String scheme, String port) {
        int number = switch (port) {
            case "tcp" -> broker.port();
            case "tls" -> broker.tlsPort();
            case "http" -> URI.create(broker.url()).getPort();
            default -> URI.create(broker.administration.url()).getPort();
        };
        return scheme + "://127.0.0.1:" + number;
    }

    @ParameterizedTest
    @CsvSource({"http,tcp,admin.port", "http,tls,admin.port", "https,tls,admin.port", "http,https,https://"})
    void aBrowserIsToldInHttpWhereToGo(String scheme, String port, String remedy) throws Exception {
        var browser = (HttpURLConnection) URI.create(url(scheme, port)).toURL().openConnection();
        if (browser instanceof HttpsURLConnection secure)
            secure.setSSLSocketFactory(new CurrentTls(trusting).read().context().getSocketFactory());
        assertThat(browser.getResponseCode()).isEqualTo(400);
        try (InputStream page = browser.getErrorStream()) {
            assertThat(new String(page.readAllBytes(), UTF_8)).contains(remedy);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http,tcp,admin.port",
        "http,tls,admin.port",
        "http,https,write https://",
        "https,tcp,write http://",
        "https,tls,admin.port",
        "https,http,write http://"
    })
    void theCommandLineNamesTheRemedy(String scheme, String port, String remedy) {
        assertThatThrownBy(() -> new AdminClient(url(scheme, port), trusting, "").logIn("", ""))
                .hasMessageContaining(remedy);
    }

    @ParameterizedTest
    @CsvSource({"tcp,http,HTTP response", "tcp,https,HTTP response", "tls,http,tlsPort", "tls,https,HTTP response"})
    void aMessagingClientSaysWhatHasAnswered(String scheme, String port, String said) {
        String options = scheme.equals("tls") ? "?trust=" + trusting.trust() : "";
        assertThatThrownBy(() -> new LarchConnectionFactory(url(scheme, port) + options).createConnection())
                .hasMessageContaining(said)
                .hasMessageFindingMatch("[Cc]onnect to the broker's");
    }
}
