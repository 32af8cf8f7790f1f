package org.larchmq.protocol.rocketmq.grpc;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;

/** The status codes of {@code apache.rocketmq.v2.Code} that the broker uses. */
@NullMarked
enum Status {
    OK(20_000),
    MULTIPLE_RESULTS(30_000),
    BAD_REQUEST(40_000),
    INVALID_TRANSACTION_ID(40_008),
    ILLEGAL_FILTER_EXPRESSION(40_010),
    INVALID_RECEIPT_HANDLE(40_013),
    CLIENT_ID_REQUIRED(40_017),
    UNAUTHORIZED(40_100),
    FORBIDDEN(40_300),
    MESSAGE_NOT_FOUND(40_401),
    TOPIC_NOT_FOUND(40_402),
    MESSAGE_BODY_TOO_LARGE(41_301),
    TOO_MANY_REQUESTS(42_900),
    INTERNAL_SERVER_ERROR(50_001),
    UNSUPPORTED(50_500);
    private static final int CODE = 1, MESSAGE = 2;

    private final int number;

    Status(int number) {
        this.number = number;
    }

    static Status of(ErrorCode code) {
        return switch (code) {
            case PROTOCOL, ILLEGAL_STATE, SUBSCRIPTION_IN_USE, SUBSCRIPTION_CONFLICT -> BAD_REQUEST;
            case AUTHENTICATION -> UNAUTHORIZED;
            case AUTHORIZATION -> FORBIDDEN;
            case INVALID_CLIENT_ID -> CLIENT_ID_REQUIRED;
            case INVALID_DESTINATION -> TOPIC_NOT_FOUND;
            case INVALID_SELECTOR -> ILLEGAL_FILTER_EXPRESSION;
            case MESSAGE_TOO_LARGE -> MESSAGE_BODY_TOO_LARGE;
            case DISK_FULL, MEMORY_FULL, LIMIT_REACHED -> TOO_MANY_REQUESTS;
            case TRANSACTION_UNKNOWN -> INVALID_TRANSACTION_ID;
            case UNSUPPORTED -> UNSUPPORTED;
            default -> INTERNAL_SERVER_ERROR;
        };
    }

    ProtoWriter encode(String text) {
        return new ProtoWriter().number(CODE, number).string(MESSAGE, text);
    }

    /** Starts a response with this status. */
    ProtoWriter response(String text) {
        return new ProtoWriter().message(GrpcCall.STATUS_FIELD, encode(text));
    }

    ProtoWriter response() {
        return response(name());
    }
}
