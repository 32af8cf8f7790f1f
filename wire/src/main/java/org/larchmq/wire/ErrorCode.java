package org.larchmq.wire;

import java.io.Serializable;
import org.jspecify.annotations.NullMarked;

/**
 * The former name of the error codes. Its constants are those of the current enum, so {@code ==} works across both.
 *
 * @deprecated use {@link org.larchmq.message.ErrorCode}
 */
@Deprecated
@NullMarked
public interface ErrorCode extends Serializable {
    ErrorCode OK = org.larchmq.message.ErrorCode.OK;
    ErrorCode PROTOCOL = org.larchmq.message.ErrorCode.PROTOCOL;
    ErrorCode VERSION = org.larchmq.message.ErrorCode.VERSION;
    ErrorCode AUTHENTICATION = org.larchmq.message.ErrorCode.AUTHENTICATION;
    ErrorCode AUTHORIZATION = org.larchmq.message.ErrorCode.AUTHORIZATION;
    ErrorCode INVALID_CLIENT_ID = org.larchmq.message.ErrorCode.INVALID_CLIENT_ID;
    ErrorCode INVALID_DESTINATION = org.larchmq.message.ErrorCode.INVALID_DESTINATION;
    ErrorCode INVALID_SELECTOR = org.larchmq.message.ErrorCode.INVALID_SELECTOR;
    ErrorCode MESSAGE_TOO_LARGE = org.larchmq.message.ErrorCode.MESSAGE_TOO_LARGE;
    ErrorCode DISK_FULL = org.larchmq.message.ErrorCode.DISK_FULL;
    ErrorCode MEMORY_FULL = org.larchmq.message.ErrorCode.MEMORY_FULL;
    ErrorCode LIMIT_REACHED = org.larchmq.message.ErrorCode.LIMIT_REACHED;
    ErrorCode TRANSACTION_UNKNOWN = org.larchmq.message.ErrorCode.TRANSACTION_UNKNOWN;
    ErrorCode CONSUMER_UNKNOWN = org.larchmq.message.ErrorCode.CONSUMER_UNKNOWN;
    ErrorCode DESTINATION_IN_USE = org.larchmq.message.ErrorCode.DESTINATION_IN_USE;
    ErrorCode STOPPING = org.larchmq.message.ErrorCode.STOPPING;
    ErrorCode INTERNAL = org.larchmq.message.ErrorCode.INTERNAL;
    ErrorCode UNSUPPORTED = org.larchmq.message.ErrorCode.UNSUPPORTED;
    ErrorCode ILLEGAL_STATE = org.larchmq.message.ErrorCode.ILLEGAL_STATE;
    ErrorCode SUBSCRIPTION_IN_USE = org.larchmq.message.ErrorCode.SUBSCRIPTION_IN_USE;
    ErrorCode SUBSCRIPTION_CONFLICT = org.larchmq.message.ErrorCode.SUBSCRIPTION_CONFLICT;
    ErrorCode SUBSCRIPTION_UNKNOWN = org.larchmq.message.ErrorCode.SUBSCRIPTION_UNKNOWN;
    ErrorCode XA_UNKNOWN = org.larchmq.message.ErrorCode.XA_UNKNOWN;
    ErrorCode XA_DUPLICATE = org.larchmq.message.ErrorCode.XA_DUPLICATE;
    ErrorCode XA_PROTOCOL = org.larchmq.message.ErrorCode.XA_PROTOCOL;
    ErrorCode XA_ROLLED_BACK = org.larchmq.message.ErrorCode.XA_ROLLED_BACK;
    ErrorCode XA_HEURISTIC = org.larchmq.message.ErrorCode.XA_HEURISTIC;
    ErrorCode OUTCOME_FORGOTTEN = org.larchmq.message.ErrorCode.OUTCOME_FORGOTTEN;

    String name();

    int ordinal();

    int number();

    String text();

    static ErrorCode of(int number) {
        return org.larchmq.message.ErrorCode.of(number);
    }

    static ErrorCode valueOf(String name) {
        return org.larchmq.message.ErrorCode.valueOf(name);
    }

    static ErrorCode[] values() {
        return org.larchmq.message.ErrorCode.values();
    }
}
