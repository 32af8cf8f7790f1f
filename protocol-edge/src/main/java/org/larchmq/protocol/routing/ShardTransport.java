package org.larchmq.protocol.routing;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** How a leader reaches the leaders of other shards. Confined to the shard's loop. */
@NullMarked
public interface ShardTransport {
    /** Whether the shard has a known leader. Only a hint. */
    boolean isReachable(String shard);

    /** Opens a member-authenticated byte stream to the shard's leader. Cancelling abandons the attempt. */
    CompletableFuture<Channel> open(String shard, byte[] preamble, ChannelHandler stream);
}
