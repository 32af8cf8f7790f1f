package org.larchmq.protocol.amqp;

import java.util.Map;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;

/** Maps the broker's error codes to AMQP's conditions. The description starts with the code. */
@NullMarked
final class Errors {
    /** Descriptions may quote the client, and a frame must fit the smallest limit that clients use. */
    private static final int MAX_DESCRIPTION_CHARS = 400;

    private Errors() {}

    static Answer.Refused refusal(ProtocolException e) {
        return new Answer.Refused(e.code(), String.valueOf(e.getMessage()));
    }

    static ProtocolException unsupported(String what) {
        return new ProtocolException(ErrorCode.UNSUPPORTED, what + " is not supported");
    }

    static ErrorCondition condition(Answer.Refused refused) {
        String condition = switch (refused.code()) {
            case PROTOCOL -> "amqp:decode-error";
            case AUTHENTICATION, AUTHORIZATION -> "amqp:unauthorized-access";
            case INVALID_CLIENT_ID, INVALID_SELECTOR -> "amqp:invalid-field";
            case INVALID_DESTINATION, SUBSCRIPTION_UNKNOWN, CONSUMER_UNKNOWN -> "amqp:not-found";
            case MESSAGE_TOO_LARGE -> "amqp:link:message-size-exceeded";
            case DISK_FULL, MEMORY_FULL, LIMIT_REACHED -> "amqp:resource-limit-exceeded";
            case TRANSACTION_UNKNOWN -> "amqp:transaction:unknown-id";
            case DESTINATION_IN_USE, SUBSCRIPTION_IN_USE, SUBSCRIPTION_CONFLICT -> "amqp:resource-locked";
            case STOPPING, NOT_LEADER -> "amqp:connection:forced";
            case UNSUPPORTED, VERSION -> "amqp:not-implemented";
            case ILLEGAL_STATE -> "amqp:not-allowed";
            default -> "amqp:internal-error";
        };
        String description = refused.code().text() + ": " + Trail.cut(refused.why(), MAX_DESCRIPTION_CHARS);
        if (refused.code() != ErrorCode.INVALID_CLIENT_ID) return new ErrorCondition(condition, description);
        return new ErrorCondition(
                Symbol.valueOf(condition),
                description,
                Map.of(Symbol.valueOf("invalid-field"), Symbol.valueOf("container-id")));
    }

    static Outcome outcome(Answer answer) {
        return answer instanceof Answer.Refused refused
                ? new Rejected().setError(condition(refused))
                : Accepted.getInstance();
    }
}
