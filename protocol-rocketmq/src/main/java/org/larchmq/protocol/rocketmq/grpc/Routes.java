package org.larchmq.protocol.rocketmq.grpc;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;

/** Answers route queries with one queue at the endpoints that the client asked, so that any broker or load balancer serves. */
@NullMarked
final class Routes {
    /** Fields of the requests and responses. */
    static final int TOPIC = 1;

    private static final int ROUTE_ENDPOINTS = 2, ASSIGNMENT_ENDPOINTS = 3, RESULTS = 2, ASSIGNED_QUEUE = 1;
    /** Fields of {@code MessageQueue} and {@code Broker}. */
    private static final int PERMISSION = 3, BROKER = 4, ACCEPTED_TYPES = 5, BROKER_NAME = 1, BROKER_ENDPOINTS = 3;

    private static final int READ_WRITE = 4;
    private static final byte PRIORITY_TYPE = 6;

    private Routes() {}

    static ProtoWriter route(ProtoMessage request, Sdk sdk) {
        ProtoWriter queue = queue(request, ROUTE_ENDPOINTS);
        if (sdk.needsPriorityInRoutes()) queue.bytes(ACCEPTED_TYPES, ByteBuffer.wrap(new byte[] {PRIORITY_TYPE}));
        return Status.OK.response().message(RESULTS, queue);
    }

    static ProtoWriter assignment(ProtoMessage request) {
        return Status.OK
                .response()
                .message(RESULTS, new ProtoWriter().message(ASSIGNED_QUEUE, queue(request, ASSIGNMENT_ENDPOINTS)));
    }

    private static ProtoWriter queue(ProtoMessage request, int endpointsField) {
        byte[] types = {GrpcMessages.NORMAL, GrpcMessages.FIFO, GrpcMessages.DELAY, GrpcMessages.TRANSACTION};
        return new ProtoWriter()
                .bytes(TOPIC, request.bytes(TOPIC))
                .number(PERMISSION, READ_WRITE)
                .message(
                        BROKER,
                        new ProtoWriter()
                                .string(BROKER_NAME, RocketMqSettings.BROKER_NAME)
                                .bytes(BROKER_ENDPOINTS, request.bytes(endpointsField)))
                .bytes(ACCEPTED_TYPES, ByteBuffer.wrap(types));
    }
}
