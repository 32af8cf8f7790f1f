package org.larchmq.protocol.larch;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Audit;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.LoopTuning;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.message.ByteWriter;
import org.larchmq.protocol.edge.Endpoint;
import org.larchmq.protocol.edge.Serving;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.wire.ClientSecret;
import org.larchmq.wire.ClusterView;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.Protocol;
import org.larchmq.wire.RouteFrames;

/** Alice has a permission; Eve can log in, and has none. */
class ConnectionsWithoutPermissionsTest {
    private static final int PLACES = 6;
    private static final int MEMORY_BYTES = 1 << 20;

    // a DefaultEventLoop never ends a turn, so that a connection could wait for its own for good
    private final EventLoop shardLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    private final Rules access = new Rules();
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final List<RuntimeException> failures = new ArrayList<>();
    private Endpoint endpoint;
    private SimulatedBroker broker;
    private WeakReference<Object> lastSession;

    private static final class Rules implements Access, Authenticator {
        private AccessRules rules =
                AccessRules.of(List.of(), List.of(new Role("senders", List.of(Grant.of("send", "orders")))));

        @Override
        public AccessRules rules() {
            return rules;
        }

        @Override
        public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
            rules = change.apply(rules);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public Audit audit() {
            return event -> {};
        }

        @Override
        public CompletionStage<Boolean> authenticate(String user, String password) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public Access access() {
            return this;
        }
    }

    @BeforeEach
    void start() {
        permit("alice");
        var network =
                new BrokerSettings.Network("127.0.0.1", 0, 1, PLACES, 60_000, 60_000, 1 << 20, 0, LoopTuning.DEFAULT);
        BrokerSettings settings = SimulatedBroker.SETTINGS.with(network).with(access);
        var about = new Endpoint.About("broker", "test");
        onShard(() -> {
            broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
            endpoint = new Endpoint(settings, shardLoop, about, MEMORY_BYTES, failures::add);
            endpoint.serve(new Serving.Here(watched(broker.shard.door()), new UUID(0, 1), ClusterView.ALONE));
        });
    }

    private BrokerDoor watched(BrokerDoor door) {
        Class<?>[] types = {BrokerDoor.class};
        return (BrokerDoor) Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, arguments) -> {
            Object result = method.invoke(door, arguments);
            if (result instanceof BrokerSession) lastSession = new WeakReference<>(result);
            return result;
        });
    }

    @AfterEach
    void stop() {
        onShard(() -> channels.forEach(EmbeddedChannel::finishAndReleaseAll));
        shardLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        assertThat(failures).isEmpty();
    }

    private void onShard(Runnable step) {
        shardLoop.submit(step).syncUninterruptibly();
    }

    private void permit(String name) {
        access.change(rules -> rules.withUser(name, user -> user.withRoles(Set.of("senders"))));
    }

    /** Returns when the broker has answered, since a login may have to wait for its turn. */
    private EmbeddedChannel connect(String user) {
        ByteWriter hello = new ByteWriter(256);
        new Frames.Hello(Protocol.VERSION, Protocol.VERSION, "", user, "right", "test", 0, 0, ClientSecret.random())
                .encode(hello);
        onShard(() -> {
            EmbeddedChannel channel = new EmbeddedChannel(new ConnectionHandler(new LarchProtocol(endpoint))) {
                @Override
                protected SocketAddress remoteAddress0() {
                    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
                }
            };
            if (channel.isOpen()) channel.writeInbound(Unpooled.wrappedBuffer(hello.toByteArray()));
            channels.add(channel);
        });
        EmbeddedChannel added = channels.get(channels.size() - 1);
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        do {
            assertThat(deadlineNanos - System.nanoTime())
                    .as("time left for the login")
                    .isPositive();
            onShard(() -> channels.forEach(EmbeddedChannel::runPendingTasks));
        } while (shardLoop
                .submit(() -> added.outboundMessages().isEmpty())
                .syncUninterruptibly()
                .getNow());
        return added;
    }

    @Test
    void theOldestConnectionWithoutPermissionsMakesRoomAtTheLimit() {
        connect("alice");
        for (int i = 1; i < PLACES; i++) connect("eve");
        assertThat(channels).allMatch(EmbeddedChannel::isOpen);
        assertThat(connect("alice").isOpen()).isTrue();
        assertThat(channels).filteredOn(channel -> !channel.isOpen()).containsExactly(channels.get(1));
    }

    @Test
    void aUserWhoHasGotAPermissionSinceTheLoginKeepsTheConnections() {
        for (int i = 0; i < PLACES; i++) connect("eve");
        permit("eve");
        EmbeddedChannel surplus = connect("alice");
        assertThat(surplus.isOpen()).isFalse();
        assertThat(channels.subList(0, PLACES)).allMatch(EmbeddedChannel::isOpen);
    }

    @Test
    void halfOfTheMemoryForUnfinishedFramesIsLeftToUsersWithPermissions() {
        for (int i = 0; i < 4; i++) sendPart(connect("eve"), MEMORY_BYTES / 4);
        sendPart(connect("alice"), MEMORY_BYTES / 2);
        assertThat(channels).extracting(EmbeddedChannel::isOpen).containsExactly(true, true, false, false, true);
    }

    @Test
    void aClientThatStaysConnectedAfterCloseKeepsNoSessionOnTheHeap() {
        EmbeddedChannel eve = connect("eve");
        ByteWriter out = new ByteWriter(64);
        for (FrameType type : List.of(FrameType.PRODUCER, FrameType.CLOSE, FrameType.PRODUCER_CLOSED)) {
            int mark = type.begin(out);
            out.putInt(1);
            FrameType.end(out, mark);
        }
        onShard(() -> eve.writeInbound(Unpooled.wrappedBuffer(out.toByteArray())));
        for (int i = 0; i < 100 && !lastSession.refersTo(null); i++) {
            onShard(eve::runPendingTasks);
            onShard(broker::run);
            System.gc();
        }
        assertThat(lastSession.get()).isNull();
        assertThat(eve.isOpen()).isTrue();
    }

    /** A client's background threads, such as the one that confirms routes, can write while another one closes. */
    @Test
    void framesThatFollowCloseAreIgnored() {
        EmbeddedChannel alice = connect("alice");
        ByteWriter out = new ByteWriter(64);
        int mark = FrameType.CLOSE.begin(out);
        FrameType.end(out.putInt(1), mark);
        RouteFrames.encodeConfirm(1, out);
        mark = FrameType.ASK.begin(out);
        FrameType.end(out.putInt(1), mark);

        onShard(() -> alice.writeInbound(Unpooled.wrappedBuffer(out.toByteArray())));
        onShard(alice::runPendingTasks);
        onShard(broker::run);

        assertThat(alice.isOpen()).isTrue();
    }

    private void sendPart(EmbeddedChannel channel, int bytes) {
        onShard(() ->
                channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]).setInt(0, Protocol.MAX_FRAME_BYTES)));
    }
}
