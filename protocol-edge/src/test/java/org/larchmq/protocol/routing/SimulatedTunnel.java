package org.larchmq.protocol.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;
import org.larchmq.protocol.routing.ProxyFrames.Call;
import org.larchmq.protocol.routing.ProxyFrames.Event;
import org.larchmq.routing.Routes;

/** The stream from a {@link SimulatedProxy} to a session on another shard. Each frame takes one step to arrive. */
final class SimulatedTunnel implements SessionOutput {
    final String shard;
    final EmbeddedChannel channel;

    private final SimulatedProxy proxy;
    private final SimulatedBroker broker;
    private final List<ProxyFrames> unflushed = new ArrayList<>();
    private BrokerSession session;
    private boolean hasMagic;

    SimulatedTunnel(SimulatedProxy proxy, String shard, ChannelHandler stream) {
        this.proxy = proxy;
        this.shard = shard;
        this.broker = proxy.shards.broker(shard);
        this.channel = new EmbeddedChannel(stream);
    }

    /** Turns what the proxy has written into steps. */
    void poll() {
        channel.runPendingTasks();
        for (ByteBuf written = channel.readOutbound(); written != null; written = channel.readOutbound()) {
            if (!hasMagic) assertThat(written.readLong()).isEqualTo(ProxyFrames.MAGIC);
            hasMagic = true;
            while (written.isReadable()) {
                var in = new ByteReader(ByteBuffer.wrap(ByteBufUtil.getBytes(written.readSlice(written.readInt()))));
                carry(() -> handle(ProxyCodec.frameType(in, Call.values()), in));
            }
            written.release();
        }
    }

    private void carry(Runnable arrival) {
        proxy.steps.add(() -> {
            if (channel.isOpen()) arrival.run();
        });
    }

    private void handle(Call call, ByteReader in) {
        proxy.trace.add(call + " " + shard);
        switch (call) {
            case HELLO -> {
                session = broker.shard.door().open(proxy.login, this);
                begin(Event.WELCOME).putByte(ProxyFrames.REVISION);
                session.followRoutes();
            }
            case HEARTBEAT -> begin(Event.HEARTBEAT);
            case END -> cut();
            default -> ProxiedCalls.invoke(session, call, in);
        }
    }

    /** Closes both ends, and loses the frames in between. */
    void cut() {
        if (session != null && proxy.shards.broker(shard) == broker) session.ended();
        session = null;
        channel.close();
    }

    private ByteWriter begin(Event event) {
        if (unflushed.isEmpty()) broker.shard.door().touched(this);
        ProxyFrames frame = new ProxyFrames();
        unflushed.add(frame);
        return frame.begin(event);
    }

    @Override
    public void flush() {
        for (ProxyFrames frame : unflushed) carry(() -> channel.writeInbound(frame.take(channel.alloc())));
        unflushed.clear();
    }

    @Override
    public void deliver(int consumerId, long sequence, int deliveryCount, MessageRef message, Trail trail) {
        ByteWriter out =
                begin(Event.DELIVER).putInt(consumerId).putLong(sequence).putInt(deliveryCount);
        ProxyCodec.put(ProxyCodec.put(out, message), false);
    }

    @Override
    public void confirmed(long sendSequence) {
        begin(Event.CONFIRMED).putLong(sendSequence);
    }

    @Override
    public void refused(long sendSequence, ErrorCode code, String why) {
        proxy.trace.add(code + " " + shard);
        ProxyCodec.put(begin(Event.REFUSED).putLong(sendSequence), code, why);
    }

    @Override
    public void answered(int requestId, Answer answer) {
        ProxyCodec.put(begin(Event.ANSWERED).putInt(requestId), answer);
    }

    @Override
    public void routes(Routes routes) {
        routes.encode(begin(Event.ROUTES).putLong(routes.version()));
    }

    @Override
    public void close(ErrorCode code, String why) {
        ProxyCodec.put(begin(Event.CLOSE), code, why);
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void recall(int consumerId) {}

    @Override
    public void hold() {}

    @Override
    public void goOn() {}
}
