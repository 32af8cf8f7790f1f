package org.larchmq.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.larchmq.servers.process.ApplicationServer;

/** Uses the order service over HTTP. */
final class OrderClient {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    /** With HTTP/2, requests in Open Liberty take all threads of the server and wait for each other. */
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String orders;

    OrderClient(ApplicationServer server) {
        orders = "http://127.0.0.1:" + server.httpPort() + "/order-service/orders";
    }

    /** @throws UncheckedIOException when the server does not answer, or dies before it does */
    private HttpResponse<String> ask(HttpRequest.Builder request) {
        try {
            return http.send(request.timeout(PATIENCE).build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Returns the HTTP status. */
    int place(String id) {
        return place(id, "ada");
    }

    int place(String id, String customer) {
        return post("/" + id, customer);
    }

    /** Places an order without a distributed transaction. Returns the HTTP status. */
    int placeQuickly(String id) {
        return post("/quick/" + id, "ada");
    }

    private int post(String what, String customer) {
        return ask(HttpRequest.newBuilder(URI.create(orders + what + "?customer=" + customer))
                        .POST(HttpRequest.BodyPublishers.noBody()))
                .statusCode();
    }

    /** Returns whether the service answers. */
    boolean isThere() {
        return !list().isEmpty();
    }

    /** Returns the orders that were shipped; an empty text while the service is not there. */
    String list() {
        try {
            HttpResponse<String> answer = ask(HttpRequest.newBuilder(URI.create(orders)));
            return answer.statusCode() == 200 ? answer.body() : "";
        } catch (UncheckedIOException e) {
            return ""; // the server is starting
        }
    }
}
