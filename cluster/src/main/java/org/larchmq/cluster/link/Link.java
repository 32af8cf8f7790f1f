package org.larchmq.cluster.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/**
 * One connection to another broker, or to a command line that asks something. Whatever arrives is a claim of a stranger: what
 * breaks the protocol ends the connection. On the shard's loop.
 */
final class Link extends SimpleChannelInboundHandler<ByteBuf> {

    private static final int FRAME_HEAD_BYTES = Integer.BYTES + 1;
    private static final long SILENCE_MILLIS = 3_000, STRANGER_SECONDS = 30;
    /** A little longer than the second between two {@link Vitals}, which show life as well. */
    private static final long ALIVE_MILLIS = 1_200;

    /** More than the largest frame: a peer that leaves so much unread is given up. */
    private static final long MOST_UNREAD_BYTES = 80 << 20;

    /** From this size on, entries are not copied into their frame, so that TLS reads them where they are. */
    private static final int MIN_SEPARATE_BYTES = 16 << 10;

    private final Links links;
    private final FrameCutter cutter;
    private final String dialed;
    private ChannelHandlerContext context;
    private Card card;
    private long announcedClusterId;
    private boolean hasBegun;
    private boolean isOver;
    private Future<?> strangerLimit;

    /** @param dialed the address that this broker has connected to; null when the other one has connected */
    Link(Links links, FrameCutter cutter, String dialed) {
        this.links = links;
        this.cutter = cutter;
        this.dialed = dialed;
    }

    /** Who is at the other end; null while that is not known. */
    Card card() {
        return card;
    }

    /** Whether the other end has been told that this broker belongs to its cluster. */
    boolean isKnownAsMember() {
        return card != null && announcedClusterId != 0 && announcedClusterId == card.clusterId();
    }

    /** See the constructor. */
    String dialed() {
        return dialed;
    }

    boolean wasDialed(String address, InetSocketAddress resolved) {
        return address.equals(dialed) && resolved.equals(context.channel().remoteAddress());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        strangerLimit = ctx.executor().schedule(this::close, STRANGER_SECONDS, TimeUnit.SECONDS);
        links.opened(this);
        if (!links.isEncrypted()) begin();
    }

    /** Frames may flow from now on. */
    private void begin() {
        if (hasBegun) return;
        hasBegun = true;
        String beforeFrames = context.pipeline().context(cutter).name();
        var silence = new IdleStateHandler(SILENCE_MILLIS, ALIVE_MILLIS, 0, TimeUnit.MILLISECONDS);
        context.pipeline().addBefore(beforeFrames, "silence", silence);
        if (dialed != null) introduce();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        isOver = true;
        if (strangerLimit != null) strangerLimit.cancel(false);
        links.closed(this);
    }

    // ---- to the other end

    /** Says who this broker is, and what it knows. */
    void introduce() {
        ByteWriter out = new ByteWriter(256);
        announcedClusterId = links.exchange().card().clusterId();
        Greeting.encode(links.exchange().card(), out);
        send(FrameType.CARD, out.toByteBuffer());
        tell(links.exchange().news());
    }

    void tell(News news) {
        ByteWriter out = new ByteWriter(256);
        news.encode(out);
        send(FrameType.NEWS, out.toByteBuffer());
    }

    void tell(Vitals vitals) {
        ByteWriter out = new ByteWriter(32);
        vitals.encode(out);
        send(FrameType.VITALS, out.toByteBuffer());
    }

    /** Sends a message, unless too much waits to be sent: the quorum says again what matters. */
    void send(Envelope envelope) {
        if (isOver || !context.channel().isWritable()) return;
        ByteBuffer entries = MessageCodec.entryBytes(envelope);
        int separateBytes = entries.remaining() >= MIN_SEPARATE_BYTES ? entries.remaining() : 0;
        int mostBytes = FRAME_HEAD_BYTES + MessageCodec.mostBytes(envelope) - separateBytes;
        ByteBuf frame = context.alloc().directBuffer(mostBytes);
        try {
            ByteBuffer out = frame.nioBuffer(0, mostBytes).position(FRAME_HEAD_BYTES);
            MessageCodec.encodeHeader(envelope, out);
            if (separateBytes == 0) out.put(entries);
            out.putInt(0, out.position() + separateBytes - Integer.BYTES)
                    .put(Integer.BYTES, (byte) FrameType.MESSAGE.ordinal());
            write(frame.writerIndex(out.position()).retain());
        } finally {
            frame.release();
        }
        if (separateBytes > 0) write(Unpooled.wrappedBuffer(entries));
    }

