package org.larchmq.samples.spring;

import io.micrometer.tracing.Tracer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/** What has happened to each order. Adding an event is idempotent, because a listener can see a message again. */
@NullMarked
@Repository
class History {
    record Event(String event, String traceId) {}

    private final JdbcClient database;
    private final Tracer tracer;

    History(JdbcClient database, Tracer tracer) {
        this.database = database;
        this.tracer = tracer;
    }

    void add(long order, String event) {
        var span = tracer.currentSpan();
        database.sql("MERGE INTO history (order_id, event, trace_id) KEY (order_id, event) VALUES (?, ?, ?)")
                .params(order, event, span == null ? "" : span.context().traceId())
                .update();
    }

    List<Event> of(long order) {
        return database.sql("SELECT event, trace_id FROM history WHERE order_id = ? ORDER BY id")
                .param(order)
                .query((row, number) -> new Event(row.getString(1), row.getString(2)))
                .list();
    }
}
