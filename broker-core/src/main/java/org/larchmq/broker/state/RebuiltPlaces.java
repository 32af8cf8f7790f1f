package org.larchmq.broker.state;

import org.larchmq.store.queue.Row;

/**
 * Places of the consume queues that the log's entries alone do not give, after the state was rebuilt from the log: those of
 * messages that were moved to the log's end, which come before the first place that the log knows, and those whose entries
 * are gone. Shard thread only.
 */
final class RebuiltPlaces {
    private final Directory directory;
    private final Queues queues;
    private final LargeMessages large;
    private final long logStart;

    RebuiltPlaces(Directory directory, Queues queues, LargeMessages large, long logStart) {
        this.large = large;
        this.logStart = logStart;
        this.directory = directory;
        this.queues = queues;
    }

    /**
     * Messages that should be there but whose entries are not in the log.
     * Returns how many; they are settled so that nobody waits for them.
     */
    long settleMissing() {
        long missing = 0;
        for (Destination destination : directory.all()) {
            for (Lane lane : destination.lanes()) {
                long beforeStart = placeEarly(lane);
                // without the snapshot, nothing tells these from the messages that were consumed before the log starts
                missing += destination.hasUnknownStart() ? settleEmpty(lane) : beforeStart;
            }
            destination.hasUnknownStart(false);
        }
        return missing;
    }

    /**
     * Messages that were moved in the log have places before those that the log's first segment knows.
     *
     * @return the number of the other unsettled places before those
     */
    private long placeEarly(Lane lane) {
        long start = lane.logged().startOffset();
        if (lane.hasEarly()) lane.forgetEarlyUnless(lane::isWaiting);
        if (!lane.hasEarly()) return settle(lane, 0, start);
        long missing = 0;
        long from = 0;
        for (long place : lane.placesOfEarly()) {
            if (place >= start) break;
            missing += settle(lane, from, place);
            from = place + 1;
        }
        missing += settle(lane, from, start);
        lane.placeEarly(queues.store().create(lane.logged().queueId()));
        directory.markChanged(lane.destination());
        return missing;
    }

    /**
     * Settles the offsets that have got no message, and returns their number. Also settles those whose messages lie before the
     * log: subscriptions have consumed them, whose acknowledgements a stand-in does not get.
     */
    private long settleEmpty(Lane lane) {
        long missing = 0;
        Row row = new Row();
        for (long at = lane.nextWaiting(0); at < lane.logged().endOffset(); at = lane.nextWaiting(at + 1)) {
            if (!lane.readIfAny(at, row)) missing += settle(lane, at, at + 1);
            else if (large.beginOf(row.physicalOffset()) < logStart) settle(lane, at, at + 1);
        }
        return missing;
    }

    private long settle(Lane lane, long from, long end) {
        if (from >= end) return 0;
        long missing = 0;
        for (Subscription subscription : lane.destination().holders()) {
            Cursor cursor = subscription.logged(lane.priority()); // one that was never used waits for everything
            missing += cursor.unsettled(from, end);
            cursor.settle(from, end - from);
        }
        if (missing > 0) directory.markChanged(lane.destination());
        return missing;
    }
}
