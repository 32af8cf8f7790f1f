package org.larchmq.protocol.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.routing.ShardTransport;

/** How a follower reaches its leader, and a leader the other shards. Confined to the shard's loop. */
@NullMarked
public interface RelayTransport extends ShardTransport {
    /** Whether the cluster's feature level is too low for other protocols. */
    boolean needsUpgrade();

    /** Opens a byte stream whose other end is {@link ProtocolServer#acceptRelayed}. Cancelling abandons the attempt. */
    CompletableFuture<Channel> openToLeader(byte[] preamble, ChannelHandler stream);
}
