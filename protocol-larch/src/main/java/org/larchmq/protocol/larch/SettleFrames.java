package org.larchmq.protocol.larch;

import org.larchmq.broker.session.BrokerSession.GivenBack;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.message.ByteReader;
import org.larchmq.wire.AckFrame;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.PauseFrame;

/** ACK, RETURN, RETURN_SAYING, RETRY and SEEN. Also reads the acknowledgements that other frames carry. Shard thread only. */
final class SettleFrames implements FrameFamily {
    /** Ranges of an ACK frame that are settled before the time is looked at: a fraction of a millisecond. */
    private static final int RANGES_AT_ONCE = 512;

    /** Used again for every frame: the broker does not keep it. */
    private final Deliveries deliveries = new Deliveries();

    /** Reads groups of deliveries, see {@link AckFrame}. Valid until this is called again. */
    Deliveries readGroups(ByteReader in) {
        deliveries.clear();
        int groups = in.getUnsignedShort();
        for (int g = 0; g < groups; g++) {
            int consumerId = in.getInt();
            deliveries.of(consumerId, in.getLong());
            int ranges = in.getCount(AckFrame.RANGE_BYTES);
            for (int r = 0; r < ranges; r++) {
                long from = in.getLong();
                deliveries.add(from, in.getInt());
            }
        }
        return deliveries;
    }

    /**
     * Acknowledges what an ACK frame says, or a part of it. A client that is lost meanwhile has acknowledged a part, as when
     * it had sent several frames.
     *
     * @return false when ranges are left, for a call with the same frame
     */
    boolean acknowledge(LarchSession session, ByteReader in) {
        int taken = session.takenOfFrame();
        session.frameTaken(0, 0);
        int requestId = in.getInt();
        in.getByte();
        boolean isRest = readRangesAfter(taken, in);
        if (isRest) in.end();
        session.broker().acknowledge(isRest ? requestId : 0, deliveries);
        if (!isRest) session.frameTaken(taken + RANGES_AT_ONCE, 0);
        return isRest;
    }

    /** Reads some ranges after those of earlier calls; whether these are all that were left. */
    private boolean readRangesAfter(int taken, ByteReader in) {
        deliveries.clear();
        int left = RANGES_AT_ONCE;
        int toSkip = taken;
        for (int groups = in.getUnsignedShort(); groups > 0; groups--) {
            int consumerId = in.getInt();
            long lastSeen = in.getLong();
            int ranges = in.getCount(AckFrame.RANGE_BYTES);
            int skipped = Math.min(toSkip, ranges);
            in.skip(skipped * AckFrame.RANGE_BYTES);
            toSkip -= skipped;
            if (skipped > 0 && skipped == ranges) continue;
            deliveries.of(consumerId, lastSeen);
            int end = Math.min(ranges, skipped + left);
            for (int r = skipped; r < end; r++) {
                long from = in.getLong();
                deliveries.add(from, in.getInt());
            }
            left -= end - skipped;
            if (end < ranges) return false;
        }
        return true;
    }

    @Override
    public void read(LarchSession session, FrameType type, ByteReader in) {
        switch (type) {
            case RETURN -> {
                int requestId = in.getInt();
                int flags = in.getByte();
                Deliveries returned = readGroups(in);
                in.end();
                session.broker().giveBack(requestId, returned, how(flags));
            }
            case RETURN_SAYING, BRANCH_NOTE -> {
                int consumerId = in.getInt();
                long sequence = in.getLong();
                OnReturn said = new OnReturn(
                        in.getLong(),
                        in.getShortString(),
                        in.getShortString(),
                        type == FrameType.BRANCH_NOTE && in.getByte() != 0);
                in.end();
                if (type == FrameType.BRANCH_NOTE) session.broker().noteForBranch(consumerId, sequence, said);
                else session.broker().giveBack(consumerId, sequence, said);
            }
            case RETRY -> {
                int consumerId = in.getInt();
                long sequence = in.getLong();
                String cause = in.getShortString();
                in.end();
                session.broker().retry(consumerId, sequence, cause);
            }
            case PAUSE -> {
                PauseFrame pause = PauseFrame.decode(in);
                session.broker().pauseConsumers(pause.consumerId(), pause.lastSequence(), pause.millis());
            }
            case SEEN -> {
                int consumerId = in.getInt();
                long sequence = in.getLong();
                in.end();
                session.broker().seen(consumerId, sequence);
            }
            default -> throw new AssertionError("no rule for " + type);
        }
    }

    private static GivenBack how(int flags) {
        if ((flags & AckFrame.RECALLED) != 0) return GivenBack.RECALLED;
        if ((flags & AckFrame.TIMED_OUT) != 0) return GivenBack.TIMED_OUT;
        if ((flags & AckFrame.SEEN) == 0) return GivenBack.UNSEEN;
        return (flags & AckFrame.WITH_FOLLOWERS) != 0 ? GivenBack.SEEN_WITH_FOLLOWERS : GivenBack.SEEN;
    }
}
