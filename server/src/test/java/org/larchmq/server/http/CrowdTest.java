package org.larchmq.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.process.AdminClient;

/** How the connections and the requests under way are shared. */
class CrowdTest {
    private final List<Socket> sockets = new ArrayList<>();
    private AdministeredBroker broker;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data).start();
        broker.get("/health/live");
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) socket.close();
        broker.close();
    }

    private Socket connect(String from) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4 << 10);
        socket.setSoTimeout((int) HttpServer.REQUEST_TIME.toMillis() / 2); // before any deadline makes room
        socket.bind(new InetSocketAddress(from, 0));
        socket.connect(
                new InetSocketAddress("127.0.0.1", URI.create(broker.url()).getPort()));
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
    }

    private static String probe(Socket socket) throws IOException {
        write(socket, "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");
        return status(socket);
    }

    @Test
    @EnabledOnOs(OS.LINUX) // others have only one loopback address
    void anAddressThatTakesAllConnectionsLosesItsOwn() throws IOException {
        Socket early = connect("127.0.0.1");
        for (int i = 0; i < HttpServer.MOST_CONNECTIONS + 20; i++) probe(connect("127.0.0.2"));
        assertThat(probe(early)).endsWith("200");
        assertThat(probe(connect("127.0.0.1"))).endsWith("200");
    }

    @Test
    void behindAProxyIdleConnectionsMakeRoomAndACallUnderWayStays() throws IOException {
        Socket calling = connect("127.0.0.1");
        write(
                calling,
                "POST /api/v1/reload HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + broker.owner
                        + "\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
        assertThat(status(calling)).endsWith("100");
        for (int i = 0; i < HttpServer.MOST_CONNECTIONS + 20; i++)
            assertThat(probe(connect("127.0.0.1"))).endsWith("200");
        write(calling, "{}");
        calling.getInputStream().readNBytes(" Continue\r\n\r\n".length());
        assertThat(status(calling)).endsWith("200");
    }

    @Test
    @Tag("slow")
    void answersThatAUserDoesNotReadCountAgainstThatUser() throws IOException {
        broker.call("destination create", "destination", "orders");
        broker.call("message send", "destination", "orders", "text", "x".repeat(100_000));
        AdminClient eve = broker.addUser("eve", "operator");
        String request = "GET /api/v1/message/show?queue=orders&place=4L0 HTTP/1.1\r\nHost: localhost\r\n"
                + "Authorization: Bearer " + eve.token() + "\r\n\r\n";
        // One connection at a time: among many, some would spend their requests on refusals, which fit into the socket.
        await().during(Duration.ofSeconds(3)).atMost(HttpServer.REQUEST_TIME).until(() -> {
            int status = broker.http("GET", "/api/v1/whoami", "Bearer " + eve.token(), "")
                    .statusCode();
            if (status != 429) write(connect("127.0.0.1"), request.repeat(100));
            return status == 429;
        });
        broker.call("user remove", "user", "eve");
    }

    /** Begins 16 calls for each of two users, holds their bodies back, and waits until each has a place or is refused. */
    private void holdPlaces(String... roles) throws IOException {
        for (String user : List.of("eve", "mallory")) {
            String request = "POST /api/v1/reload HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "
                    + broker.addUser(user, roles).token() + "\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n";
            for (int i = 0; i < 16; i++) write(connect("127.0.0.1"), request);
        }
        for (Socket socket : sockets) assertThat(status(socket)).matches("HTTP/1.1 (100|429)");
    }

    private int whoami(String token) {
        return broker.http("GET", "/api/v1/whoami", "Bearer " + token, "").statusCode();
    }

    @Test
    @Tag("slow")
    void usersWithoutARoleLeaveRoomForThoseWithOne() throws IOException {
        AdminClient vera = broker.addUser("vera", "viewer");
        holdPlaces();
        assertThat(whoami(vera.token())).isEqualTo(200);
        assertThat(whoami(broker.owner)).isEqualTo(200);
    }

    @Test
    @Tag("slow")
    void twoUsersWithoutARoleLeaveRoomForAThird() throws IOException {
        AdminClient shop = broker.addUser("shop");
        holdPlaces();
        assertThat(whoami(shop.token())).isEqualTo(200);
    }

    @Test
    @Tag("slow")
    void twoAdministratorsLeaveRoomForTheOwner() throws IOException {
        holdPlaces("admin");
        assertThat(whoami(broker.owner)).isEqualTo(200);
    }

    @Test
    @Tag("slow")
    void operatorsLeaveRoomForAdministrators() throws IOException {
        AdminClient ann = broker.addUser("ann", "admin");
        holdPlaces("operator");
        assertThat(whoami(ann.token())).isEqualTo(200);
        assertThat(whoami(broker.owner)).isEqualTo(200);
    }
}
