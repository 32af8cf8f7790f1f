package org.larchmq.cluster.status;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.sharding.BrokerEndpoints;

/**
 * The addresses of a broker that no other running broker may advertise.
 *
 * @param toClients with {@code tls://} if TLS is on; empty if unknown
 */
@NullMarked
public record Advertised(String toBrokers, String toClients) {
    /** An address that two brokers advertise, and the setting that changes it. */
    public record Conflict(String setting, String address) {
        public String problem() {
            return "several brokers advertise " + address;
        }

        /** For brokers that are members already. */
        public String remedy() {
            return "Give each broker its own " + setting + ", and restart the changed ones, one at a time";
        }

        /** Why a new broker cannot join, with the remedy. */
        public String refusal() {
            return "another running broker already advertises " + address + ". Remedy: set " + setting
                    + " on each broker to an address of its own; a copied configuration file gives all the same one";
        }
    }

    public static Advertised of(BrokerEndpoints broker) {
        return new Advertised(
                broker.clusterAddress(),
                broker.tlsAddress().isEmpty() ? broker.clientAddress() : "tls://" + broker.tlsAddress());
    }

    /** Finds an address of this broker that one of the others advertises too. */
    public Optional<Conflict> conflictWith(List<Advertised> others) {
        if (others.stream().anyMatch(other -> isSame(toBrokers, other.toBrokers)))
            return Optional.of(new Conflict("cluster.advertise", toBrokers));
        if (others.stream().anyMatch(other -> isSame(toClients, other.toClients)))
            return Optional.of(new Conflict("cluster.advertiseToClients", toClients));
        return Optional.empty();
    }

    private static boolean isSame(String address, String other) {
        return !address.isEmpty() && address.equalsIgnoreCase(other);
    }
}
