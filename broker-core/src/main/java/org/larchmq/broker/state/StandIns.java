package org.larchmq.broker.state;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.store.queue.Row;

/**
 * Takes the messages of stand-in queues to their real destinations, when a later segment's head tells what repair has given up
 * of an earlier one. Used for one head. Shard thread only.
 */
final class StandIns {
    private final Directory directory;
    private final Schedule schedule;
    private final long headMillis;
    private final List<Destination> standIns;
    private final List<Kept> kept = new ArrayList<>();

    private record Kept(int destinationId, int priority, long queueOffset, Row row) {}

    /** Removes all destinations, which are stand-ins, and remembers what waits in them. */
    StandIns(Directory directory, Queues queues, Schedule schedule) {
        this.directory = directory;
        this.schedule = schedule;
        this.headMillis = queues.entryMillis();
        this.standIns = List.copyOf(directory.all());
        for (Destination standIn : standIns) {
            for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                if (standIn.lane(priority) != null) keep(standIn.lane(priority));
            }
            directory.remove(standIn);
            queues.remove(standIn);
        }
        directory.written(); // their ids come back, and no checkpoint has had them
    }

    private void keep(Lane lane) {
        for (long at = lane.nextWaiting(0); at < lane.logged().endOffset(); at = lane.nextWaiting(at + 1)) {
            Row row = new Row();
            lane.logged().read(at, row);
            kept.add(new Kept(lane.destination().id(), lane.priority(), at, row));
        }
    }

    /** Gives the destinations of the head those messages for which they still wait. */
    void handOver() {
        for (Kept message : kept) {
            Destination real = directory.find(message.destinationId);
            Lane lane = real == null ? null : real.lane(message.priority);
            if (lane == null || !lane.isWaiting(message.queueOffset)) continue;
            Row row = message.row;
            lane.addEarly(message.queueOffset, row.physicalOffset(), row.sizeBytes(), row.tagHash(), row.flags());
            if (lane.isRetained(message.queueOffset)) { // its time is known only to the entry
                real.retention().index(message.priority).addTime(message.queueOffset, 0, headMillis);
            }
        }
        for (Destination standIn : standIns) {
            Destination real = directory.find(standIn.id());
            if (real == null) schedule.remove(standIn);
            else real.addDelayed(standIn.delayedMessages());
        }
    }
}
