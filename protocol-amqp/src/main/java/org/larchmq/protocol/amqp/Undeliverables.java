package org.larchmq.protocol.amqp;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ScheduleRequest.MessageId;

/** The latest messages that a connection's links have called undeliverable here (specification 3.4.5). */
@NullMarked
final class Undeliverables {
    private static final int MAX_ENTRIES = 100_000;

    /** @param link compared by identity; a token, so that an entry does not keep a detached link in memory */
    private record Entry(Object link, MessageId message) {}

    private final Set<Entry> entries = new LinkedHashSet<>();

    void add(Object link, MessageId message) {
        entries.add(new Entry(link, message));
        if (entries.size() > MAX_ENTRIES) entries.remove(entries.iterator().next());
    }

    boolean contains(Object link, MessageId message) {
        return !entries.isEmpty() && entries.contains(new Entry(link, message));
    }
}
