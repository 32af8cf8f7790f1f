package org.larchmq.protocol.connection;

import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.Login;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.ClientIdClaim;
import org.larchmq.protocol.edge.Serving;
import org.larchmq.protocol.routing.ProxiedCalls;
import org.larchmq.protocol.routing.ProxyCodec;
import org.larchmq.protocol.routing.ProxyFrames;
import org.larchmq.protocol.routing.ProxyFrames.Call;
import org.larchmq.protocol.routing.ProxyFrames.Event;
import org.larchmq.protocol.routing.ReceiptRequest;

/**
 * Serves a session that the leader of another shard has opened for its client. That broker has authenticated the user, and this
 * shard applies permissions and quotas.
 */
@NullMarked
final class ProxyHandler implements ProtocolHandler {
    private static final Call[] CALLS = Call.values();
    /** Long enough to notice that the previous holder's broker has died. */
    private static final long CLAIM_WAIT_MILLIS =
            (ProxyFrames.MAX_SILENT_HEARTBEATS + 2L) * ProxyFrames.HEARTBEAT_MILLIS;

    private static final long CLAIM_RETRY_MILLIS = 50;

    /** Only tunnels of the cluster speak it; it has no port. */
    static final ClientProtocol PROTOCOL = new ClientProtocol() {
        @Override
        public String name() {
            return "proxy";
        }

        @Override
        public boolean recognizes(long firstEightBytes) {
            return firstEightBytes == ProxyFrames.MAGIC;
        }

        @Override
        public ProtocolHandler connect(EdgeConnection connection) {
            return new ProxyHandler(connection);
        }
    };

    private record Open(BrokerSession session, ProxyOutput output) {}

    private final EdgeConnection connection;
    private final Serving.Here shard;
    private final ClientIdClaim clientId = new ClientIdClaim();
    private @Nullable Open open;
    private boolean hasMagic;
    private int silentHeartbeats;

    private ProxyHandler(EdgeConnection connection) {
        if (!(connection.endpoint().reception().serving() instanceof Serving.Here here))
            throw new ProtocolException(ErrorCode.NOT_LEADER, "this broker is not the leader");
        this.connection = connection;
        this.shard = here;
    }

    @Override
    public int frameBytes(ByteBuf in) {
        if (!hasMagic) return Long.BYTES;
        if (in.readableBytes() < Integer.BYTES) return 0;
        int size = in.getInt(in.readerIndex());
        if (size < 1 || size > ProxyFrames.MAX_FRAME_BYTES)
            throw ProtocolException.malformed("a proxy's frame has " + size + " bytes");
        return Integer.BYTES + size;
    }

    @Override
    public void frame(ByteBuf frame) {
        silentHeartbeats = 0;
        if (!hasMagic) {
            hasMagic = true;
            return;
        }
        ByteReader in = new ByteReader(frame.skipBytes(Integer.BYTES).nioBuffer());
        Call call = ProxyCodec.frameType(in, CALLS);
        Open current = open;
        if (current != null) onShard(() -> handle(current, call, in));
        else if (call == Call.HELLO) hello(in);
        else throw ProtocolException.malformed("a proxy must start with HELLO");
    }

    private void hello(ByteReader in) {
        if (!in.getString().equals(shard.storeId().toString()))
            throw new ProtocolException(ErrorCode.NOT_LEADER, "the broker at its address has another store id");
        ProxyOutput output = new ProxyOutput(connection, shard.door(), in.getLong(), clientId::end);
        Caller caller = new Caller(
                ProxyCodec.identity(in),
                in.getString(),
                in.getString(),
                ProxyCodec.flag(in) && connection.route().origin().isLocal());
        connection.authenticatedElsewhere(caller);
        BrokerSession session = shard.door().open(new Login(caller, "", in.getString(), in.getString()), output);
        open = new Open(session, output);
        session.client().protocol(in.getString());
        session.client().product(in.getString());
        if (in.remaining() > 0 && ProxyCodec.flag(in)) {
            session.client().useCredit();
            output.reportDeletions();
        }
        if (in.remaining() > 0 && ProxyCodec.flag(in)) {
            session.client().wantPositions();
            output.reportDeletions();
        }
        if (in.remaining() > 0 && ProxyCodec.flag(in)) session.client().stopAtRefusal();
        if (in.remaining() > 0 && ProxyCodec.flag(in)) session.client().wantGrouping();
        if (in.remaining() > 0) session.client().actFor(in.getString());
        output.begin(Event.WELCOME).putByte(ProxyFrames.REVISION);
        session.followRoutes();
        connection.schedule(() -> heartbeat(output), ProxyFrames.HEARTBEAT_MILLIS);
    }

