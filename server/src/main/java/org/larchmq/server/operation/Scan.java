package org.larchmq.server.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.server.monitor.Words;

/** Strings the slices of a list together, for a bounded time. */
final class Scan {
    private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int SLICE_ITEMS = 500;

    private final long began = System.nanoTime();
    private final long mostNanos;

    Scan() {
        this(MOST_NANOS);
    }

    Scan(long mostNanos) {
        this.mostNanos = mostNanos;
    }

    /** Reads one slice, which may be empty although others follow. */
    interface Source<T> {
        Page<T> slice(String from, int most);

        default Source<T> filter(Predicate<T> isWanted) {
            return (from, most) -> {
                Page<T> all = slice(from, most);
                return new Page<>(all.items().stream().filter(isWanted).toList(), all.next(), Optional.empty());
            };
        }
    }

    /** Visits at most so many items; returns where to go on, or the empty text at the end of the list. */
    <T> String visit(Source<T> source, String from, long most, Consumer<T> visitor) {
        String next = from;
        long left = most;
        do {
            Page<T> slice = source.slice(next, (int) Math.min(left, SLICE_ITEMS));
            slice.items().forEach(visitor);
            left -= slice.items().size();
            next = slice.next();
        } while (!next.isEmpty() && left > 0 && !isOver());
        return next;
    }

    boolean isOver() {
        return System.nanoTime() - began >= mostNanos;
    }

    static <T> Page<T> page(Source<T> source, String from, int limit) {
        List<T> items = new ArrayList<>();
        String next = new Scan().visit(source, from, limit, items::add);
        return new Page<>(items, next, Optional.empty());
    }

    /** @param isAll false when the time was over before the end */
    record Count(long messages, boolean isAll) {
        @Override
        public String toString() {
            return (isAll ? "" : "at least ") + Words.count(messages, "message");
        }
    }

    static Count count(Source<?> source, String from) {
        AtomicLong found = new AtomicLong();
        String next = new Scan().visit(source, from, Long.MAX_VALUE, item -> found.incrementAndGet());
        return new Count(found.get(), next.isEmpty());
    }
}
