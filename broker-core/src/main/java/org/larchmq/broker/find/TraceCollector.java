package org.larchmq.broker.find;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.session.FindQuery;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.trace.TraceBatch;
import org.larchmq.store.log.CommitLog;

/** Collects the events of one page of a trace. A page ends after a whole batch, so it may exceed its limit. */
@NullMarked
final class TraceCollector implements Search.Collector {
    private final CommitLog log;
    private final SearchKey key;
    private final FindQuery query;
    /** By queueOffset, which is the order of recording even after relocation. */
    private final Map<Long, List<TraceEvent>> batches = new TreeMap<>();

    private int count;

    TraceCollector(CommitLog log, SearchKey key, FindQuery query) {
        this.log = log;
        this.key = key;
        this.query = query;
    }

    List<TraceEvent> events() {
        return batches.values().stream().flatMap(List::stream).toList();
    }

    @Override
    public boolean wantsTrace() {
        return true;
    }

    @Override
    public boolean includes(Destination destination) {
        return destination.isTraceTopic();
    }

    @Override
    public boolean isFull() {
        return count >= query.limit();
    }

    @Override
    public void add(Location location) {
        Candidate entry = Objects.requireNonNull(location.entry());
        ByteBuffer payload = log.read(entry.physicalOffset(), entry.entryBytes());
        int at = StoredPayload.messageAt(payload, payload.position());
        if (!TraceBatch.isBatch(payload, at)) return;
        List<TraceEvent> events = TraceBatch.read(payload, at, key::hasHash).stream()
                .filter(event -> query.scope().test(event.kind(), event.destination()))
                .toList();
        batches.put(location.queueOffset(), events);
        count += events.size();
    }
}
