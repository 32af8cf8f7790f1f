package org.larchmq.broker.state;

/**
 * Places of the consume queues that the log's entries alone do not give, after the state was rebuilt from the log: those of
 * messages that were moved to the log's end, which come before the first place that the log knows, and those whose entries
 * are gone. Shard thread only.
 */
final class RebuiltPlaces {
    private final Directory directory;
    private final Queues queues;

    RebuiltPlaces(Directory directory, Queues queues) {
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
            missing += placeEarly(destination);
            for (Subscription subscription : destination.holders()) {
                for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                    Lane lane = destination.lane(priority);
                    long start = lane == null ? 0 : lane.logged().startOffset();
                    if (start == 0) continue;
                    Cursor cursor = subscription.logged(priority); // one that was never used waits for everything
                    if (cursor.lowWater() >= start) continue;
                    missing += cursor.unsettled(cursor.lowWater(), start);
                    cursor.settle(cursor.lowWater(), start - cursor.lowWater());
                    directory.markChanged(destination);
                }
            }
        }
        return missing;
    }

    /** Messages that were moved in the log have places before those that the log's first segment knows. */
    private long placeEarly(Destination destination) {
        long missing = 0;
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = destination.lane(priority);
            if (lane == null || !lane.hasEarly()) continue;
            lane.forgetEarlyUnless(lane::isWaiting);
            if (!lane.hasEarly()) continue;
            long end = lane.logged().startOffset();
            long from = 0;
            for (long place : lane.placesOfEarly()) {
                missing += settle(destination, priority, from, place);
                from = place + 1;
            }
            missing += settle(destination, priority, from, end);
            lane.placeEarly(queues.store().create(lane.logged().queueId()));
            directory.markChanged(destination);
        }
        return missing;
    }

    private static long settle(Destination destination, int priority, long from, long end) {
        long missing = 0;
        for (Subscription subscription : destination.holders()) {
            Cursor cursor = subscription.logged(priority);
            missing += cursor.unsettled(from, end);
            cursor.settle(from, end - from);
        }
        return missing;
    }
}
