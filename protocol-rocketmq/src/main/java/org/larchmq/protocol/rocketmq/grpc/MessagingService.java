package org.larchmq.protocol.rocketmq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http2.Http2Headers;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Caller;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.RequestAuthenticator;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;

/** Authenticates a connection's calls and dispatches them to its clients. Any call may be a client's first. */
@NullMarked
final class MessagingService {
    private static final String PATH = "/apache.rocketmq.v2.MessagingService/";
    private static final Pattern AUTHORIZATION = Pattern.compile(
            "MQv2-HMAC-SHA1 +Credential=([^,/]*+)[^,]*+, *+SignedHeaders=[^,]*+, *+Signature=(\\p{XDigit}{40})");
    /** The SDKs send a heartbeat every 10 to 30 s. A client may vanish from a connection that it shares. */
    private static final long SWEEP_MILLIS = 120_000;

    private record ClientKey(String user, String clientId) {}

    private final EdgeConnection connection;
    private final RocketMqSettings settings;
    private final Executor beforeFlush;
    private final RequestAuthenticator authenticator;
    private final Map<ClientKey, GrpcClient> clients = new HashMap<>(2);
    private Future<?> sweep;

    MessagingService(EdgeConnection connection, RocketMqSettings settings, Executor beforeFlush) {
        this.connection = connection;
        this.settings = settings;
        this.beforeFlush = beforeFlush;
        this.authenticator = new RequestAuthenticator(connection);
        this.sweep = connection.schedule(this::endSilentClients, SWEEP_MILLIS);
    }

    /** Runs before any of the request is buffered. */
    void start(GrpcCall call, Http2Headers headers) {
        String path = String.valueOf(headers.path());
        if (!path.startsWith(PATH)) {
            call.rejectService();
            return;
        }
        String method = path.substring(PATH.length());
        call.attempt(() -> {
            Caller caller = authenticate(headers);
            var key = new ClientKey(caller.user(), Names.checkClientId(header(headers, "x-mq-client-id")));
            GrpcClient client = clients.computeIfAbsent(
                    key,
                    absent -> new GrpcClient(
                            connection,
                            connection.openDetachableSession(
                                    caller,
                                    "RocketMQ " + header(headers, "x-mq-language") + " "
                                            + header(headers, "x-mq-client-version")),
                            Sdk.of(header(headers, "x-mq-language")),
                            settings,
                            beforeFlush));
            call.setTimeout(header(headers, "grpc-timeout"));
            call.onRequest(method.equals("Telemetry"), request -> {
                client.checkActive();
                if (method.equals("NotifyClientTermination")) terminate(key, client, call);
                else dispatch(method, client, request, call);
            });
        });
    }

    private static void dispatch(String method, GrpcClient client, ProtoMessage request, GrpcCall call) {
        switch (method) {
            case "SendMessage" -> client.producer().send(request, call);
            case "EndTransaction" -> client.producer().endTransaction(request, call);
            case "RecallMessage" -> client.producer().recall(request, call);
            case "ReceiveMessage" -> client.consumer().receive(request, call);
            case "AckMessage" -> client.consumer().acknowledge(request, call);
            case "ChangeInvisibleDuration" -> client.consumer().changeInvisibleDuration(request, call);
            case "ForwardMessageToDeadLetterQueue" -> client.consumer().deadLetter(request, call);
            case "QueryRoute" -> client.queryRoute(request, call);
            case "QueryAssignment" -> call.respond(Routes.assignment(request));
            case "Telemetry" -> client.telemetry(request, call);
            case "Heartbeat" -> call.succeed();
            default ->
                throw new ProtocolException(
                        ErrorCode.UNSUPPORTED,
                        method + " is not supported; use a producer, push consumer or simple consumer");
        }
    }

    /** Only the date is signed. It is not compared with the clock, because the Java SDK labels local time as UTC. */
    private Caller authenticate(Http2Headers headers) {
        String authorization = header(headers, "authorization");
        if (authorization.isEmpty()) return authenticator.authenticate("", mac -> false);
        Matcher fields = AUTHORIZATION.matcher(authorization);
        if (!fields.matches())
            throw new ProtocolException(
                    ErrorCode.AUTHENTICATION, "the authorization header is not an MQv2-HMAC-SHA1 signature");
        byte[] date = header(headers, "x-mq-date-time").getBytes(UTF_8);
        return authenticator.authenticate(
                fields.group(1),
                mac -> MessageDigest.isEqual(mac.doFinal(date), HexFormat.of().parseHex(fields.group(2))));
    }

    private static String header(Http2Headers headers, String name) {
        return headers.get(name, "").toString();
    }

    private void terminate(ClientKey key, GrpcClient client, GrpcCall call) {
        clients.remove(key);
        client.terminate(call::succeed);
    }

    private void endSilentClients() {
        if (clients.size() > 1) clients.values().removeIf(GrpcClient::endIfSilent);
        sweep = connection.schedule(this::endSilentClients, SWEEP_MILLIS);
    }

    void closed() {
        sweep.cancel(false);
        clients.values().forEach(GrpcClient::release);
    }
}
