package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.access.User;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Shop;
import org.larchmq.server.process.AdminClient;

/** What a user with a few permissions can try over HTTP. */
@Tag("slow")
class HostileOperatorTest {
    private AdministeredBroker broker;
    private AdminClient eve;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        new UsersFile(data.resolve("users.yaml"))
                .change(new Matrix.Column("eve", Permission.parseList("all"), "#", ConsoleRole.NONE)::addTo)
                .join();
        broker = new AdministeredBroker(data).start();
        eve = broker.client("").logIn("eve", SecuredBroker.PASSWORD);
        try (Shop shop = new Shop(broker.port())) {
            shop.send("orders", 30);
            shop.send("loot", 1);
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aJobEndsWithTheRightsOfItsUser() throws Exception {
        broker.call("permission grant", "role", "everybody", "permissions", "all", "pattern", "#");
        eve.call("message move", Map.of("queue", "orders", "target", "loot", "rate", 1));
        broker.call("user remove", "user", "eve");
        assertThat(broker.call("job show", "id", 1, "wait", 10)).containsEntry("state", "failed");
    }

    @Test
    void theLimitsOfAUserAreNotAvoidedOverHttp() throws Exception {
        broker.call("user set", "user", "eve", "limits", Map.of("destinations", 1, "bytesPerSecond", 1));
        assertThatThrownBy(() -> eve.call("destination create", Map.of("destination", "more")))
                .hasMessageContaining("destinations");
        assertThatThrownBy(() -> eve.call("message send", Map.of("destination", "loot", "text", "x")))
                .hasMessageContaining("bytesPerSecond");
    }

    @Test
    void theLimitOfAQueueIsNotAvoidedByCopying() throws Exception {
        broker.call("destination set", "destination", "loot", "setting", "limit.messages", "value", "1");
        assertThatThrownBy(() -> eve.call("message send", Map.of("destination", "loot", "text", "x")))
                .hasMessageContaining("limit.messages");
        assertThatThrownBy(() -> eve.call("message copy", Map.of("queue", "orders", "target", "loot")))
                .hasMessageContaining("limit.messages");
    }

    @Test
    void aPermissionOnADestinationIsNoWayToFillTheAuditFile() throws Exception {
        AdminClient otto = broker.addUser("otto", "operator");
        Map<String, Object> dryRun = Map.of("queue", "loot", "dryRun", true);
        for (int i = 0; i < 60; i++) {
            eve.call("message delete", dryRun);
            otto.call("message delete", dryRun);
        }
        // 20 lines and a sum, and twice that if a minute has ended meanwhile
        assertThat(broker.items("audit", "search", "message.delete", "limit", 500))
                .satisfies(lines -> assertThat(lines).filteredOn("user", "eve").hasSizeBetween(20, 42))
                .satisfies(lines -> assertThat(lines).filteredOn("user", "otto").hasSize(60));
    }

    @Test
    void requestsThatOneUserLeavesUnfinishedKeepNobodyElseOut() throws Exception {
        List<Socket> unfinished = new ArrayList<>();
        String head = "POST /api/v1/reload HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + eve.token()
                + "\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n";
        try {
            for (int i = 0; i < 32; i++) {
                unfinished.add(new Socket("127.0.0.1", URI.create(broker.url()).getPort()));
                unfinished.get(i).getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            }
            for (Socket socket : unfinished) socket.getInputStream().read(); // it is being read, or was refused
            broker.call("user remove", "user", "eve");
        } finally {
            for (Socket socket : unfinished) socket.close();
        }
    }

    @Test
    void aConnectionEndsAlthoughItsUserIsAddedAgainAtOnce() throws Exception {
        var factory = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port());
        Access access = broker.administration.node().settings().authenticator().access();
        User before = access.rules().user("eve");
        for (int i = 0; i < 3; i++) { // the periodic review can fall between the two changes by chance
            try (JMSContext stolen = factory.createContext("eve", SecuredBroker.PASSWORD)) {
                JMSConsumer consumer = stolen.createConsumer(stolen.createQueue("empty"));
                broker.call("user remove", "user", "eve");
                access.change(rules -> rules.withUser("eve", none -> before)).join();
                assertThatThrownBy(() -> consumer.receive(10_000)).hasMessageContaining("was removed");
            }
        }
    }
}
