package org.larchmq.protocol.connection;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ErrorCode;

/** Copies bytes between a client and the leader, with backpressure in both directions. */
@NullMarked
final class RelayHandler extends ChannelInboundHandlerAdapter implements ProtocolHandler {
    private final EdgeConnection client;
    private @Nullable CompletableFuture<Channel> opening;
    private @Nullable Channel leader;
    private boolean isPaused;

    RelayHandler(EdgeConnection client) {
        this.client = client;
    }

    void start(RelayTransport transport, boolean isToMain, Runnable established) {
        pauseClient(true);
        byte[] preamble = client.route().encodeForRelay();
        opening = isToMain ? transport.openToMain(preamble, this) : transport.openToLeader(preamble, this);
        opening.whenComplete((channel, failure) -> {
            if (failure != null) {
                client.turnAway(ErrorCode.NOT_LEADER, String.valueOf(failure.getMessage()));
                return;
            }
            leader = channel;
            established.run();
            pauseClient(false);
        });
    }

    boolean isEstablished() {
        return leader != null;
    }

    private void pauseClient(boolean pause) {
        if (pause && !isPaused) client.pauseReads();
        else if (!pause && isPaused) client.resumeReads();
        isPaused = pause;
    }

    // ---- from the client

    @Override
    public int frameBytes(ByteBuf in) {
        return in.readableBytes();
    }

    @Override
    public void frame(ByteBuf bytes) {
        int size = bytes.readableBytes();
        client.memory().addOutput(size);
        requireNonNull(leader)
                .writeAndFlush(bytes.retain())
                .addListener(written -> client.memory().addOutput(-size));
    }

    @Override
    public void writable() {
        if (leader != null) leader.config().setAutoRead(true);
    }

    /** The stream may be in the middle of a frame, so no error can be added. */
    @Override
    public void closing(ErrorCode code, String why) {}

    @Override
    public void closed() {
        if (opening != null) opening.cancel(false);
        if (leader != null) EdgeConnection.closeWhenFlushed(leader);
    }

    // ---- from the leader

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        client.channel().writeAndFlush(bytes);
        if (client.isOpen() && client.channel().isActive() && !client.isWritable())
            context.channel().config().setAutoRead(false);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        pauseClient(!context.channel().isWritable());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        client.closeGracefully();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
