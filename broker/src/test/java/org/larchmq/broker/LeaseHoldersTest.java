package org.larchmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.protocol.edge.Serving;
import org.larchmq.wire.BrokerAddress;
import org.larchmq.wire.ClusterView;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.PingFrames;

/** Which of the clients that a leader has sent away keep its successor waiting. */
@Timeout(60)
class LeaseHoldersTest {
    private static final BrokerAddress NEXT = new BrokerAddress("b", 5680);
    private static final int LONG_LEASE_MILLIS = 600_000;

    private Broker broker;

    @BeforeEach
    void start() throws Exception {
        BrokerSettings defaults = BrokerSettings.defaults(Path.of("unused"));
        broker = Broker.startInMemory(defaults.with(defaults.network().withPort(0)), 64 << 20);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private RawClient clientOfLeader(int leaseMillis) throws IOException {
        ClusterView cluster = new ClusterView(4, leaseMillis, List.of(NEXT));
        broker.endpoint().serve(new Serving.Here(broker.door(), new UUID(7, 8), cluster));
        return RawClient.loggedIn(broker.port());
    }

    private static void takeLease(RawClient client) throws IOException {
        client.send(out -> PingFrames.encodePing(1, out));
        client.read(FrameType.PONG);
    }

    private void sendAway(RawClient client) throws IOException {
        broker.endpoint().serve(new Serving.Elsewhere(5, NEXT));
        client.read(FrameType.REDIRECT);
        CompletableFuture.runAsync(() -> {}, broker.endpoint()::afterOthersOnShard)
                .join(); // all are sent away then
    }

    private void awaitNoHolder() throws InterruptedException {
        while (broker.endpoint().hasLeaseHolders()) {
            if (Thread.interrupted()) throw new InterruptedException("a client still holds a lease");
            Thread.yield();
        }
    }

    @Test
    void aClientWithMessagesHoldsItsLeaseUntilItCloses() throws Exception {
        try (RawClient client = clientOfLeader(LONG_LEASE_MILLIS)) {
            takeLease(client);
            EndpointTest.holdOne(client, "orders");
            assertThat(broker.endpoint().hasLeaseHolders())
                    .as("before it is sent away")
                    .isTrue();
            sendAway(client);
            try (RawClient later = new RawClient(broker.port())) { // the broker closes this one, which came afterwards
                later.hello("", "", "");
                later.read(FrameType.REDIRECT);
                assertThat(later.isClosedByPeer()).isTrue();
            }
            assertThat(broker.endpoint().hasLeaseHolders()).isTrue();
        }
        awaitNoHolder();
    }

    @Test
    @Tag("slow")
    void theLeaseOfASilentClientEndsByItself() throws Exception {
        try (RawClient client = clientOfLeader(200)) {
            EndpointTest.holdOne(client, "orders");
            takeLease(client);
            sendAway(client);
            awaitNoHolder();
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void aClientThatWasSentNoMessageIsNotWaitedFor() throws Exception {
        try (RawClient client = clientOfLeader(LONG_LEASE_MILLIS)) {
            takeLease(client);
            sendAway(client);
            assertThat(broker.endpoint().hasLeaseHolders()).isFalse();
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void aClientWithoutALeaseIsNotWaitedFor() throws Exception {
        try (RawClient client = clientOfLeader(LONG_LEASE_MILLIS)) {
            EndpointTest.holdOne(client, "orders");
            sendAway(client);
            assertThat(broker.endpoint().hasLeaseHolders()).isFalse();
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }
}
