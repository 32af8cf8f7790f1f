package org.larchmq.routing;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * How clients reach a shard. Layout: name, storeId 16, addresses, TLS addresses (lists of names).
 *
 * @param addresses {@code host:port} of each replica; a follower redirects to the leader
 */
@NullMarked
public record ShardRoute(String name, UUID storeId, List<String> addresses, List<String> tlsAddresses) {
    private static final int MAX_MERGED_ADDRESSES = 64;

    public ShardRoute {
        addresses = List.copyOf(addresses);
        tlsAddresses = List.copyOf(tlsAddresses);
    }

    /** Puts the addresses first that only another route to the same store has. */
    ShardRoute withAddressesOf(ShardRoute other) {
        if (!storeId.equals(other.storeId)) return this;
        return new ShardRoute(
                name, storeId, merge(addresses, other.addresses), merge(tlsAddresses, other.tlsAddresses));
    }

    private static List<String> merge(List<String> known, List<String> offered) {
        return Stream.concat(offered.stream().filter(address -> !known.contains(address)), known.stream())
                .limit(MAX_MERGED_ADDRESSES)
                .toList();
    }

    void encode(ByteWriter out) {
        out.putShortString(name).putLong(storeId.getMostSignificantBits()).putLong(storeId.getLeastSignificantBits());
        ListCodec.writeNames(out, addresses);
        ListCodec.writeNames(out, tlsAddresses);
    }

    static ShardRoute decode(ByteReader in) {
        return new ShardRoute(
                in.getShortString(),
                new UUID(in.getLong(), in.getLong()),
                ListCodec.readNames(in),
                ListCodec.readNames(in));
    }
}
