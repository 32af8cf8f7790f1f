package org.larchmq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.LoopTuning;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.PingFrames;
import org.larchmq.wire.Protocol;

/** Peers that do with a socket what no client does: the broker, with two event loops, goes on for everybody else. */
@Tag("slow")
class HostilePeerTest {
    @TempDir
    Path directory;

    private final CompletableFuture<Boolean> lateAnswer = new CompletableFuture<>();
    private final CompletableFuture<Void> lateIsChecked = new CompletableFuture<>();
    private Broker broker;

    @BeforeEach
    void start() throws Exception {
        broker = Broker.start(BrokerSettings.defaults(directory)
                .with(new BrokerSettings.Network("127.0.0.1", 0, 2, 400, 10_000, 0, 1 << 20, 0, LoopTuning.DEFAULT))
                .with((user, password) -> check(user)));
    }

    private CompletableFuture<Boolean> check(String user) {
        if (!user.equals("late")) return CompletableFuture.completedFuture(user.isEmpty());
        lateIsChecked.complete(null);
        return lateAnswer;
    }

    @AfterEach
    void stop() throws Exception {
        assertThat(broker.failure()).isNotDone();
        RawClient.loggedIn(broker.port()).close();
        broker.close();
    }

    @Test
    void framesThatComeBeforeWelcomeWaitUntilTheClientIsKnown() throws Exception {
        for (int round = 0; round < (Boolean.getBoolean("soak") ? 100 : 15); round++) {
            List<RawClient> clients = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                RawClient client = new RawClient(broker.port());
                client.hello("", "", "");
                for (int ping = 0; ping < 5; ping++) client.send(out -> PingFrames.encodePing(1, out));
                clients.add(client);
            }
            for (RawClient client : clients) {
                client.read(FrameType.WELCOME);
                for (int ping = 0; ping < 5; ping++) client.read(FrameType.PONG);
                client.close();
            }
        }
    }

    @Test
    void partsThatArePipelinedAllArriveThoughTheirConnectionsAreHeldMeanwhile() throws Exception {
        int part = 1 << 20;
        for (int i = 0; i < 4; i++) {
            try (RawClient bulk = RawClient.loggedIn(broker.port())) {
                for (int at = 0; at < 12 * part; at += part) {
                    int bodyAt = at;
                    bulk.send(out -> {
                        int mark = FrameType.PART.begin(out);
                        out.putInt(bodyAt).putInt(part).putBytes(new byte[part]);
                        FrameType.end(out, mark);
                    });
                }
                bulk.send(out -> PingFrames.encodePing(1, out));
                bulk.read(FrameType.PONG);
            }
        }
    }

    @Test
    void whoSendsOnWhileItsPasswordIsCheckedIsRefused() throws Exception {
        try (RawClient flooding = new RawClient(broker.port())) {
            flooding.hello("", "late", "x");
            byte[] megabyte = new byte[1 << 20];
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 256; i++) flooding.bytes(megabyte);
                    })
                    .as("the broker has closed it")
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aClientThatHasGoneDoesNotWaitForItsPasswordToBeChecked() throws Exception {
        RawClient guessing = new RawClient(broker.port());
        guessing.hello("", "late", "x");
        lateIsChecked.get(20, TimeUnit.SECONDS); // a client that leaves earlier is not checked at all
        awaitConnections(1);
        guessing.bytes(new byte[10_000]); // more would be refused
        guessing.close();
        awaitConnections(0);
        assertThatThrownBy(() -> lateAnswer.get(20, TimeUnit.SECONDS)).isInstanceOf(CancellationException.class);
    }

    private void awaitConnections(int wanted) {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(5); // half of the time that a login may take
        while (connections() != wanted && System.nanoTime() < limit) Thread.onSpinWait();
        assertThat(connections()).isEqualTo(wanted);
    }

    private long connections() {
        return broker.status().budgets().stream()
                .filter(budget -> budget.name().equals("connections"))
                .findFirst()
                .orElseThrow()
                .used();
    }

    @Test
    void aClientThatReadsNoAnswersIsNotReadAnyMore() throws Exception {
        try (RawClient silent = RawClient.loggedIn(broker.port())) {
            ByteWriter requests = new ByteWriter(1 << 20);
            for (int i = 0; i < 20_000; i++) {
                int mark = FrameType.ADMIN.begin(requests);
                requests.putInt(1).putShortString("status");
                FrameType.end(requests, mark);
            }
            byte[] many = requests.toByteArray();
            Thread flood = new Thread(() -> {
                try {
                    for (int i = 0; i < 200; i++) silent.bytes(many);
                } catch (IOException e) {
                    // the end of the test closes it
                }
            });
            flood.start();
            long most = 0;
            for (int i = 0; i < 100; i++) {
                try (RawClient other = RawClient.loggedIn(broker.port())) {
                    other.send(out -> PingFrames.encodePing(1, out));
                    other.read(FrameType.PONG);
                }
                most = Math.max(most, broker.status().outputBytes());
            }
            assertThat(flood.isAlive()).isTrue();
            assertThat(most).isLessThan(12 << 20);
            silent.close();
            flood.join(20_000);
        }
    }

    @Test
    void otherProtocolsAreNamed() throws Exception {
        assertThat(answerTo(new byte[] {0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00}))
                .contains("this is a TLS handshake");
        assertThat(answerTo("AMQP\0\1\0\0".getBytes())).contains("this is an AMQP connection");
        assertThat(answerTo(new byte[] {0x55, 0x55, 0x55, 0x55})).contains("does the client use another protocol?");
    }

    private String answerTo(byte[] bytes) throws IOException {
        try (RawClient stranger = new RawClient(broker.port())) {
            stranger.bytes(bytes);
            return stranger.read().fatal();
        }
    }

    @Test
    void aClientIdOfSeventyThousandCharactersIsRefusedAsOne() throws Exception {
        try (RawClient client = RawClient.loggedIn(broker.port())) {
            client.send(out -> {
                int mark = FrameType.SET_CLIENT_ID.begin(out);
                out.putInt(1).putShortString("x".repeat(65_535));
                FrameType.end(out, mark);
            });
            assertThat(Frames.Reply.decode(client.read(FrameType.REPLY).body()).code())
                    .isEqualTo(org.larchmq.message.ErrorCode.INVALID_CLIENT_ID);
        }
    }

    @Test
    void aFrameOfFourMegabytesOfTheSameRangeIsRefusedAtOnce() throws Exception {
        try (RawClient client = RawClient.loggedIn(broker.port())) {
            client.send(out -> new Frames.CreateConsumer(1, 1, DestinationKind.QUEUE, "orders", "", 0, "", 1, 1 << 20)
                    .encode(out));
            client.read(FrameType.REPLY);
            client.send(out -> {
                int mark = FrameType.ACK.begin(out);
                int ranges = (Protocol.MAX_FRAME_BYTES - 100) / 12;
                out.putInt(0).putByte(0).putShort(1).putInt(1).putLong(0).putInt(ranges);
                for (int i = 0; i < ranges; i++) out.putLong(1).putInt(1000);
                FrameType.end(out, mark);
            });
            assertThat(client.read().fatal()).contains("must ascend");
        }
    }
}
