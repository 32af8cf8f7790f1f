package org.larchmq.protocol.larch;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.edge.Endpoint;
import org.larchmq.protocol.net.Listener;
import org.larchmq.wire.ClientIdentity;

/** The state that the connections of the native protocol share. Thread safe. */
@NullMarked
public final class LarchProtocol {
    private final Endpoint endpoint;
    private final Requests requests = new Requests();
    private final Map<Reconnecting, ConnectionHandler> connectionIds = new ConcurrentHashMap<>();

    /** Identifies a client across reconnects. The owner depends on its user and its secret. */
    record Reconnecting(String owner, long connectionId) implements Comparable<Reconnecting> {
        Reconnecting(ClientIdentity client, long connectionId) {
            this(client.owner(), connectionId);
        }

        /** Keeps a hash map fast when a client chooses ids that collide. */
        @Override
        public int compareTo(Reconnecting other) {
            int byOwner = owner.compareTo(other.owner);
            return byOwner != 0 ? byOwner : Long.compare(connectionId, other.connectionId);
        }
    }

    public LarchProtocol(Endpoint endpoint) {
        this.endpoint = endpoint;
    }

    public void accept(Listener listener) {
        endpoint.accept(listener, () -> new ConnectionHandler(this));
    }

    Endpoint endpoint() {
        return endpoint;
    }

    Requests requests() {
        return requests;
    }

    /** Returns the previous connection of the same client, if it is still open. */
    @Nullable
    ConnectionHandler takeConnectionId(long connectionId, ConnectionHandler connection) {
        if (connectionId == 0) return null;
        return connectionIds.put(new Reconnecting(connection.identity(), connectionId), connection);
    }

    void releaseConnectionId(long connectionId, ConnectionHandler connection) {
        if (connectionId != 0) connectionIds.remove(new Reconnecting(connection.identity(), connectionId), connection);
    }
}
