package org.larchmq.server.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.SelfSigned;

/** A reverse proxy that ends TLS, and serves a broker below a path. */
final class PathProxy implements AutoCloseable {
    private static final String PATH = "/tools/mq/";

    private final HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    volatile String brokerUrl;
    /** Whether answers claim to come from a broker with another console. */
    volatile boolean upgraded;

    PathProxy(Path scratch) throws Exception {
        server.setHttpsConfigurator(
                new HttpsConfigurator(new CurrentTls(SelfSigned.write(scratch, List.of("127.0.0.1"), 1))
                        .read()
                        .context()));
        server.setExecutor(task -> new Thread(task).start());
        server.createContext(PATH, this::forward);
        server.start();
    }

    String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort() + PATH;
    }

    private void forward(HttpExchange exchange) throws IOException {
        var request = HttpRequest.newBuilder(URI.create(
                        brokerUrl + "/" + exchange.getRequestURI().toString().substring(PATH.length())))
                .method(
                        exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                exchange.getRequestBody().readAllBytes()));
        exchange.getRequestHeaders()
                .getOrDefault("Authorization", List.of())
                .forEach(value -> request.header("Authorization", value));
        try {
            var response = AdministeredBroker.HTTP
                    .sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                    .join();
            response.headers()
                    .map()
                    .forEach((name, values) -> exchange.getResponseHeaders().set(name, values.get(0)));
            if (upgraded) exchange.getResponseHeaders().set("LarchMQ-Console", "another");
            exchange.sendResponseHeaders(response.statusCode(), response.body().length);
            exchange.getResponseBody().write(response.body());
        } catch (CompletionException brokerIsDown) {
            exchange.sendResponseHeaders(502, -1);
        } finally {
            exchange.close();
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
