package org.larchmq.protocol.connection;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.edge.Endpoint;
import org.larchmq.protocol.edge.Reception;
import org.larchmq.protocol.edge.Serving;
import org.larchmq.protocol.net.LoopTasks;

/**
 * Follows the leader of main for one protocol that is {@linkplain ClientProtocol#isServedByMain served there}: starts and ends its
 * {@link Leadership}, and closes its connections when that leader changes. Confined to the shard's loop.
 */
@NullMarked
final class MainService implements Endpoint.Observer {
    /** Neither the feature level nor the leader of another shard reports its changes. */
    private static final long CHECK_MILLIS = 100;

    private static final long RESTART_MILLIS = 1_000;

    private final ClientProtocol protocol;
    private final Endpoint endpoint;
    private final @Nullable RelayTransport relay;
    private final LoopTasks tasks;
    private final Reception reception = new Reception();
    /** Those that are served or relayed. */
    private final Set<EdgeConnection> connections = new LinkedHashSet<>();

    private @Nullable Leadership leadership;
    private @Nullable BrokerDoor ownShard;
    private boolean isRestarting;
    private boolean isStopped;

    MainService(ClientProtocol protocol, Endpoint endpoint, @Nullable RelayTransport relay) {
        this.protocol = protocol;
        this.endpoint = endpoint;
        this.relay = relay;
        this.tasks = endpoint.shardTasks(endpoint::shardFailed);
    }

    /** Any thread. */
    void start() {
        endpoint.observe(this);
        tasks.execute(this::update);
        tasks.executeEvery(this::update, CHECK_MILLIS);
    }

    Reception reception() {
        return reception;
    }

    void add(EdgeConnection connection) {
        connections.add(connection);
    }

    void remove(EdgeConnection connection) {
        connections.remove(connection);
    }

    /** The caller may be inside the broker, so a leadership starts in a task of its own. */
    @Override
    public void servingChanged() {
        endIfOutdated(current());
        tasks.execute(this::update);
    }

    @Override
    public void stopping() {
        isStopped = true;
        end(ErrorCode.STOPPING, "the broker is stopping");
    }

    private void update() {
        if (isStopped) return;
        Serving next = current();
        endIfOutdated(next);
        followOwnShard();
        if (next instanceof Serving.Here here && leadership == null) {
            var started = new Leadership(protocol.name(), endpoint, here.door(), relay, this::restart);
            leadership = started;
            started.run(() -> protocol.leadershipStarted(started));
            if (!started.isActive()) return;
        }
        if (!next.equals(reception.serving())) reception.serve(next);
        reception.refuseLate(System.nanoTime());
    }

    private void followOwnShard() {
        BrokerDoor door = endpoint.reception().serving() instanceof Serving.Here here ? here.door() : null;
        if (door != null && !door.equals(ownShard)) protocol.shardStarted(door);
        ownShard = door;
    }

    private Serving current() {
        if (relay != null && !relay.isInMain()) return relay.leaderOfMain();
        Serving own = endpoint.reception().serving();
        if (!(own instanceof Serving.Here here)) return own;
        if (isRestarting) return new Serving.Nobody(restartText());
        // a shard that joins has the level already, although it reports it a moment later
        if (here.door().supportsPositions() || (leadership != null && leadership.door() == here.door())) return here;
        return new Serving.Nobody(upgradeText());
    }

    String upgradeText() {
        return protocol.name()
                + " needs feature level 3 on every shard; upgrade all brokers, then run `larchmq cluster upgrade` on each shard";
    }

    private String restartText() {
        return protocol.name() + " restarts after an error in the broker; connect again";
    }

    private void endIfOutdated(Serving next) {
        if (reception.serving().hasSameLeaderAs(next) && (leadership == null || leadership.isActive())) return;
        end(ErrorCode.NOT_LEADER, "the cluster's leader has changed; connect again");
    }

    private void restart() {
        isRestarting = true;
        disconnect(ErrorCode.NOT_LEADER, restartText());
        tasks.execute(this::update);
        tasks.executeLater(() -> isRestarting = false, RESTART_MILLIS);
    }

    private void disconnect(ErrorCode code, String why) {
        reception.serve(new Serving.Nobody(why));
        for (EdgeConnection connection : connections) connection.fatal(code, why);
    }

    private void end(ErrorCode code, String why) {
        Leadership ended = leadership;
        leadership = null;
        if (ended != null) ended.deactivate();
        disconnect(code, why);
        connections.forEach(EdgeConnection::stop);
        connections.clear();
        if (ended != null) ended.end(protocol::leadershipEnded);
    }
}
