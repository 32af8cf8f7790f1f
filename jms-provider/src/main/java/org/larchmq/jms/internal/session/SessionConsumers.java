package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.closing.Ending;

/** The consumers that the application has open in a session. Thread-safe. */
@NullMarked
final class SessionConsumers {
    private final Set<LarchConsumer> open = ConcurrentHashMap.newKeySet();
    private final Set<LarchConsumer> withListener = ConcurrentHashMap.newKeySet();
    private volatile boolean lends;

    /** Makes later consumers lend their messages to other sessions. */
    void lend() {
        lends = true;
    }

    boolean lends() {
        return lends;
    }

    void add(LarchConsumer consumer) {
        open.add(consumer);
    }

    void remove(LarchConsumer consumer) {
        open.remove(consumer);
        withListener.remove(consumer);
    }

    void setHasListener(LarchConsumer consumer, boolean hasListener) {
        if (hasListener) withListener.add(consumer);
        else withListener.remove(consumer);
    }

    boolean haveListeners() {
        return !withListener.isEmpty();
    }

    /** Marks all closed, because the session is closing. */
    void markClosed() {
        open.forEach(LarchConsumer::markClosed);
    }

    /** Closes all consumers of a session that stays open. */
    void closeAll() throws JMSException {
        Ending ending = new Ending();
        for (LarchConsumer consumer : open) ending.step(consumer::close);
        ending.end();
    }
}
