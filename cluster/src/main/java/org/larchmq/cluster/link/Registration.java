package org.larchmq.cluster.link;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.sharding.BrokerEndpoints;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/**
 * A broker's entry in the name service: shard name, storeId 8, three address names, groupPort 2, leaderEpoch 4, metadataVersion 8.
 *
 * @param storeId 0 until the broker belongs to its shard
 * @param groupPort of its JGroups channel; 0 while it has none
 * @param leaderEpoch the epoch in which it leads its shard; 0 if it does not
 * @param metadataVersion kept up to date only by a leader, on its links
 */
@NullMarked
public record Registration(
        String shard, long storeId, BrokerEndpoints broker, int groupPort, int leaderEpoch, long metadataVersion) {
    public boolean isLeader() {
        return leaderEpoch > 0;
    }

    public String address() {
        return broker.clusterAddress();
    }

    public ByteWriter encode(ByteWriter out) {
        broker.encode(out.putShortString(shard).putLong(storeId));
        return out.putShort(groupPort).putInt(leaderEpoch).putLong(metadataVersion);
    }

    public static Registration decode(ByteReader in) {
        var read = new Registration(
                ShardInfo.decodeName(in),
                in.getLong(),
                BrokerEndpoints.decode(in),
                in.getUnsignedShort(),
                in.getInt(),
                in.getLong());
        if (read.address().isEmpty()) throw ProtocolException.malformed("a registration has no address");
        return read;
    }
}
