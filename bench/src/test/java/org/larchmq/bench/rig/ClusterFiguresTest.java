package org.larchmq.bench.rig;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.bench.rig.Figures.Shown;
import picocli.CommandLine;

/** Compares a drain with the figures of a stand-in for the leader of a cluster. */
class ClusterFiguresTest {
    private static final String HOST = "127.0.0.1";
    private static final String PAGE = "{\"items\":[{\"destination\":\"queue://a\",\"unsettled\":%s,"
            + "\"counts\":{\"in\":%s,\"out\":%s,\"deadLettered\":0,\"expired\":0,\"dropped\":0}}]}";
    private static final int ANSWER = 6;

    private final StringWriter said = new StringWriter();
    private final Rig rig = new Idle();
    private volatile Shown shown = new Shown(5, 20, 15, 0);
    private volatile int epoch = 3;
    private HttpServer http;
    private ServerSocket members;
    private Figures figures;

    private static final class Idle extends Rig {
        @Override
        void run() {}
    }

    @BeforeEach
    void start(@TempDir Path data) throws IOException {
        new CommandLine(rig).setOut(new PrintWriter(said)).parseArgs();
        http = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        http.createContext("/", exchange -> {
            byte[] page =
                    PAGE.formatted(shown.unsettled(), shown.in(), shown.out()).getBytes(UTF_8);
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        http.start();
        int port = http.getAddress().getPort();
        Files.writeString(data.resolve("broker.properties"), "secret=x\nadmin=http://" + HOST + ":" + port);
        members = new ServerSocket(0, 0, InetAddress.getByName(HOST));
        new Thread(this::tellEpochs).start();
        List<String> options =
                List.of("cluster.name=rig", "network.host=" + HOST, "cluster.port=" + members.getLocalPort());
        figures = rig.figures(new BrokerProcess.Spec(data, data, 0, data, Map.of(), options));
    }

    private void tellEpochs() {
        while (!members.isClosed()) {
            try (Socket asking = members.accept()) {
                var in = new DataInputStream(asking.getInputStream());
                in.readNBytes(in.readInt());
                byte[] status = ("cluster=rig\tepoch=" + epoch + "\tanswers=leader\t").getBytes(UTF_8);
                var out = new DataOutputStream(asking.getOutputStream());
                out.writeInt(1 + Integer.BYTES + status.length);
                out.writeByte(ANSWER);
                out.writeInt(status.length);
                out.write(status);
            } catch (IOException e) {
                // the test has ended, or the question is asked again
            }
        }
    }

    @AfterEach
    void stop() throws IOException {
        http.stop(0);
        members.close();
    }

    private void drainFive(Shown after, int epochAfter) throws InterruptedException {
        Map<String, Shown> before = figures.beforeDrain(List.of("queue:a"));
        shown = after;
        epoch = epochAfter;
        figures.afterDrain(before, Map.of("queue:a", 5L));
    }

    @Test
    void rightFiguresAreComparedAndPass() throws InterruptedException {
        drainFive(new Shown(0, 20, 20, 0), 3);
        assertThat(rig.hasFailed()).as(said.toString()).isFalse();
        assertThat(said.toString()).contains("5 drained");
    }

    @Test
    void aCounterThatFallsWithoutAnElectionFails() throws InterruptedException {
        drainFive(new Shown(0, 19, 20, 0), 3);
        assertThat(rig.hasFailed()).isTrue();
    }

    @Test
    void tooFewDeliveriesWithoutAnElectionFail() throws InterruptedException {
        drainFive(new Shown(0, 20, 19, 0), 3);
        assertThat(rig.hasFailed()).isTrue();
    }

    @Test
    void anElectionExcusesCountersThatBeginAgain() throws InterruptedException {
        drainFive(new Shown(0, 0, 2, 0), 4);
        assertThat(rig.hasFailed()).as(said.toString()).isFalse();
        assertThat(said.toString()).contains("NOT compared");
    }
}
