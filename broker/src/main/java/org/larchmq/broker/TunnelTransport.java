package org.larchmq.broker;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.member.Member;
import org.larchmq.protocol.connection.RelayTransport;

/** Relays clients through the cluster's tunnels. Confined to the shard's loop. */
@NullMarked
record TunnelTransport(Member member, Supplier<Card> leader) implements RelayTransport {
    @Override
    public boolean needsUpgrade() {
        int level = member.committedFeatureLevel();
        return level != 0 && level < FeatureLevel.V2;
    }

    @Override
    public CompletableFuture<Channel> openToLeader(byte[] preamble, ChannelHandler stream) {
        return member.tunnels().open(leader.get().address(), preamble, stream);
    }
}
