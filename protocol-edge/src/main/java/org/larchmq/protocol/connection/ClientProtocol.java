package org.larchmq.protocol.connection;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.edge.ProtocolDetector;

/** A protocol in which the client speaks first. One instance serves all its ports of a broker. */
@NullMarked
public interface ClientProtocol {
    /** The name in metrics, listings, audit records and relay preambles. */
    String name();

    /** Whether a connection that starts with these bytes, big-endian, can be of this protocol. */
    boolean recognizes(long firstEightBytes);

    /** What an unrecognized client is sent before it is disconnected. */
    default byte[] mismatchReply() {
        return new byte[0];
    }

    /** For a reply that depends on what the client has sent. */
    default byte[] mismatchReply(long firstEightBytes) {
        return mismatchReply();
    }

    /** What a recognized client is sent if no broker takes its connection, for example while there is no leader. */
    default byte[] refusalReply(ErrorCode code, String why) {
        return new byte[0];
    }

    /** For a refusal that depends on the client's {@linkplain #hasPrefix first bytes}. */
    default byte[] refusalReply(ErrorCode code, String why, ByteBuf prefix) {
        return refusalReply(code, why);
    }

    /** Whether a client has sent enough to be served, relayed or refused. Consumes nothing. */
    default boolean hasPrefix(ByteBuf in) {
        return in.isReadable(ProtocolDetector.PREFIX_BYTES);
    }

    /**
     * Whether all brokers relay the protocol to the leader of main. Only such a protocol has a {@link Leadership}, and {@link
     * #connect} is called only during one. Other clients get the {@link #refusalReply}, over WebSocket too.
     */
    default boolean isServedByMain() {
        return false;
    }

    /** This broker has begun to lead its shard, which need not be main. It precedes any {@link Leadership}. On the shard's loop. */
    default void shardStarted(BrokerDoor door) {}

    /** This broker leads main or is standalone, and all shards have feature level 3. On the shard's loop. */
    default void leadershipStarted(Leadership leadership) {}

    /** All sessions have ended. The handlers of the connections may be closed later. On the shard's loop. */
    default void leadershipEnded() {}

    /** The protocol that this one carries, or itself. */
    default ClientProtocol carried() {
        return this;
    }

    /** Whether a client may send messages and close its socket without awaiting any reply, not even that to its login. */
    default boolean allowsOneWayClients() {
        return false;
    }

    /** The names that TLS offers by ALPN. */
    default List<String> alpn() {
        return List.of();
    }

    /** The protocol's names in a WebSocket handshake, the preferred one first. */
    default List<String> webSocketSubprotocols() {
        return List.of(name());
    }

    /** Whether a WebSocket client may send text messages as well as binary ones. */
    default boolean acceptsWebSocketText() {
        return true;
    }

    /** Creates the layer below the protocol for a recognized client; null if the protocol runs directly on the socket. */
    default @Nullable MessageTransport transport(EdgeConnection connection) {
        return null;
    }

    /** Takes a connection on the broker that serves clients. It may append handlers to the pipeline. */
    ProtocolHandler connect(EdgeConnection connection);
}
