package org.larchmq.server.http;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.larchmq.broker.access.AddressGroup;

/**
 * Bounds the open connections by making room for each new one: the address with the most loses the one that was quiet for longest.
 * An address has no fixed share, since all users of a proxy come from one. An {@link AddressGroup} counts as one address.
 * Any thread.
 */
final class Crowd implements Connection.Listener {
    private final int most;

    /** The one that was quiet for longest comes first. */
    private final Map<Connection, InetAddress> open = new LinkedHashMap<>();

    private final Set<Connection> spared = new HashSet<>();

    Crowd(int most) {
        this.most = most;
    }

    @Override
    public void onOpened(Connection connection) {
        if (connection instanceof SslConnection) return; // TLS has HTTP inside
        if (!(connection.getEndPoint().getRemoteSocketAddress() instanceof InetSocketAddress from)) return; // closed
        Connection surplus = add(connection, AddressGroup.of(from.getAddress()));
        if (surplus != null) surplus.getEndPoint().close();
    }

    /** Returns the connection that has to go; null when there is room. */
    private synchronized Connection add(Connection connection, InetAddress from) {
        open.put(connection, from);
        if (open.size() <= most) return null;
        Map<InetAddress, Integer> counts = new HashMap<>();
        open.values().forEach(address -> counts.merge(address, 1, Integer::sum));
        Connection surplus = null;
        for (Connection each : open.keySet()) {
            if (spared.contains(each)) continue;
            if (surplus == null || counts.get(open.get(each)) > counts.get(open.get(surplus))) surplus = each;
        }
        open.remove(surplus);
        return surplus;
    }

    /** Notes that a request has begun. */
    synchronized void heard(Connection connection) {
        InetAddress from = open.remove(connection);
        if (from != null) open.put(connection, from);
    }

    /** Keeps a connection while a user's call is under way, so that strangers cannot cut it off. */
    synchronized void spare(Connection connection, boolean isSpared) {
        if (isSpared && open.containsKey(connection)) spared.add(connection);
        else spared.remove(connection);
    }

    @Override
    public synchronized void onClosed(Connection connection) {
        open.remove(connection);
        spared.remove(connection);
    }
}
