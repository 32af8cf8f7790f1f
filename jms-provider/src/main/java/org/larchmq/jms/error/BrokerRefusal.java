package org.larchmq.jms.error;

import org.larchmq.message.ErrorCode;

/** The broker's own words, as the cause and linked exception of the exception that an application catches. */
@SuppressWarnings("deprecation")
public final class BrokerRefusal extends Exception implements FormerErrorCode {
    private final ErrorCode code;

    public BrokerRefusal(ErrorCode code, String text) {
        super(code.text() + ": " + text, null, false, false);
        this.code = code;
    }

    /** @deprecated pass an {@link ErrorCode} */
    @Deprecated
    public BrokerRefusal(org.larchmq.wire.ErrorCode code, String text) {
        this(ErrorCode.of(code.number()), text);
    }

    @Override
    public ErrorCode code() {
        return code;
    }
}
