package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.ConnectionState;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.EventHandler;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.engine.LinkState;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Caller;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.amqp.message.Addresses;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.session.EdgeSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives the engine of an authenticated connection, and opens its sessions and links. */
@NullMarked
final class AmqpConnection {
    static final int MAX_FRAME_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(AmqpConnection.class);
    private static final int MIN_FRAME_BYTES = 512;
    private static final int MIN_IDLE_TIMEOUT_MILLIS = 100;
    /** The heap that a session or link takes besides its performative, which the engine keeps decoded. */
    private static final int ENDPOINT_BYTES = 4096;
    /** Sessions and links beyond this come out of the shared memory budget. */
    private static final int FREE_ENDPOINT_BYTES = 64 << 10;

    private final EdgeConnection edge;
    private final FrameOutput out;
    private final Caller caller;
    private final Engine engine = EngineFactory.PROTON.createNonSaslEngine();
    private final Connection connection;
    private final Map<Session, Set<AmqpLink>> sessions = new HashMap<>();
    private final Map<Object, Integer> charges = new HashMap<>();
    private @Nullable LinkContext context;
    private @Nullable Future<?> heartbeat;
    private int frameBytes;
    private long chargedBytes;

    /** Answers the client's protocol header. */
    AmqpConnection(EdgeConnection edge, FrameOutput out, Caller caller) {
        this.edge = edge;
        this.out = out;
        this.caller = caller;
        engine.configuration().setMaxTransfersPerDelivery(Integer.MAX_VALUE); // each transfer is consumed at once
        engine.outputConsumer(bytes -> {
            if (!engine.isFailed()) out.write(bytes); // its own close would lack the error code
        });
        connection = engine.start();
        connection.setMaxFrameSize(MAX_FRAME_BYTES);
        connection.openHandler(guarded(edge, remote -> open()));
        connection.closeHandler(guarded(edge, remote -> close()));
        connection.localCloseHandler(local -> edge.closeGracefully());
        connection.sessionOpenHandler(guarded(edge, this::begin));
        connection.senderOpenHandler(guarded(edge, sender -> attach(sender, new ConsumerLink(context(), sender))));
        connection.receiverOpenHandler(guarded(
                edge,
                receiver -> attach(
                        receiver,
                        receiver.getRemoteTarget() instanceof Coordinator
                                ? new CoordinatorLink(context(), receiver)
                                : new ProducerLink(context(), receiver))));
        connection.negotiate();
        ingest(ByteBuffer.allocate(Long.BYTES).putLong(AmqpProtocol.AMQP_HEADER).array());
    }

    void ingest(byte[] frame) {
        frameBytes = frame.length;
        try {
            engine.ingest(ProtonByteArrayBufferAllocator.wrapped(frame).convertToReadOnly());
        } catch (RuntimeException e) {
            throw violation(e);
        }
        if (engine.isFailed()) throw violation(engine.failureCause());
    }

    /** Ends the connection if a handler fails. The engine would swallow the exception if the frame has a payload. */
    static <T> EventHandler<T> guarded(EdgeConnection edge, EventHandler<T> handler) {
        return event -> edge.run(() -> handler.handle(event));
    }

    private ProtocolException violation(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) cause = cause.getCause();

