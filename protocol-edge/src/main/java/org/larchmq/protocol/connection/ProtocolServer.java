package org.larchmq.protocol.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.Endpoint;
import org.larchmq.protocol.net.Listener;

/** Accepts the direct and relayed connections of the enabled protocols. */
@NullMarked
public final class ProtocolServer {
    private final Endpoint endpoint;
    private final @Nullable RelayTransport relay;
    private final Map<ProtocolPort, Listener> ports;
    private final Map<ClientProtocol, MainService> mainServices = new IdentityHashMap<>();

    /** @param relay null for a standalone broker */
    public ProtocolServer(Endpoint endpoint, @Nullable RelayTransport relay, Map<ProtocolPort, Listener> ports) {
        this.endpoint = endpoint;
        this.relay = relay;
        this.ports = Map.copyOf(ports);
        for (ProtocolPort port : ports.keySet()) {
            ClientProtocol carried = port.protocol().carried();
            if (carried.isServedByMain())
                mainServices.computeIfAbsent(carried, each -> new MainService(each, endpoint, relay));
        }
    }

    /** Any thread. */
    public void start() {
        mainServices.values().forEach(MainService::start);
        ports.forEach((port, listener) -> endpoint.accept(listener, () -> new Acceptor(port.protocol(), null)));
    }

    /** @throws ProtocolException if the preamble is malformed, or its protocol is not enabled here */
    public ChannelHandler acceptRelayed(Channel channel, boolean isEncrypted, ByteReader preamble) {
        ClientRoute route = routeOf(channel, isEncrypted, preamble);
        return acceptClient(readRelayFlag(preamble) ? route.withIssuers(preamble) : route);
    }

    private static boolean readRelayFlag(ByteReader preamble) {
        return preamble.remaining() > 0 && preamble.getByte() != 0;
    }

    private ChannelHandler acceptClient(ClientRoute route) {
        for (ProtocolPort port : ports.keySet()) {
            if (port.protocol().name().equals(route.protocol())) return new Acceptor(port.protocol(), route);
        }
        throw new ProtocolException(
                ErrorCode.UNSUPPORTED,
                "the leader has no port for the client's protocol; enable the same protocols on all brokers,"
                        + " or finish the rolling upgrade");
    }

    /** Takes a relayed client from another shard, or a proxied session, whose protocol need not be enabled here. */
    public ChannelHandler acceptFromShard(Channel channel, boolean isEncrypted, ByteReader preamble) {
        ClientRoute route = routeOf(channel, isEncrypted, preamble);
        return readRelayFlag(preamble)
                ? acceptClient(route.withIssuers(preamble))
                : new Acceptor(ProxyHandler.PROTOCOL, route);
    }

    private static ClientRoute routeOf(Channel channel, boolean isEncrypted, ByteReader preamble) {
        boolean isLocal =
                ((InetSocketAddress) channel.remoteAddress()).getAddress().isLoopbackAddress();
        return ClientRoute.decode(preamble, isLocal, isEncrypted);
    }

    /** Creates the connection once its channel is active. */
    private final class Acceptor extends ChannelInboundHandlerAdapter {
        private final ClientProtocol protocol;
        private final @Nullable ClientRoute relayed;

        Acceptor(ClientProtocol protocol, @Nullable ClientRoute relayed) {
            this.protocol = protocol;
            this.relayed = relayed;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.pipeline().remove(this);
            MainService main = mainServices.get(protocol.carried());
            if (context.channel().remoteAddress() == null) context.close();
            else new EdgeConnection(endpoint, protocol, relay, main, context.channel(), relayed).start();
        }
    }
}
