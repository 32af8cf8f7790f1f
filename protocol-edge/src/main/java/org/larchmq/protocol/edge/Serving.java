package org.larchmq.protocol.edge;

import java.util.UUID;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.wire.BrokerAddress;
import org.larchmq.wire.ClusterView;

/** Who serves clients, as far as this broker knows. A broker that stands alone serves them itself, all its life. */
public sealed interface Serving {
    /** Whether connections that were set up under this state remain valid under the next one. */
    default boolean hasSameLeaderAs(Serving next) {
        return this instanceof Here here && next instanceof Here other ? here.door() == other.door() : equals(next);
    }

    /** Returns what a client is told when it is sent away, which depends on the port that it uses. */
    default Serving forClient(boolean isEncrypted) {
        return this;
    }

    /**
     * This broker does.
     *
     * @param door    where their sessions are opened
     * @param storeId names the data behind the door, the same on all brokers of a cluster
     * @param cluster what clients are told of it
     * @param tlsCluster what clients with TLS are told of it
     */
    record Here(BrokerDoor door, UUID storeId, ClusterView cluster, ClusterView tlsCluster) implements Serving {
        /** Tells all clients the same. */
        public Here(BrokerDoor door, UUID storeId, ClusterView cluster) {
            this(door, storeId, cluster, cluster);
        }

        public ClusterView clusterFor(boolean isEncrypted) {
            return isEncrypted ? tlsCluster : cluster;
        }
    }

    /**
     * Another broker does: clients are sent there.
     *
     * @param epoch that of the leader
     * @param leader where clients without TLS reach the leader; null when they cannot
     * @param tlsLeader where clients with TLS do; null when they cannot
     */
    record Elsewhere(int epoch, BrokerAddress leader, BrokerAddress tlsLeader) implements Serving {
        /** Sends all clients to the same address. */
        public Elsewhere(int epoch, BrokerAddress leader) {
            this(epoch, leader, leader);
        }

        @Override
        public Serving forClient(boolean isEncrypted) {
            BrokerAddress address = isEncrypted ? tlsLeader : leader;
            if (address != null) return new Elsewhere(epoch, address);
            return new Nobody("this broker is not the leader; connect to "
                    + (isEncrypted ? "tcp://" + leader : "tls://" + tlsLeader));
        }
    }

    /**
     * Nobody does, or it is not known who. Clients that log in wait for some seconds.
     *
     * @param why what those are told who have waited in vain: a sentence without its full stop
     */
    record Nobody(String why) implements Serving {}
}
