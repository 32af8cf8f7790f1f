package org.larchmq.cluster.member;

import java.util.List;
import org.larchmq.cluster.link.Addresses;

/**
 * The names by which brokers know each other.
 *
 * @param advertise          HOST or HOST:PORT where the other brokers reach this one; empty for network.host
 * @param advertiseToClients the same for clients; empty for the host that brokers use
 * @param members            names of which a broker's certificate needs one; empty for exactly those of this broker's own
 */
public record Reach(String advertise, String advertiseToClients, List<String> members) {
    public static final Reach DEFAULT = new Reach("", "", List.of());

    public Reach {
        members = List.copyOf(members);
        check("cluster.advertise", advertise);
        check("cluster.advertiseToClients", advertiseToClients);
    }

    private static void check(String setting, String address) {
        try {
            if (!address.isEmpty()) Addresses.withPort(address, 1);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(setting + " must be HOST or HOST:PORT; it is '" + address + "'", e);
        }
    }
}