    void send(FrameType type, ByteBuffer body) {
        if (isOver) return;
        if (context.channel().bytesBeforeWritable() > MOST_UNREAD_BYTES) {
            close();
            return;
        }
        write(frame(type, body));
    }

    private void write(ByteBuf frame) {
        context.write(frame, context.voidPromise());
        links.written(this);
    }

    /** Hands what was written to the operating system. */
    void flush() {
        context.flush();
    }

    static ByteBuf frame(FrameType type, ByteBuffer body) {
        ByteBuffer head = ByteBuffer.allocate(FRAME_HEAD_BYTES);
        head.putInt(1 + body.remaining()).put((byte) type.ordinal()).flip();
        return Unpooled.wrappedBuffer(head, body);
    }

    /** Ends the connection with a reason. */
    private void refuse(Refusal refusal) {
        if (isOver) return;
        isOver = true;
        ByteWriter out = new ByteWriter(256);
        refusal.encode(out);
        context.writeAndFlush(frame(FrameType.REFUSED, out.toByteBuffer())).addListener(ChannelFutureListener.CLOSE);
        context.executor().schedule(this::close, SILENCE_MILLIS, TimeUnit.MILLISECONDS); // it may never read
    }

    void close() {
        context.close();
    }

    // ---- from the other end

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
        if (isOver) return;
        begin(); // Netty can deliver decrypted bytes without having reported a successful handshake
        FrameType type = FrameType.of(frame.readByte());
        ByteBuffer body = frame.nioBuffer();
        if (type == FrameType.MESSAGE) receive(MessageCodec.decode(body));
        else if (type == FrameType.SHARD) becomeShardLink(frame);
        else if (type != FrameType.ALIVE) read(type, new ByteReader(body));
    }

    private void receive(Envelope envelope) {
        boolean isOwn = card != null && envelope.from().equals(card.replica());
        if (!isOwn) throw new BadMessage("a message of another replica than the one that is connected", null);
        links.run(() -> links.exchange().received(envelope));
    }

    private void read(FrameType type, ByteReader in) {
        if (type == FrameType.CARD) {
            meet(Greeting.decode(in).card());
        } else if (type == FrameType.NEWS) {
            News news = News.decode(in);
            if (card != null) links.run(() -> links.exchange().told(card, news));
        } else if (type == FrameType.VITALS) {
            Vitals vitals = Vitals.decode(in);
            if (card != null) links.run(() -> links.exchange().told(card, vitals));
        } else if (type == FrameType.REFUSED) {
            isOver = true;
            Refusal refusal = Refusal.decode(in);
            if (dialed != null || card != null) links.run(() -> links.exchange().refused(name(), refusal));
            close();
        } else if (type == FrameType.CALL || type == FrameType.RESULT) {
            links.relay().received(this, type, in);
        } else if (type == FrameType.TUNNEL) {
            becomeTunnel(in);
        } else if (type == FrameType.ASK) {
            if (!context.channel().isWritable()) throw new BadMessage("it asks and reads no answers", null);
            ByteWriter out = new ByteWriter(256);
            out.putString(links.exchange().answer(in.getString()));
            send(FrameType.ANSWER, out.toByteBuffer());
        }
    }

    /** Hands this connection over; it no longer counts as a link. */
    private void becomeTunnel(ByteReader in) {
        if (card != null || dialed != null) throw new BadMessage("a link cannot become a tunnel", null);
        ChannelHandler client = links.tunnels().accept(context.channel(), in);
        if (client == null) {
            refuse(new Refusal("it does not know this broker as a connected member of its cluster; try again", false));
            return;
        }
        isOver = true;
        strangerLimit.cancel(false);
        links.closed(this);
        context.writeAndFlush(frame(FrameType.TUNNEL, ByteBuffer.allocate(0)));
        context.pipeline().remove("silence");
        Tunnels.handOver(context, client);
    }

    private void becomeShardLink(ByteBuf firstFrame) {
        if (card != null || dialed != null) throw new BadMessage("a replica cannot become another shard", null);
        ShardLink next = links.shardLink(context.channel(), null);
        isOver = true;
        strangerLimit.cancel(false);
        links.closed(this);
        context.pipeline().remove("silence");
        context.pipeline().addLast(next);
        context.fireChannelActive().fireChannelRead(firstFrame.readerIndex(0).retain());
        context.pipeline().remove(this);
    }

    /** A seed may belong to any shard. Both ends learn that from the cards, and part without an error. */
    private void partFromOtherShard() {
        if (dialed == null) introduce();
        else links.skipOtherShard(dialed);
        isOver = true;
        flush();
        // the dialling end closes first, so that no reset discards the card
        context.executor().schedule(this::close, dialed == null ? SILENCE_MILLIS : 0, TimeUnit.MILLISECONDS);
    }

    private void meet(Card other) {
        Card self = links.exchange().card();
        if (self.address().equals(dialed) && other.replica().equals(self.replica())) {
            isOver = true; // a joiner has checked that its advertised address leads to itself
            close();
            return;
        }
        if (other.clusterName().equals(self.clusterName()) && !other.shard().equals(self.shard())) {
            links.refusalOfTakenAddress(other).ifPresentOrElse(this::refuse, this::partFromOtherShard);
            return;
        }
        Refusal refusal = links.exchange().refusal(other);
        if (refusal == null) refusal = links.refusalOfCopy(other);
        if (refusal == null) refusal = links.refusalOfTakenAddress(other).orElse(null);
        if (refusal != null) {
            refuse(refusal);
            return;
        }
        boolean isFirst = card == null;
        if (!isFirst && !card.replica().equals(other.replica()))
            throw new BadMessage("its replica id has changed", null);
        card = other;
        strangerLimit.cancel(false);
        cutter.expectEntries();
        if (isFirst && (dialed == null || announcedClusterId != self.clusterId())) introduce();
        links.met(this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == Encryption.MISSING) {
            refuse(new Refusal(
                    "the brokers of this cluster speak TLS only. Remedy: give a broker tls.certificate, and a command"
                            + " either --data, or --certificate, --key and --trust",
                    false));
        } else if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) begin();
            else brokeOff(handshake.cause());
        }
        if (!(event instanceof IdleStateEvent idle)) return;
        if (idle.state() == IdleState.WRITER_IDLE) send(FrameType.ALIVE, ByteBuffer.allocate(0));
        else close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Throwable why = cause instanceof io.netty.handler.codec.DecoderException && cause.getCause() != null
                ? cause.getCause()
                : cause;
        if (why instanceof BadMessage || why instanceof ProtocolException) refused(why.getMessage());
        else if (why instanceof IOException || why != cause) brokeOff(why);
        else links.failed(why);
        ctx.close();
    }

    /** The connection or its TLS has failed, which a peer can always bring about. */
    private void brokeOff(Throwable cause) {
        String why = isOver ? null : Encryption.explain(name(), cause);
        if (why == null) return;
        isOver = true;
        if (dialed == null) links.cutOff(name(), why);
        else links.run(() -> links.exchange().refused(dialed, new Refusal(why, false)));
    }

    private void refused(String what) {
        if (isOver) return;
        refuse(new Refusal(what, false)); // also tells a peer that began with TLS that there is none here
        if (card != null || dialed == null) links.cutOff(name(), what);
        else links.run(() -> links.exchange().refused(dialed, new Refusal(strangerAt(dialed), false)));
        context.close();
    }

    private static String strangerAt(String address) {
        return "what listens at " + address + " is not the port that a LarchMQ broker has for other brokers. Give the"
                + " address that the log of that broker names: 'Other brokers join with --seed'";
    }

    /** For people. */
    String name() {
        return card != null
                ? card.address()
                : dialed != null
                        ? dialed
                        : String.valueOf(context.channel().remoteAddress()).replace("/", "");
    }
}
