package org.larchmq.server.operation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.session.TraceEvent.Type;

/** Folds repeated deliveries of a message that the same consumer has returned with the same cause into one pair of events. */
@NullMarked
final class TimelineFolding {
    private static final int MIN_REPEATS = 3;

    private final List<TraceEvent> events;
    /** By the index of the event, which keeps the order of events within one millisecond. */
    private final Map<Integer, Entry> entries = new TreeMap<>();

    /** @param count how many events this stands for */
    record Entry(TraceEvent event, String detail, int count) {}

    private TimelineFolding(List<TraceEvent> events) {
        this.events = events;
    }

    /** A folded pair has the time of its first delivery and of its last return. @param events oldest first */
    static List<Entry> fold(List<TraceEvent> events) {
        Map<List<Object>, List<Integer>> histories = new LinkedHashMap<>();
        for (int i = 0; i < events.size(); i++) {
            TraceEvent event = events.get(i);
            List<Object> copy = List.of(event.id(), event.kind(), event.destination(), event.subscription());
            histories.computeIfAbsent(copy, absent -> new ArrayList<>()).add(i);
        }
        TimelineFolding folding = new TimelineFolding(events);
        histories.values().forEach(folding::add);
        return List.copyOf(folding.entries.values());
    }

    private void add(List<Integer> indexes) {
        List<TraceEvent> history = indexes.stream().map(events::get).toList();
        for (int at = 0; at < history.size(); ) {
            TraceEvent first = history.get(at);
            int repeats = repeats(history, at);
            if (repeats < MIN_REPEATS) {
                entries.put(indexes.get(at++), new Entry(first, first.detail(), 1));
                continue;
            }
            int last = at + 2 * repeats - 1;
            String lastAttempt = history.get(last - 1).detail();
            String attempts = lastAttempt.equals(first.detail()) ? lastAttempt : first.detail() + " to " + lastAttempt;
            entries.put(indexes.get(at), new Entry(first, attempts, repeats));
            entries.put(
                    indexes.get(last),
                    new Entry(history.get(last), history.get(last).detail(), repeats));
            at = last + 1;
        }
    }

    /** Counts the pairs from {@code from} on that are like the first. */
    private static int repeats(List<TraceEvent> history, int from) {
        int at = from;
        while (at + 1 < history.size()
                && history.get(at).type() == Type.DELIVERED
                && history.get(at + 1).type() == Type.RETURNED
                && history.get(at).consumer().equals(history.get(from).consumer())
                && history.get(at + 1).detail().equals(history.get(from + 1).detail())) at += 2;
        return (at - from) / 2;
    }
}