        LOG.debug("The engine of {} has failed", edge, failure);
        return ProtocolException.malformed("an AMQP frame is malformed or out of sequence: " + cause.getMessage());
    }

    private LinkContext context() {
        if (context == null) throw ProtocolException.malformed("the first frame must be open");
        return context;
    }

    private void open() {
        long idleMillis = connection.getRemoteIdleTimeout();
        if (idleMillis > 0 && idleMillis < MIN_IDLE_TIMEOUT_MILLIS)
            throw Errors.unsupported("an idle-time-out below " + MIN_IDLE_TIMEOUT_MILLIS + " ms");
        if (connection.getRemoteMaxFrameSize() < MIN_FRAME_BYTES)
            throw ProtocolException.malformed("max-frame-size must be at least " + MIN_FRAME_BYTES);
        charge(connection);
        String product = remoteProperty("product");
        EdgeSession session = edge.openSession(caller, (product + " " + remoteProperty("version")).strip());
        // other clients use one container id for many connections
        if (Capabilities.has(connection.getRemoteDesiredCapabilities(), Capabilities.SOLE_CONNECTION))
            session.claimClientId(connection.getRemoteContainerId(), () -> accept(session, product));
        else accept(session, product);
    }

    private void accept(EdgeSession session, String product) {
        context = new LinkContext(
                edge,
                session,
                new Transactions(session),
                product.equals("QpidJMS"),
                new LinkedHashSet<>(),
                new UnsettledLimit());
        connection.setContainerId(edge.endpoint().about().brokerId());
        connection.setIdleTimeout(2L * edge.endpoint().settings().heartbeatMillis());
        connection.setOfferedCapabilities(
                Capabilities.ANONYMOUS_RELAY,
                Capabilities.DELAYED_DELIVERY,
                Capabilities.SHARED_SUBSCRIPTIONS,
                Capabilities.SOLE_CONNECTION);
        connection.setProperties(Map.of(
                Symbol.valueOf("product"),
                "LarchMQ",
                Symbol.valueOf("version"),
                edge.endpoint().about().version(),
                Symbol.valueOf("topic-prefix"),
                Addresses.TOPIC_PREFIX));
        connection.open();
        long idleMillis = connection.getRemoteIdleTimeout();
        if (idleMillis > 0) scheduleHeartbeat(idleMillis / 2);
    }

    private String remoteProperty(String name) {
        Map<Symbol, Object> properties = connection.getRemoteProperties();
        return properties != null && properties.get(Symbol.valueOf(name)) instanceof String value ? value : "";
    }

    boolean hasSentOpen() {
        return connection.getState() != ConnectionState.IDLE;
    }

    private void scheduleHeartbeat(long intervalMillis) {
        heartbeat = edge.schedule(
                () -> {
                    if (edge.isWritable()) out.frame(FrameOutput.AMQP_FRAME, null);
                    scheduleHeartbeat(intervalMillis);
                },
                intervalMillis);
    }

    private void begin(Session session) {
        context();
        charge(session);
        sessions.put(session, new LinkedHashSet<>());
        session.closeHandler(guarded(edge, remote -> {
            endLinks(session);
            requireNonNull(sessions.remove(session)).forEach(this::refund);
            refund(session);
            session.close();
        }));
        session.localCloseHandler(this::endLinks); // the engine ends a session that violates the protocol
        session.open();
    }

    private void endLinks(Session session) {
        sessions.getOrDefault(session, Set.of()).forEach(AmqpLink::sessionEnded);
    }

    private <L extends Link<L>> void attach(L link, AmqpLink handler) {
        if (link.getState() != LinkState.IDLE)
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    "the link '" + link.getName() + "' is already attached; give each link its own name");
        charge(handler);
        Set<AmqpLink> links = requireNonNull(sessions.get(link.getSession()));
        links.add(handler);
        EventHandler<L> detached = guarded(edge, remote -> {
            links.remove(handler);
            refund(handler);
            handler.remotelyDetached();
            EngineWorkarounds.forgetDeliveries(link);
        });
        link.detachHandler(detached).closeHandler(detached);
        handler.start();
    }

    private void charge(Object endpoint) {
        int bytes = ENDPOINT_BYTES + 4 * frameBytes;
        long beyondFree = Math.min(bytes, chargedBytes + bytes - FREE_ENDPOINT_BYTES);
        if (beyondFree > 0 && !edge.memory().tryReserve(beyondFree)) {
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "the broker has no memory for more AMQP sessions and links; close unused ones, or raise -XX:MaxDirectMemorySize");
        }
        chargedBytes += bytes;
        charges.put(endpoint, bytes);
    }

    private void refund(Object endpoint) {
        int bytes = requireNonNull(charges.remove(endpoint));
        edge.memory().release(Math.max(0, Math.min(bytes, chargedBytes - FREE_ENDPOINT_BYTES)));
        chargedBytes -= bytes;
    }

    /** The engine does not tell a link when the flow of another one has opened their session's window. */
    void retryBlockedLinks() {
        if (context != null && !context.blocked().isEmpty())
            context.blocked().removeIf(ConsumerLink::resumeIfUnblocked);
    }

    /** The reply confirms all acknowledgements, and that the client id is free. */
    private void close() {
        EdgeSession session = context().session();
        edge.pauseReads();
        sessions.keySet().forEach(this::endLinks);
        session.leave(done -> connection.close());
    }

    void closed() {
        if (heartbeat != null) heartbeat.cancel(false);
        sessions.values().forEach(links -> links.forEach(AmqpLink::releaseBuffers));
    }
}
