package org.larchmq.broker.state;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.broker.journal.FirstOffset;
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

    private record Kept(
            int destinationId,
            int priority,
            long queueOffset,
            long physicalOffset,
            int entryBytes,
            int tagHash,
            int flags) {}

    /** The messages of a transaction, and the offsets that its commit has assigned. */
    record Commit(List<StagedMessage> staged, List<FirstOffset> offsets) {
        /** Whether it has offsets in a destination that none of the messages was sent to, as in a wildcard pattern. */
        boolean hasOtherDestinations() {
            return offsets.stream()
                    .anyMatch(first -> !first.isEnd()
                            && staged.stream().noneMatch(message -> message.destinationId() == first.destinationId()));
        }

        long messagesFrom(FirstOffset first) {
            for (FirstOffset end : offsets) {
                if (end.endedDestinationId() == first.destinationId() && end.priority() == first.priority())
                    return end.queueOffset() - first.queueOffset();
            }
            return 1;
        }
    }

    /** Removes all destinations, which are stand-ins, and remembers their messages. */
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
        int id = lane.destination().id();
        EarlyRows.Visitor keep = (at, physicalOffset, entryBytes, tagHash, flags) ->
                kept.add(new Kept(id, lane.priority(), at, physicalOffset, entryBytes, tagHash, flags));
        Row row = new Row();
        for (long at = lane.logged().startOffset(); at < lane.logged().endOffset(); at++) {
            if (lane.readIfAny(at, row))
                keep.row(at, row.physicalOffset(), row.sizeBytes(), row.tagHash(), row.flags());
        }
        lane.drainEarly(keep);
    }

    /** Skips a pattern unless all its messages are there, since they would otherwise get the wrong offsets. */
    private List<Kept> inPatterns(Commit commit) {
        List<Kept> found = new ArrayList<>();
        for (FirstOffset first : commit.offsets) {
            Destination pattern = first.isEnd() ? null : directory.find(first.destinationId());
            if (pattern == null || !pattern.isPattern()) continue;
            List<StagedMessage> matching = commit.staged.stream()
                    .filter(message -> message.deliverAtMillis() == 0
                            && message.priority() == first.priority()
                            && directory
                                    .patternsMatching(message.destinationId())
                                    .contains(pattern))
                    .toList();
            if (matching.size() != commit.messagesFrom(first)) continue;
            long at = first.queueOffset();
            for (StagedMessage each : matching) {
                int flags = RowFlags.of(each.isVolatile(), each.mayExpire(), each.keyHash());
                found.add(new Kept(
                        pattern.id(),
                        first.priority(),
                        at++,
                        each.physicalOffset(),
                        each.entryBytes(),
                        each.tagHash(),
                        flags));
            }
        }
        return found;
    }

    /** Gives the destinations of the head those messages for which they still wait. */
    void handOver(List<Commit> commits) {
        // first, so that a relocated copy replaces its original
        kept.addAll(
                0,
                commits.stream().flatMap(commit -> inPatterns(commit).stream()).toList());
        for (Kept message : kept) {
            Destination real = directory.find(message.destinationId);
            Lane lane = real == null ? null : real.lane(message.priority);
            if (lane == null || !lane.isWaiting(message.queueOffset)) continue;
            lane.addEarly(
                    message.queueOffset, message.physicalOffset, message.entryBytes, message.tagHash, message.flags);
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
