package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;

class CommandInputTest {
    @TempDir
    private Path data;

    @Test
    void configNamesAMissingTlsFile() {
        Path missing = data.resolve("missing.pem");
        var absolute = AdministeredBroker.run("config", "--set", "tls.certificate=" + missing);
        var relative =
                AdministeredBroker.run("config", "--set", "tls.certificate=missing.pem", "--data", data.toString());
        for (var result : List.of(absolute, relative)) {
            assertThat(result.exitCode()).isEqualTo(ExitCodes.USAGE);
            assertThat(result.err()).contains(missing.toString(), "does not exist");
        }
        assertThat(AdministeredBroker.run("config", "--set", "tls.certificate=missing.pem")
                        .err())
                .contains("not checked", "--data");
    }

    @Test
    void configPrintsNoneForFeaturesThatAreOff() {
        assertThat(AdministeredBroker.run("config").out())
                .containsPattern("tls.certificate +none ")
                .containsPattern("cluster.name +none ")
                .containsPattern("store.segmentSize +auto ");
    }

    @Test
    void timesAndPrefixedQueueNamesAreAccepted() throws Exception {
        try (var broker = new AdministeredBroker(data).start()) {
            String queue = "queue://queue://orders";
            broker.call("destination create", "destination", "orders");
            assertThat(broker.larchmq("send", queue, "hello").exitCode()).isZero();
            for (String since : List.of("2020-12-30", "2020-12-30T00:00Z", "2020-12-30 00:53:05.936", "10min")) {
                assertThat(broker.larchmq("message", "browse", queue, "--since", since)
                                .out())
                        .as(since)
                        .contains("hello");
            }
            assertThat(broker.items("message browse", "queue", queue, "since", "+1h"))
                    .isEmpty();
            assertThat(broker.larchmq("message", "move", queue, "orders", "--yes")
                            .exitCode())
                    .isZero();
            assertThat(broker.larchmq("receive", "orders", "--timeout", "1m").out())
                    .contains("hello");
        }
    }

    @Test
    void sendWithoutAnAnswerExitsAsUnfinished() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var broker = new AdministeredBroker(data).start();
                var relay = new ServerSocket(0, 1, loopback)) {
            String url = "--url=tcp://127.0.0.1:" + relay.getLocalPort();
            var send = CompletableFuture.supplyAsync(
                    () -> AdministeredBroker.run("send", "orders", "first", "unanswered", url),
                    task -> new Thread(task).start());
            relay.setSoTimeout(60_000);
            try (Socket client = relay.accept();
                    Socket server = new Socket(loopback, broker.port())) {
                new Thread(() -> copyUntil("no such text", server, client)).start();
                copyUntil("unanswered", client, server);
            }

            var result = send.get(1, TimeUnit.MINUTES);
            assertThat(result.exitCode()).as(result.toString()).isEqualTo(ExitCodes.UNFINISHED);
            assertThat(result.err()).contains("message 2 is not confirmed");
        }
    }

    private static void copyUntil(String text, Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try {
            for (int read; (read = from.getInputStream().read(buffer)) > 0; ) {
                if (new String(buffer, 0, read, StandardCharsets.ISO_8859_1).contains(text)) return;
                to.getOutputStream().write(buffer, 0, read);
            }
        } catch (IOException ignored) {
            // the test has closed the sockets
        }
    }

    @Test
    void deprecatedCommandLinesWorkWithAWarning() throws Exception {
        String port;
        try (var broker = new AdministeredBroker(data).start()) {
            port = Integer.toString(broker.port());
            broker.addUser("ann");
            assertThat(AdministeredBroker.run("status", "--port", port, "--user", "ann")
                            .exitCode())
                    .isEqualTo(ExitCodes.FAILED);
            for (var result : List.of(
                    AdministeredBroker.run("status", "--host", "127.0.0.1", "--port", port),
                    AdministeredBroker.run("transactions", "--data", data.toString(), "list"),
                    broker.larchmq("user", "remove", "ann"))) {
                assertThat(result.exitCode()).as(result.err()).isZero();
                assertThat(result.err()).contains("deprecated");
            }
            assertThat(broker.larchmq("user", "list").out()).doesNotContain("ann");
            assertThat(broker.larchmq("transactions", "commit", "1:01:01").err())
                    .contains("deprecated", "no prepared transaction");
        }
        assertThat(AdministeredBroker.run("status", "--port", port).exitCode()).isEqualTo(ExitCodes.NOT_RUNNING);
    }
}
