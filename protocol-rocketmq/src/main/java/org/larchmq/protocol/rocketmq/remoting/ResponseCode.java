package org.larchmq.protocol.rocketmq.remoting;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.rocketmq.client.PullReply;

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
    static final int PULL_RETRY_IMMEDIATELY = 20;
    static final int PULL_OFFSET_MOVED = 21;
    static final int QUERY_NOT_FOUND = 22;
    static final int SUBSCRIPTION_PARSE_FAILED = 23;
    static final int SUBSCRIPTION_NOT_EXIST = 24;
    static final int GROUP_NOT_EXIST = 26;
    static final int CONSUMER_NOT_ONLINE = 206;
    static final int SUBSCRIPTION_NOT_LATEST = 25;
    static final int NO_MESSAGE = 208;
    static final int POLLING_TIMEOUT = 210;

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

    static int of(PullReply.Status status) {
        return switch (status) {
            case FOUND -> SUCCESS;
            case NO_NEW_MESSAGE -> PULL_NOT_FOUND;
            case SKIPPED -> PULL_RETRY_IMMEDIATELY;
            case OFFSET_MOVED -> PULL_OFFSET_MOVED;
            case UNAVAILABLE -> SERVICE_NOT_AVAILABLE;
        };
    }
}
