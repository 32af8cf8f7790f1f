package org.larchmq.broker;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.sharding.ShardLeader;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.member.Member;
import org.larchmq.protocol.connection.RelayTransport;

/** Relays clients through the cluster's tunnels. Confined to the shard's loop. */
@NullMarked
record TunnelTransport(Member member, Supplier<Card> leader, Function<String, Optional<ShardLeader>> shardLeaders)
        implements RelayTransport {
    @Override
    public boolean needsUpgrade() {
        int level = member.committedFeatureLevel();
        return level != 0 && level < FeatureLevel.V2;
    }

    @Override
    public CompletableFuture<Channel> openToLeader(byte[] preamble, ChannelHandler stream) {
        return member.tunnels().open(leader.get().address(), preamble, stream);
    }

    @Override
    public boolean isReachable(String shard) {
        return shardLeaders.apply(shard).isPresent();
    }

    @Override
    public CompletableFuture<Channel> open(String shard, byte[] preamble, ChannelHandler stream) {
        return shardLeaders
                .apply(shard)
                .map(found -> member.tunnels().open(found.broker().clusterAddress(), preamble, stream))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException("no leader is known")));
    }
}
