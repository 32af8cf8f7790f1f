package org.larchmq.protocol.larch;

import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.session.Login;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.wire.ClientIdentity;
import org.larchmq.wire.ClusterView;
import org.larchmq.wire.Frames;
import org.larchmq.wire.Protocol;

/**
 * Lets a client in, from its HELLO to the WELCOME: checks who it is, ends its earlier connection, and, when this broker
 * serves clients, takes its client id and opens a session of the broker. Begins on the connection's loop, and ends on the
 * shard's.
 */
final class Handshake {
    private final Endpoint endpoint;
    private final ConnectionHandler connection;
    private final Frames.Hello hello;

    Handshake(Endpoint endpoint, ConnectionHandler connection, Frames.Hello hello) {
        this.endpoint = endpoint;
        this.connection = connection;
        this.hello = hello;
    }

    /** Nothing more of the connection is read until it is decided. */
    void begin() {
        Names.checkClientId(hello.clientId());
        Future<Boolean> decision = endpoint.authenticate(
                hello.user(),
                hello.password(),
                (accepted, failure) -> connection.execute(() -> authenticated(accepted, failure)));
        if (!decision.isDone()) connection.whenClosed(() -> decision.cancel(false));
    }

    private void authenticated(Boolean accepted, Throwable failure) {
        if (!connection.isLoggingIn()) return;
        Throwable reason = failure instanceof CompletionException ? failure.getCause() : failure;
        if (reason instanceof RejectedExecutionException) {
            throw new ProtocolException(ErrorCode.LIMIT_REACHED, reason.getMessage());
        }
        if (failure != null) {
            throw new ProtocolException(
                    ErrorCode.INTERNAL, "the broker could not check the password; its log says why");
        }
        if (!Boolean.TRUE.equals(accepted)) {
            throw new ProtocolException(
                    ErrorCode.AUTHENTICATION,
                    hello.user().isEmpty()
                            ? "the broker does not take connections without a user name"
                            : "user '" + hello.user() + "' or the password is not accepted");
        }
        ClientIdentity identity = new ClientIdentity(hello.user(), hello.secret());
        ConnectionHandler earlier = connection.identify(identity, hello.connectionId());
        if (earlier != null) earlier.replaced();
        endpoint.onShard(() -> {
            if (earlier != null) earlier.shardSide().endSession(); // whatever still arrives from it is not taken
            if (connection.isLoggingIn()) endpoint.reception().receive(this);
        });
    }

    ConnectionHandler connection() {
        return connection;
    }

    /** This broker serves. On the shard's loop; frames are taken only when the broker knows the session. */
    void connect(Serving.Here here) {
        BrokerDoor door = here.door();
        if (!hello.clientId().isEmpty()) connection.clientId().take(door.clientIds(), hello.clientId());
        ClientIdentity identity = connection.identity();
        Login login = new Login(hello.user(), hello.clientId(), identity.owner(), connection.toString());
        ConnectionLink link = connection.newLink(door);
        int compressions = endpoint.settings().compression();
        connection.shardSide().open(link, new LarchSession(door.open(login, link), identity, compressions), door);
        connection.welcome(new Frames.Welcome(
                Protocol.VERSION,
                endpoint.about().brokerId(),
                endpoint.about().version(),
                here.storeId(),
                door.maxMessageBytes(),
                endpoint.settings().sendWindowBytes(),
                heartbeatMillis(here.cluster()),
                door.position(),
                compressions,
                door.timeMillis(),
                here.clusterFor(connection.isEncrypted())));
    }

    /** In a cluster a client that only waits for messages must notice in time that they come from another broker now. */
    private int heartbeatMillis(ClusterView cluster) {
        int usual = endpoint.settings().heartbeatMillis();
        return cluster.isAlone() || usual == 0 ? usual : Math.min(usual, 2 * cluster.leaseMillis());
    }
}
