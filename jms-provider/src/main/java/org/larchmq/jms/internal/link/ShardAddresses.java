package org.larchmq.jms.internal.link;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.routing.ShardRoute;

/** Reads the broker addresses in the routes. */
@NullMarked
public final class ShardAddresses {
    private ShardAddresses() {}

    /** Returns the addresses of a shard's replicas, for TLS if the connection uses it. */
    public static List<LarchUri.Address> of(ShardRoute shard, ClientOptions options) {
        return (options.tls() ? shard.tlsAddresses() : shard.addresses())
                .stream().map(ShardAddresses::parse).toList();
    }

    private static LarchUri.Address parse(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        return new LarchUri.Address(
                hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
    }
}
