package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.larchmq.tls.TlsFiles;

class AdminClientTest {
    /** The broker closes the connection of a request that takes too long, and may still complete it. */
    @Test
    void aChangeWithoutAnAnswerIsReportedAsUncertain() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 1);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.close();
        });
        server.start();
        try {
            var client = new AdminClient(
                    "http://127.0.0.1:" + server.getAddress().getPort(), TlsFiles.of(null, null, null), "token");
            assertThatThrownBy(() -> client.call("user set", Map.of("user", "ann")))
                    .hasMessageContaining("check the state before you repeat a change");
        } finally {
            server.stop(0);
        }
    }
}
