package org.larchmq.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;

/** What a page of another site can make a browser on the broker's machine send. */
class ForeignPagesTest {
    private AdministeredBroker broker;
    private int port;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data).start();
        port = URI.create(broker.url()).getPort();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private String answer(String request, String host, String headers, String body) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write("%s HTTP/1.1\r\nHost: %s\r\n%sConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(request, host, headers, body.length(), body)
                            .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void aNameThatWasPointedAtTheLoopbackAddressReadsNothing() throws IOException {
        for (String name : List.of("evil.example", "localhost.evil.example", "127.0.0.1.evil.example"))
            assertThat(answer("GET /metrics", name + ":" + port, "", "")).contains(" 403 ", "localhost");
        for (String name : List.of("localhost", "LOCALHOST", "127.0.0.1", "[::1]", "10.0.0.7"))
            assertThat(answer("GET /health/live", name + ":" + port, "", "")).contains(" 200 ");
    }

    @Test
    void aTunnelFromAnotherPortIsProtectedTooAndWorksForLocalhost() throws IOException {
        assertThat(answer("GET /metrics", "evil.example:9000", "", "")).contains(" 403 ");
        assertThat(answer("GET /health/live", "localhost:9000", "", "")).contains(" 200 ");
    }

    @Test
    void port80IsProtectedAlthoughBrowsersDoNotNameIt() {
        assertThat(ForeignPages.isForeign("evil.example", -1, 80)).isTrue();
        assertThat(ForeignPages.isForeign("localhost", -1, 80)).isFalse();
    }

    @Test
    void aForeignPageCannotLockAUserOutWithWrongPasswords() throws IOException {
        broker.addUser("ann");
        String headers = "Origin: https://evil.example\r\nContent-Type: text/plain; x=application/json\r\n";
        for (int i = 0; i < 10; i++)
            answer("POST /api/v1/login", "127.0.0.1:" + port, headers, "{\"user\":\"ann\",\"password\":\"guess\"}");
        broker.client("").logIn("ann", broker.password);
        assertThat(answer("OPTIONS /api/v1/login", "127.0.0.1:" + port, headers, ""))
                .doesNotContainIgnoringCase("Access-Control");
    }

    @Test
    void theConsoleBehindAProxyNeedsNoConfiguration() throws IOException {
        broker.addUser("ann");
        String headers = "Origin: https://mq.example\r\nContent-Type: application/json\r\n";
        String login = "{\"user\":\"ann\",\"password\":\"" + broker.password + "\"}";
        for (String host : List.of("mq.example", "127.0.0.1:" + port))
            assertThat(answer("POST /api/v1/login", host, headers, login)).contains(" 200 ");
    }
}
