package org.larchmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.protocol.edge.Serving;
import org.larchmq.wire.BrokerAddress;
import org.larchmq.wire.ClusterView;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.PingFrames;
import org.larchmq.wire.Protocol;
import org.larchmq.wire.RedirectFrame;

/** A real socket of a broker that serves clients at some times, and at others not. */
class ServingTest {
    private static final UUID STORE = new UUID(7, 8);
    private static final BrokerAddress A = new BrokerAddress("a", 5680);
    private static final BrokerAddress B = new BrokerAddress("b", 5680);
    private static final Serving NOBODY = new Serving.Nobody("2 of 3 replicas are needed, 1 is there");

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

    private Serving here(int epoch) {
        BrokerDoor door = broker.door();
        return new Serving.Here(door, STORE, new ClusterView(epoch, 2000, List.of(A, B)));
    }

    @Test
    void aClientIsSentToTheBrokerThatServes() throws Exception {
        broker.endpoint().serve(new Serving.Elsewhere(3, B));
        try (RawClient client = new RawClient(broker.port())) {
            client.hello("shop", "", "");
            RedirectFrame to =
                    RedirectFrame.decode(client.read(FrameType.REDIRECT).body());
            assertThat(to).isEqualTo(new RedirectFrame(3, B));
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void aClientThatLogsInWhileNobodyServesIsLetInWhenThisBrokerDoes() throws Exception {
        broker.endpoint().serve(NOBODY);
        try (RawClient client = new RawClient(broker.port());
                RawClient other = new RawClient(broker.port())) {
            client.hello("shop", "", "");
            other.hello("office", "", "");
            broker.endpoint().serve(here(4));
            Frames.Welcome welcome =
                    Frames.Welcome.decode(client.read(FrameType.WELCOME).body());
            assertThat(welcome.storeId()).isEqualTo(STORE);
            assertThat(welcome.cluster()).isEqualTo(new ClusterView(4, 2000, List.of(A, B)));
            other.read(FrameType.WELCOME);
        }
    }

    @Test
    @Tag("slow")
    void whoHasWaitedInVainIsToldWhatIsMissing() throws Exception {
        broker.endpoint().serve(NOBODY);
        try (RawClient client = new RawClient(broker.port())) {
            client.hello("shop", "", "");
            assertThat(client.read().fatal()).isEqualTo("33 2 of 3 replicas are needed, 1 is there");
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void clientsLeaveWithWordOfTheNextLeaderAndTheirIdsAreFree() throws Exception {
        try (RawClient client = new RawClient(broker.port());
                RawClient again = new RawClient(broker.port())) {
            client.hello("shop", "", "");
            client.read(FrameType.WELCOME);
            client.send(out -> new Frames.OpenDestination(1, DestinationKind.QUEUE, "orders").encode(out));
            client.read(FrameType.REPLY);
            broker.endpoint().serve(new Serving.Elsewhere(5, B));
            assertThat(RedirectFrame.decode(client.read(FrameType.REDIRECT).body())
                            .leader())
                    .isEqualTo(B);
            assertThat(client.isClosedByPeer()).isTrue();
            broker.endpoint().serve(here(6));
            again.hello("shop", "", "");
            again.read(FrameType.WELCOME);
        }
    }

    /** The client's PING waits behind the frame, and the client leaves a leader that is silent for three seconds. */
    @Test
    void aClientHearsFromItsLeaderWhileALargeFrameArrivesSlowly() throws Exception {
        broker.endpoint().serve(here(4));
        try (RawClient client = RawClient.loggedIn(broker.port())) {
            client.send(out -> out.putInt(64 << 10).putByte(FrameType.SEND.code()));
            client.bytes(new byte[32 << 10]);
            assertThat(ClusterView.decode(client.read(FrameType.CLUSTER).body()))
                    .isEqualTo(new ClusterView(4, 2000, List.of(A, B)));
        }
    }

    /** Any frames will do: the sends of a transaction, which get no reply, hold up the client's PING in the same way. */
    @Test
    @Timeout(60)
    void aClientHearsFromItsLeaderWhileItsFramesWaitForTheirTurn() throws Exception {
        broker.endpoint().serve(here(4));
        try (RawClient client = RawClient.loggedIn(broker.port())) {
            Set<FrameType> received = EnumSet.of(FrameType.PONG);
            while (received.size() == 1) {
                client.send(out -> IntStream.range(0, 30_000).forEach(i -> PingFrames.encodePing(i, out)));
                for (int i = 0; i < 30_000; i++) received.add(client.read().type());
                if (Thread.interrupted()) break;
            }
            assertThat(received).containsExactlyInAnyOrder(FrameType.PONG, FrameType.CLUSTER);
        }
    }

    @Test
    void clientsAreToldWhenTheClusterChanges() throws Exception {
        broker.endpoint().serve(here(4));
        try (RawClient client = RawClient.loggedIn(broker.port())) {
            ClusterView smaller = new ClusterView(4, 2000, List.of(A));
            broker.endpoint().serve(new Serving.Here(broker.door(), STORE, smaller));
            assertThat(ClusterView.decode(client.read(FrameType.CLUSTER).body()))
                    .isEqualTo(smaller);
        }
    }

    /** The client's PING waits behind the parts that it has sent, also when each of them arrives in one piece. */
    @Test
    void aClientHearsFromItsLeaderWhenAPartOfALargeMessageIsTaken() throws Exception {
        broker.endpoint().serve(here(4));
        try (RawClient client = RawClient.loggedIn(broker.port())) {
            client.send(ServingTest::firstPart);
            assertThat(client.read().type()).isEqualTo(FrameType.CLUSTER);
        }
    }

    @Test
    void aBrokerThatStandsAloneDoesNotAnswerParts() throws Exception {
        try (RawClient client = RawClient.loggedIn(broker.port())) {
            client.send(ServingTest::firstPart);
            client.send(out -> PingFrames.encodePing(1, out));
            assertThat(client.read().type()).isEqualTo(FrameType.PONG);
        }
    }

    private static void firstPart(ByteWriter out) {
        byte[] part = new byte[Protocol.SMALLEST_PART_BYTES];
        int mark = FrameType.PART.begin(out);
        out.putInt(0).putInt(part.length).putBytes(part);
        FrameType.end(out, mark);
    }
}
