package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.wire.FrameType;

/**
 * A connection's client identifier. The application may set it once, before it uses the connection (specification
 * 6.1.2); asking for information and setting an exception listener do not count as use. Safe from any thread.
 */
final class ClientId {
    private volatile String value;
    private volatile boolean used;

    /** @param configured by the connection factory; empty for none */
    ClientId(String configured) {
        value = configured.isEmpty() ? null : configured;
    }

    /** Null for none. */
    String value() {
        return value;
    }

    /** Takes note that the application has used the connection. */
    void markUsed() {
        used = true;
    }

    /** Does work that does not count as using the connection. */
    <T> T keepingUnused(Unchecked.Call<T> work) throws JMSException {
        boolean before = used;
        T made = work.run();
        used = before;
        return made;
    }

    void set(String id, Link link, int timeoutMillis) throws JMSException {
        if (value != null) throw JmsErrors.illegalState("the connection already has the client id '" + value + "'");
        if (used) throw JmsErrors.illegalState("the client id must be set before the connection is used");
        if (id == null || id.isEmpty()) {
            throw JmsErrors.refused(ErrorCode.INVALID_CLIENT_ID, "the client id is null or empty");
        }
        check(id);
        link.callOrThrow(timeoutMillis, (requestId, out) -> {
            int mark = FrameType.SET_CLIENT_ID.begin(out);
            out.putInt(requestId).putShortString(id);
            FrameType.end(out, mark);
        });
        value = id;
    }

    private static void check(String id) throws JMSException {
        try {
            Names.checkClientId(id);
        } catch (ProtocolException e) {
            throw JmsErrors.refused(e.code(), e.getMessage());
        }
    }
}
