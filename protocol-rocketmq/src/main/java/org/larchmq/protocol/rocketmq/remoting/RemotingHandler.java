package org.larchmq.protocol.rocketmq.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.connection.ProtocolHandler;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Heartbeat;
import org.larchmq.protocol.rocketmq.client.RequestAuthenticator;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.emulation.EmulationState;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeSession;

/** Decodes, authenticates and dispatches a connection's requests. Each user on the connection has one session. */
@NullMarked
final class RemotingHandler implements ProtocolHandler {
    private record UserSession(
            AdminRequests admin, RetryRequests retries, ProducerRequests producers, ConsumerRequests consumers) {}

    private final EdgeConnection connection;
    private final RocketMqSettings settings;
    private final EmulationState emulation;
    private final AdminServices admin;
    private final CommandWriter out;
    private final RequestAuthenticator authenticator;
    private final Map<String, UserSession> sessions = new HashMap<>(2);
    private final ArrayDeque<Runnable> beforeFlush = new ArrayDeque<>(0);

    RemotingHandler(
            EdgeConnection connection, RocketMqSettings settings, EmulationState emulation, AdminServices admin) {
        this.admin = admin;
        this.emulation = emulation;
        this.connection = connection;
        this.settings = settings;
        this.out = new CommandWriter(connection);
        this.authenticator = new RequestAuthenticator(connection);
    }

    @Override
    public int frameBytes(ByteBuf in) {
        return in.readableBytes() < Long.BYTES
                ? 0
                : Command.frameBytes(in.getLong(in.readerIndex()), settings.maxRequestBytes());
    }

    @Override
    public void frame(ByteBuf frame) {
        Command request = Command.decode(ByteBuffer.wrap(ByteBufUtil.getBytes(frame)));
        if ((request.flag() & Command.RESPONSE) != 0) {
            out.completeCall(request.opaque(), request);
            return;
        }
        Response response = out.responseTo(request);
        response.attempt(() -> {
            switch (request.code()) {
                case RequestCode.GET_ROUTE ->
                    nameServer(request).route(request.fields().text("topic"), connection, response);
                case RequestCode.GET_CLUSTER_INFO ->
                    response.succeedWithJson(nameServer(request).cluster());
                default -> dispatch(session(authenticate(request)), request, response);
            }
        });
    }

    /** Routes reveal no messages, and clients would report a refusal as a missing topic. So a login only keeps the connection open. */
    private NameServer nameServer(Command request) {
        try {
            authenticate(request);
        } catch (ProtocolException refused) {
            // logged and audited; the client learns of it at its first request to the broker
        }
        return NameServer.of(settings, connection.route().dialled());
    }

    private Caller authenticate(Command request) {
        return authenticator.authenticate(request.fields().text("AccessKey"), request::isSignedWith);
    }

    private UserSession session(Caller caller) {
        return sessions.computeIfAbsent(caller.user(), user -> {
            EdgeSession session = connection.openSession(caller, "RocketMQ remoting");
            return new UserSession(
                    new AdminRequests(connection, session, caller, settings, out, admin),
                    new RetryRequests(session),
                    new ProducerRequests(connection, session, settings, out),
                    new ConsumerRequests(connection, session, settings, out, beforeFlush::add, emulation));
        });
    }

    private static void dispatch(UserSession session, Command request, Response response) {
        switch (request.code()) {
            case RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2 -> {
                SendRequest send = new SendRequest(request);
                if (!send.isCopyOfFailure()) session.producers.send(send, response);
                else if (!session.retries.sendCopy(send, response)) session.consumers.sentCopy(send, response);
            }
            case RequestCode.CONSUMER_SEND_MESSAGE_BACK -> {
                var subscribed = session.consumers.topicsOf(request.fields().text("group"));
                if (!session.retries.sendBack(request.fields(), subscribed, response))
                    session.consumers.dispatch(request, response);
            }
            case RequestCode.END_TRANSACTION -> session.producers.endTransaction(request.fields(), response);
            case RequestCode.RECALL_MESSAGE -> session.producers.recall(request.fields(), response);
            case RequestCode.CREATE_TOPIC -> {
                if (Topics.isQueue(request.fields().text("topic"))) {
                    session.admin.checkQueueOptions(request.fields());
                    session.producers.createQueue(request.fields(), response);
                } else {
                    session.admin.dispatch(request, response);
                }
            }
            case RequestCode.HEARTBEAT -> heartbeat(session, request, response);
            case RequestCode.UNREGISTER_CLIENT -> {
                session.admin.unregister(request.fields());
                session.producers.register(request.fields().text("producerGroup"), false);
                session.consumers.unregister(request.fields().text("consumerGroup"), response);
            }
            default -> {
                if (!session.admin.dispatch(request, response)) session.consumers.dispatch(request, response);
            }
        }
    }

    /**
     * The broker does not offer to keep subscriptions between heartbeats of version 2, because a new connection needs them. A client
     * that still omits them, after meeting RocketMQ at this address, is asked for them.
     */
    private static void heartbeat(UserSession session, Command request, Response response) {
        Json body = Json.parse(request.body());
        Heartbeat heartbeat = Heartbeat.decode(body);
        session.admin.heartbeat(request, heartbeat, session.consumers);
        heartbeat.producerGroups().forEach(group -> session.producers.register(group, true));
        if (Boolean.parseBoolean(body.text("withoutSub"))) response.succeed(Map.of("IS_SUB_CHANGE", true));
        else session.consumers.heartbeat(heartbeat, request, response);
    }

    @Override
    public void flush() {
        while (!beforeFlush.isEmpty() && connection.isOpen())
            beforeFlush.remove().run();
        out.flush();
    }

    @Override
    public void closing(ErrorCode code, String why) {
        out.connectionError(new Answer.Refused(code, why));
    }

    @Override
    public void closed() {
        sessions.values().forEach(session -> session.consumers.close());
        sessions.values().forEach(session -> session.admin.close());
        out.abortCalls();
        out.flush();
    }
}
