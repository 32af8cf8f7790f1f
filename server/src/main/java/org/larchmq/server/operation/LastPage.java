package org.larchmq.server.operation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.larchmq.broker.query.MessageListing;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.Words;

/** Finds the last matches of a queue. A queue is only read forwards, so each search begins further before its end. */
final class LastPage {
    private static final int WIDENING = 8;

    private LastPage() {}

    /**
     * Returns at most {@code limit} matches in the order of delivery; fewer if the time of the scan is over first.
     *
     * @param unsettled the length of the queue
     * @throws org.larchmq.server.monitor.AdminException TOO_LARGE when the time is over before the first match
     */
    static <T> List<T> find(Scan scan, Scan.Source<T> source, long unsettled, int limit) {
        List<T> found = List.of();
        long searched = 0;
        for (long window = limit; ; window *= WIDENING) {
            Deque<T> last = new ArrayDeque<>();
            String next = scan.visit(source, MessageListing.beforeLast(window), Long.MAX_VALUE, match -> {
                if (last.size() == limit) last.removeFirst();
                last.addLast(match);
            });
            if (!next.isEmpty()) break; // these matches are not the last ones
            found = List.copyOf(last);
            searched = window;
            if (found.size() == limit || window >= unsettled) return found;
        }
        if (!found.isEmpty()) return found;
        if (searched == 0) {
            throw AdminError.TOO_LARGE.because(
                    "the last " + Words.count(limit, "message") + " could not be read in time", "give a lower limit");
        }
        throw AdminError.TOO_LARGE.because(
                "no match is among the last " + Words.count(searched, "message") + ", and the search timed out",
                "browse from the first message or from a time; such a search continues page by page");
    }
}
