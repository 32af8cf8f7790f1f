package org.larchmq.cluster.status;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.sharding.BrokerEndpoints;

/**
 * The addresses of a broker. No other running broker may advertise the first; the second may be that of a load balancer.
 *
 * @param toClients with {@code tls://} if TLS is on; empty if unknown
 */
@NullMarked
public record Advertised(String toBrokers, String toClients) {
    /** A cluster.advertise that two brokers share. */
    public record Conflict(String address) {
        public String problem() {
            return "several brokers advertise " + address;
        }

        /** For brokers that are members already. */
        public String remedy() {
            return "Give each broker its own cluster.advertise, and restart the changed ones, one at a time";
        }

        /** Why a new broker cannot join, with the remedy. */
        public String refusal() {
            return "another running broker already advertises " + address + ". Remedy: set cluster.advertise"
                    + " on each broker to an address of its own; a copied configuration file gives all the same one";
        }
    }

    public static Advertised of(BrokerEndpoints broker) {
        return new Advertised(
                broker.clusterAddress(),
                broker.tlsAddress().isEmpty() ? broker.clientAddress() : "tls://" + broker.tlsAddress());
    }

    /** Present if one of the others has the same address for brokers. */
    public Optional<Conflict> conflictWith(List<Advertised> others) {
        if (others.stream().anyMatch(other -> isSame(toBrokers, other.toBrokers)))
            return Optional.of(new Conflict(toBrokers));
        return Optional.empty();
    }

    /** Finds an address to which several of these brokers redirect clients. */
    public static Optional<String> sharedClientAddress(List<Advertised> brokers) {
        return brokers.stream()
                .map(Advertised::toClients)
                .filter(address -> brokers.stream()
                                .filter(other -> isSame(address, other.toClients))
                                .count()
                        > 1)
                .findFirst();
    }

    private static boolean isSame(String address, String other) {
        return !address.isEmpty() && address.equalsIgnoreCase(other);
    }
}
