package org.larchmq.bench.rig;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.larchmq.checker.HistoryRecord;
import org.larchmq.checker.Op;
import org.larchmq.checker.Phase;

/**
 * Knows the changes of the leader that were seen, and tells those that the rig has caused from the others, such as those of a
 * starved machine. Times are of {@link System#nanoTime}. Any thread.
 */
final class Elections {
    private static final long MARK_NANOS = Duration.ofMillis(5).toNanos();
    /** Clients may go on for so long with what they have from the former leader. */
    private static final long IN_HAND_NANOS = Duration.ofMillis(200).toNanos();

    private final List<Change> seen = new ArrayList<>();
    private final List<Cause> causes = new ArrayList<>();
    private int epoch = -1;
    private long servedNanos;

    /** The leader of an epoch took over after its predecessor was last seen to serve, and before it was first seen itself. */
    record Change(int epoch, long fromNanos, long toNanos) {}

    private record Cause(long fromNanos, long toNanos) {}

    /** Notes that the leader of an epoch has served at some moment between a question and its answer. */
    synchronized void serves(int inEpoch, long askedNanos, long answeredNanos) {
        if (inEpoch < epoch) return;
        if (inEpoch > epoch && epoch >= 0) seen.add(new Change(inEpoch, servedNanos, answeredNanos));
        servedNanos = epoch < 0 ? askedNanos : Math.max(servedNanos, askedNanos);
        epoch = inEpoch;
    }

    /** Notes that the rig has ended a leader's rule between two moments, and has told the history. That explains one change. */
    synchronized void caused(long fromNanos, long toNanos) {
        causes.add(new Cause(fromNanos, toNanos));
    }

    synchronized List<Change> seen() {
        return List.copyOf(seen);
    }

    synchronized List<Change> uncaused() {
        List<Change> left = new ArrayList<>(seen);
        for (Cause cause : causes) {
            left.stream()
                    .filter(change -> change.fromNanos <= cause.toNanos && cause.fromNanos <= change.toNanos)
                    .findFirst()
                    .ifPresent(left::remove);
        }
        return left;
    }

    /**
     * Writes the changes that the rig has not caused as it writes a hand-over, in the order of time and dated back: the moment may
     * be any of those that are marked.
     */
    void tell(Consumer<HistoryRecord> history) {
        long at = Long.MIN_VALUE;
        for (Change change : uncaused()) {
            at = Math.max(at, change.fromNanos);
            history.accept(dated(Op.BROKER_KILL, Phase.INFO, at)
                    .note("election of epoch " + change.epoch + ", not caused by the rig")
                    .build());
            do {
                history.accept(dated(Op.BROKER_START, Phase.INVOKE, at).build());
                at += MARK_NANOS;
            } while (at <= change.toNanos + IN_HAND_NANOS);
        }
    }

    private static HistoryRecord.Builder dated(Op op, Phase phase, long atNanos) {
        long agoMillis = Duration.ofNanos(System.nanoTime() - atNanos).toMillis();
        return HistoryRecord.of(op, phase).at(atNanos, System.currentTimeMillis() - agoMillis);
    }
}
