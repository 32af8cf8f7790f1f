package org.larchmq.jms.internal.transaction;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.wire.BrokerAddress;
import org.larchmq.wire.Frames;

/**
 * Remembers which addresses of a factory's URI belong to a cluster, since a leader names only the members that are alive. An
 * address that has ever led to a broker alone, or to two stores, counts for no cluster. Safe from any thread.
 */
final class ClusterMembers {
    private final Map<LarchUri.Address, Optional<UUID>> clusters = new ConcurrentHashMap<>();

    /** Takes note of what a broker has said. @param peer host and port that led to it */
    void learn(LarchUri uri, String peer, Frames.Welcome welcome) {
        Optional<UUID> cluster = welcome.cluster().isAlone() ? Optional.empty() : Optional.of(welcome.storeId());
        for (LarchUri.Address address : uri.brokers()) {
            if (!address.toString().equals(peer) && !isNamed(address, welcome)) continue;
            clusters.merge(address, cluster, (known, seen) -> known.equals(seen) ? known : Optional.empty());
        }
    }

    private static boolean isNamed(LarchUri.Address address, Frames.Welcome welcome) {
        for (BrokerAddress member : welcome.cluster().brokers()) {
            if (member.toString().equals(address.toString())) return true;
        }
        return false;
    }

    /** Whether the broker at an address is known as a member of the cluster with this store, and as nothing else. */
    boolean isMember(LarchUri.Address address, UUID storeId) {
        return Optional.of(storeId).equals(clusters.get(address));
    }
}
