package org.larchmq.protocol.rocketmq.grpc;

import io.netty.handler.ssl.SslHandler;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.connection.ClientProtocol;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.connection.ProtocolHandler;
import org.larchmq.protocol.edge.ProtocolDetector;
import org.larchmq.protocol.rocketmq.RocketMqSettings;

/** Registers RocketMQ's gRPC protocol with a broker. */
@NullMarked
public final class GrpcProtocol implements ClientProtocol {
    /** "PRI * HT", the start of the HTTP/2 preface. */
    private static final long PREFACE = 0x505249202A204854L;

    private final RocketMqSettings settings;
    private @Nullable OpportunisticTls tls; // guarded by this

    public GrpcProtocol(RocketMqSettings settings) {
        this.settings = settings;
    }

    @Override
    public String name() {
        return "rocketmq-grpc";
    }

    @Override
    public boolean recognizes(long firstEightBytes) {
        return firstEightBytes == PREFACE || ProtocolDetector.isTls((int) (firstEightBytes >>> 32));
    }

    @Override
    public List<String> alpn() {
        return List.of("h2");
    }

    @Override
    public ProtocolHandler connect(EdgeConnection connection) {
        return new GrpcHandler(connection, settings, this::newTlsHandler);
    }

    private synchronized SslHandler newTlsHandler() {
        if (tls == null) tls = new OpportunisticTls();
        return tls.newHandler();
    }
}