    private void handle(Open current, Call call, ByteReader in) {
        switch (call) {
            case HEARTBEAT -> {}
            case END -> {
                endSession();
                connection.closeGracefully();
            }
            case CLAIM_CLIENT_ID -> {
                String id = in.getString();
                boolean isGrantedByMain = in.remaining() > 0 && ProxyCodec.flag(in);
                claim(current, id, isGrantedByMain ? CLAIM_WAIT_MILLIS : 0);
            }
            case RENEW -> {
                current.session.renew(ProxyCodec.identity(in));
                connection.renew(current.session.client().caller().identity());
            }
            case WINDOW -> {
                current.output.openWindow(in.getInt());
                writable();
            }
            case READ_BODY -> current.output.readBody(in.getInt(), in.getLong());
            case CLOSE_BODY -> current.output.closeBody(in.getLong());
            case SETTLE_RECEIPT -> settle(current, in.getInt(), ReceiptRequest.decode(in));
            default -> ProxiedCalls.invoke(current.session, call, in);
        }
    }

    /** If main has granted the id, its holder here is a session whose end is still on its way. Later calls wait for that. */
    private void claim(Open current, String id, long waitMillis) {
        if (waitMillis <= 0 || !shard.door().clientIds().isTaken(id)) {
            clientId.take(shard.door().clientIds(), id);
            current.session.client().clientId(clientId.id());
            return;
        }
        silentHeartbeats = 0;
        connection.pauseReads();
        connection.schedule(
                () -> {
                    claim(current, id, waitMillis - CLAIM_RETRY_MILLIS);
                    connection.resumeReads();
                },
                CLAIM_RETRY_MILLIS);
    }

    private void settle(Open current, int requestId, ReceiptRequest request) {
        String user = current.session.client().caller().user();
        Consumer<Answer> done = answer -> connection.execute(() -> {
            if (open != null) current.output.answered(requestId, answer);
        });
        connection.endpoint().receipts().settle(user, request, done);
    }

    private void onShard(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            connection.failedOnShard(e);
        }
    }

    private void heartbeat(ProxyOutput output) {
        if (!output.isHeld() && ++silentHeartbeats > ProxyFrames.MAX_SILENT_HEARTBEATS)
            throw new ProtocolException(ErrorCode.NOT_LEADER, "the proxy missed its heartbeats");
        if (output.isPinningLog())
            throw new ProtocolException(
                    ErrorCode.DISK_FULL, "the client does not read a large message, and the disk needs its space");
        output.begin(Event.HEARTBEAT);
        writable();
        connection.schedule(() -> heartbeat(output), ProxyFrames.HEARTBEAT_MILLIS);
    }

    @Override
    public void writable() {
        Open current = open;
        if (current != null && current.output.takeResumed())
            connection.execute(() -> onShard(current.session::writable));
    }

    /** Ends the session ahead of the connection, as a shutdown or a change of leader requires. */
    void endSession() {
        Open current = open;
        open = null;
        clientId.end();
        if (current == null) return;
        current.output.closeBodies();
        onShard(current.session::ended);
    }

    /** Access also ends on the client's own broker, which ends this session once it has its answers. */
    @Override
    public void drain(Runnable done) {
        if (open == null) done.run();
    }

    @Override
    public void closing(ErrorCode code, String why) {
        ProxyFrames last = new ProxyFrames();
        ProxyCodec.put(last.begin(Event.CLOSE), code, why);
        connection.channel().write(last.take(connection.channel().alloc()));
    }

    @Override
    public void closed() {
        endSession();
    }
}
