package org.larchmq.broker.query;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.larchmq.broker.session.Views.Page;

/**
 * Picks one page out of objects that are offered in any order, in memory for that page only. The order is by falling figure,
 * then by name, then by number. A page begins after the rank of the last item before it, so that deletions skip nothing.
 */
public final class Ranking<T> {
    private final int limit;
    private final Rank after; // null for the first page
    private final TreeMap<Rank, T> best = new TreeMap<>();
    private Rank last; // null until the page is full and another item was offered
    private long total;

    private record Rank(long figure, String name, long number) implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            if (figure != other.figure) return Long.compare(other.figure, figure);
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : Long.compare(number, other.number);
        }
    }

    /** @throws IllegalArgumentException when the text is not the end of a page */
    public Ranking(String after, int limit) {
        this.limit = limit;
        String[] parts = after.split(":", 3);
        try {
            this.after =
                    after.isEmpty() ? null : new Rank(Long.parseLong(parts[0]), parts[2], Long.parseLong(parts[1]));
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException(
                    "'" + after + "' is not a valid page cursor; pass 'next' of the previous page", e);
        }
    }

    public void offer(long figure, String name, long number, T item) {
        total++;
        Rank rank = new Rank(figure, name, number);
        if (after != null && rank.compareTo(after) <= 0 || last != null && rank.compareTo(last) > 0) return;
        best.put(rank, item);
        if (best.size() <= limit) return;
        best.pollLastEntry();
        last = best.lastKey();
    }

    public Page<T> page() {
        String next = last == null ? "" : last.figure + ":" + last.number + ":" + last.name;
        return new Page<>(List.copyOf(best.values()), next, Optional.of(total));
    }
}
