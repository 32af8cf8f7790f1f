package org.larchmq.protocol.rocketmq.remoting;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;

/** The response codes that the broker uses. */
@NullMarked
final class ResponseCode {
    static final int SUCCESS = 0;
    static final int SYSTEM_ERROR = 1;
    static final int SYSTEM_BUSY = 2;
    static final int NOT_SUPPORTED = 3;
    static final int MESSAGE_ILLEGAL = 13;
    static final int SERVICE_NOT_AVAILABLE = 14;
    static final int NO_PERMISSION = 16;
    static final int TOPIC_NOT_EXIST = 17;
    static final int PULL_NOT_FOUND = 19;
    static final int PULL_OFFSET_MOVED = 21;
    static final int SUBSCRIPTION_PARSE_FAILED = 23;
    static final int SUBSCRIPTION_NOT_EXIST = 24;

    private ResponseCode() {}

    static int of(ErrorCode code) {
        return switch (code) {
            case AUTHENTICATION, AUTHORIZATION -> NO_PERMISSION;
            case PROTOCOL, MESSAGE_TOO_LARGE -> MESSAGE_ILLEGAL;
            case INVALID_DESTINATION -> TOPIC_NOT_EXIST;
            case INVALID_SELECTOR -> SUBSCRIPTION_PARSE_FAILED;
            case SUBSCRIPTION_UNKNOWN, CONSUMER_UNKNOWN -> SUBSCRIPTION_NOT_EXIST;
            case LIMIT_REACHED, MEMORY_FULL -> SYSTEM_BUSY;
            case DISK_FULL, STOPPING, NOT_LEADER, SHARD_UNAVAILABLE -> SERVICE_NOT_AVAILABLE;
            case UNSUPPORTED -> NOT_SUPPORTED;
            default -> SYSTEM_ERROR;
        };
    }
}
