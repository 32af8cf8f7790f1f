package org.larchmq.broker.position;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.PositionScan;
import org.larchmq.broker.state.Retention;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Finds the first message of a queue with a given or later time. Times are not monotonic, because a transaction publishes old
 * messages late, so it scans, and skips what the retention's index rules out.
 */
@NullMarked
final class TimeSearch implements PendingRequest.Step {
    private static final int MESSAGES_PER_STEP = 256;

    private final Foundation shard;
    private final QueueView view;
    private final long timeMillis;
    private long offset;

    TimeSearch(Foundation shard, QueueView view, long timeMillis) {
        this.shard = shard;
        this.view = view;
        this.timeMillis = timeMillis;
        this.offset = view.min();
    }

    @Override
    public void run(PendingRequest request) {
        if (request.client().hasEnded()) return;
        if (view.topic().isGone() || (view.group() != null && view.group().isGone()))
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, view.topic() + " or the group was deleted during the search");
        PositionScan position = view.positions().scan(view.queue(), Math.max(offset, firstCandidate()), view.max());
        for (int left = MESSAGES_PER_STEP; left > 0; left--) {
            boolean isAtEnd = !position.next();
            if (isAtEnd || (view.sees(position) && isInTime(position))) {
                request.answer(new PositionAnswer.At(view.queue(), isAtEnd ? view.max() : position.offset()));
                return;
            }
        }
        offset = position.offset() + 1;
        request.runLater(this);
    }

    /** A corrupt message may have any time, and must not be skipped. */
    private boolean isInTime(PositionScan position) {
        long millis = view.timeOf(position, shard.log());
        return millis == PositionRequest.NONE || millis >= timeMillis;
    }

    private long firstCandidate() {
        Retention retention = view.topic().retention();
        if (retention == null || timeMillis < retention.sinceMillis()) return 0;
        long first = view.max();
        for (Lane lane : view.topic().lanes()) {
            long row = retention.nextInRange(lane.priority(), 0, timeMillis, Long.MAX_VALUE);
            first = Math.min(first, view.positions().offsetFrom(lane.priority(), row, view.queue()));
        }
        return first;
    }
}
