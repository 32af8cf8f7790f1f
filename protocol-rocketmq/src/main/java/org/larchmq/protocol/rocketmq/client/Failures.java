package org.larchmq.protocol.rocketmq.client;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Converts between the two forms of a refusal, and formats it for clients. */
@NullMarked
public final class Failures {
    private Failures() {}

    public static Answer.Refused refusal(ProtocolException cause) {
        return new Answer.Refused(cause.code(), String.valueOf(cause.getMessage()));
    }

    public static ProtocolException notRegistered() {
        return new ProtocolException(
                ErrorCode.CONSUMER_UNKNOWN,
                "the consumer is not registered on this connection until its next heartbeat");
    }

    public static String text(Answer.Refused refusal) {
        return refusal.code().text() + ": " + refusal.why();
    }

    /** Returns the outcome in the broker's report about a transactional or scheduled message. */
    static String outcome(Answer answer) {
        String lines = answer instanceof Answer.Report report ? report.lines() : "";
        for (String field : lines.strip().split("\t", -1)) {
            if (field.startsWith("outcome=")) return field.substring(field.indexOf('=') + 1);
        }
        return "unknown";
    }
}
