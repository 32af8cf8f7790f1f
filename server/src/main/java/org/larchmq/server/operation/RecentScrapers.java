package org.larchmq.server.operation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.larchmq.broker.access.AddressGroup;
import org.larchmq.broker.access.Caller;

/**
 * Remembers who has scraped with a password in this hour. A scraper logs in every few seconds, and a line for each login would
 * push everything else out of the audit file. Any thread.
 */
final class RecentScrapers {
    static final int MOST = 1_000;

    private final Set<List<String>> seen = new HashSet<>();
    private long hour;

    /** Returns whether this user is new at this address. Scrapers past {@link #MOST} are new each time. */
    synchronized boolean add(Caller caller, long nowNanos) {
        long nowHour = Math.floorDiv(nowNanos, TimeUnit.HOURS.toNanos(1));
        if (nowHour != hour) seen.clear();
        hour = nowHour;
        List<String> scraper = List.of(caller.user(), AddressGroup.of(caller));
        return seen.size() < MOST ? seen.add(scraper) : !seen.contains(scraper);
    }
}
