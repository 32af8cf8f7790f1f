package org.larchmq.broker.find;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.HalfMessages;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.OpenTransactions;
import org.larchmq.broker.state.Schedule;
import org.larchmq.broker.state.ShardState;
import org.larchmq.store.queue.ConsumeQueue;
import org.larchmq.store.queue.Row;

/** Finds what points at one candidate entry, in bounded steps. */
@NullMarked
final class CandidateResolver {
    private final ShardState state;
    private final Candidate entry;
    private final Predicate<Destination> scope;
    private final Deque<Destination> holders = new ArrayDeque<>();
    private boolean hasStarted;
    private long searchBelow = Long.MAX_VALUE;

    CandidateResolver(ShardState state, Candidate entry, Predicate<Destination> scope) {
        this.state = state;
        this.entry = entry;
        this.scope = scope;
        Destination named = state.destination(entry.destinationId());
        addHolder(named);
        (named == null ? state.patterns().all() : state.patterns().matching(named)).forEach(this::addHolder);
        // an undecided half message is dead-lettered without a copy
        if (entry.isHalf() && mayBeDeadLetter()) addQueuesWithMessages(named);
    }

    private boolean mayBeDeadLetter() {
        HalfEntry.Decision decision = state.halves().decision(entry.producerId(), entry.sequence());
        return decision == null || decision.outcome() == HalfEntry.HalfOutcome.DEAD_LETTERED;
    }

    /** The settings may have named any of them as the dead-letter queue at the time. */
    private void addQueuesWithMessages(@Nullable Destination origin) {
        for (Destination each : state.destinations()) {
            boolean mayHoldIt = each.unsettledMessages() > 0 || each.retention() != null;
            if (!each.isTopic() && !each.equals(origin) && mayHoldIt && scope.test(each)) holders.add(each);
        }
    }

    private void addHolder(@Nullable Destination destination) {
        if (destination != null && scope.test(destination) && !holders.contains(destination)) holders.add(destination);
    }

    /** Returns whether all locations have been reported. */
    boolean advance(Consumer<Location> found) {
        if (!hasStarted && isUnqueued(found)) return true;
        hasStarted = true;
        if (!holders.isEmpty() && searchRows(holders.getFirst(), found)) {
            holders.removeFirst();
            searchBelow = Long.MAX_VALUE;
        }
        return holders.isEmpty();
    }

    /** Asked before the rows are searched, because a message only moves from these states into a queue. */
    private boolean isUnqueued(Consumer<Location> found) {
        if (entry.queueOffset() >= 0) return false;
        boolean isDelayed = state.schedule()
                .contains(new Schedule.DelayedPlace(
                        entry.destinationId(),
                        entry.producerId(),
                        entry.sequence(),
                        0,
                        entry.physicalOffset(),
                        entry.entryBytes()));
        if (!isDelayed && !isUndecided()) return false;
        Destination destination = state.destination(entry.destinationId());
        if (destination != null && scope.test(destination)) {
            found.accept(new Location(
                    isDelayed ? Location.Kind.DELAYED : Location.Kind.UNDECIDED,
                    destination,
                    entry.priority(),
                    -1,
                    entry));
        }
        return true;
    }

    private boolean isUndecided() {
        if (entry.isHalf()) {
            return state.halves()
                    .contains(new HalfMessages.StoredHalf(
                            entry.producerId(), entry.sequence(), entry.physicalOffset(), entry.entryBytes(), 0, 0));
        }
        return state.openTransactions()
                .isPrepared(new OpenTransactions.StagedPlace(
                        entry.transactionId(), entry.physicalOffset(), entry.entryBytes()));
    }

    /** Returns whether the search of this destination is complete. */
    private boolean searchRows(Destination holder, Consumer<Location> found) {
        Lane lane = holder.isGone() ? null : holder.lane(entry.priority());
        if (lane == null) return true;
        long queueOffset = holder.id() == entry.destinationId() ? entry.queueOffset() : -1;
        if (queueOffset < 0) {
            ConsumeQueue.Lookup lookup = lane.logged().findRow(entry.physicalOffset(), searchBelow);
            searchBelow = lookup.queueOffset();
            if (!lookup.isFound()) return searchBelow == 0;
            queueOffset = lookup.queueOffset();
        }
        if (!lane.logged().hasRow(queueOffset) || !lane.isWaiting(queueOffset)) return true;
        Row row = new Row();
        lane.logged().read(queueOffset, row);
        if (row.physicalOffset() == entry.physicalOffset())
            found.accept(new Location(Location.Kind.QUEUED, holder, entry.priority(), queueOffset, entry));
        return true;
    }
}
