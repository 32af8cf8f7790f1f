package org.larchmq.broker.send;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.DeduplicationEntry;
import org.larchmq.broker.journal.DeduplicationEntry.WindowCopied;
import org.larchmq.broker.journal.DeduplicationEntry.WindowTrimmed;
import org.larchmq.broker.journal.DestinationFingerprint;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.MoveEntry;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.DeduplicationWindows;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.HalfMessages;
import org.larchmq.broker.state.OpenTransactions.StagedId;
import org.larchmq.broker.state.RetiredIds;
import org.larchmq.broker.state.Traffic;
import org.larchmq.broker.trace.Tracer;
import org.larchmq.message.MessageRef;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Decides on the leader which messages are duplicates, and keeps the windows within their limits.
 *
 * <p>Only a message that is published can make another a duplicate, so transactions and half messages are judged at their commit.
 * The original then precedes the duplicate in the log, and waiting for the end of the log to be committed covers it.
 */
@NullMarked
public final class Deduplicator {
    /** A window overshoots by so many ids before an entry trims it. */
    private static final int TRIM_STEP = 256;

    private static final int BLOCK_IDS = DeduplicationWindows.BLOCK_IDS;
    private static final int DROPPED_PER_ENTRY = 1_000;
    private static final String TRACE_DETAIL = "duplicate";

    private final Foundation shard;
    private final DeduplicationWindows windows;
    private final DestinationPolicy policy;
    private final Tracer tracer;
    private final RetiredIds retired;
    private final LongSupplier maxIds;
    private final Fingerprint.Hasher hasher = new Fingerprint.Hasher();

    /**
     * The result for messages that are committed together.
     *
     * @param duplicates physicalOffsets, in the order of sending
     */
    public record Verdict(List<DestinationFingerprint> accepted, Set<Long> duplicates) {
        public static final Verdict NO_IDS = new Verdict(List.of(), Set.of());
    }

    public Deduplicator(Foundation shard, DestinationPolicy policy, Tracer tracer, LongSupplier maxIds) {
        this.shard = shard;
        this.windows = shard.state().deduplicationWindows();
        this.policy = policy;
        this.tracer = tracer;
        this.retired = new RetiredIds(shard.state());
        this.maxIds = maxIds;
    }

    /** Returns null if the message has no id, or its destination does not deduplicate. */
    @Nullable
    Fingerprint idOf(@Nullable Destination destination, MessageRef message) {
        Fingerprint id = hasher.of(message);
        if (id == null || destination == null || destination.kind().isTemporary()) return null;
        if (hasher.isReusable() && !acceptsReusableIds(policy.of(destination, DestinationSettings.DEDUPLICATE_RESENDS)))
            return null;
        return windowOf(destination) > 0 && shard.journal().supports(FeatureLevel.V2) ? id : null;
    }

    /** Whether a destination, which need not exist here, drops a repeated RocketMQ key even if that may be deliberate. */
    public boolean deduplicatesResends(boolean isTopic, String name) {
        return policy.of(isTopic, name, DestinationSettings.DEDUPLICATION_WINDOW) > 0
                && acceptsReusableIds(policy.of(isTopic, name, DestinationSettings.DEDUPLICATE_RESENDS));
    }

    /** Until the setting can be stored, every destination behaves as in release 0.3. */
    private boolean acceptsReusableIds(boolean isEnabled) {
        return isEnabled || !shard.journal().supports(FeatureLevel.V3);
    }

    private int windowOf(Destination destination) {
        return policy.of(destination, DestinationSettings.DEDUPLICATION_WINDOW);
    }

    private boolean isKnown(Destination destination, Fingerprint id) {
        return windows.contains(destination.id(), id) || retired.contains(destination, id);
    }

    /** Returns false for a duplicate. Otherwise makes room for the id, which the message's entry adds. */
    boolean admit(Destination destination, Fingerprint id, MessageRef message) {
        if (isKnown(destination, id)) {
            destination.count(Traffic.Event.DUPLICATE, 1);
            tracer.record(TraceEvent.Type.DROPPED, destination, message, TRACE_DETAIL);
            return false;
        }
        makeRoom(destination);
        return true;
    }

    /** Excludes the duplicates of a transaction or branch. Call it right before appending the commit entry. Returns their number. */
    int dropDuplicates(long transactionId) {
        List<StagedId> staged = shard.state().openTransactions().idsOf(transactionId);
        if (staged.isEmpty()) return 0;
        Set<Long> messages = judge(staged).duplicates;
        List<Long> duplicates = withRecords(transactionId, messages);
        for (int from = 0; from < duplicates.size(); from += DROPPED_PER_ENTRY) {
            List<Long> some = duplicates.subList(from, Math.min(duplicates.size(), from + DROPPED_PER_ENTRY));
            shard.journal().appendAccepted(new DeduplicationEntry.DuplicatesDropped(transactionId, some));
        }
        return policy.forwardsAny() ? countSends(staged, messages) : messages.size();
    }

    /** The forwarded copies of a duplicate count once. */
    private int countSends(List<StagedId> staged, Set<Long> duplicates) {
        Set<MessageId> sends = new HashSet<>();
        for (StagedId each : staged) {
            MessageRef message =
                    duplicates.contains(each.physicalOffset()) ? read(each.physicalOffset(), each.entryBytes()) : null;
            if (message != null) sends.add(new MessageId(message.producerId(), message.sequence()));
        }
        return sends.size();
    }

    /** A duplicate must not replace a newer retained value, so the record that follows it is dropped too. */
    private List<Long> withRecords(long transactionId, Set<Long> duplicates) {
        Destination records = shard.state().recordQueue();
        if (records == null || duplicates.isEmpty()) return List.copyOf(duplicates);
        List<Long> dropped = new ArrayList<>();
        long[] previous = {-1};
        shard.state()
                .openTransactions()
                .forEach(transactionId, (destinationId, physicalOffset, entryBytes, isDelayed) -> {
                    if (duplicates.contains(physicalOffset)) dropped.add(physicalOffset);
                    // first, so that it is never left without its message
                    else if (destinationId == records.id() && duplicates.contains(previous[0]))
                        dropped.add(dropped.size() - 1, physicalOffset);
                    previous[0] = physicalOffset;
                });
        return dropped;
    }

    /** Judges a whole half right before it is committed. */
    public Verdict judge(HalfMessages.Half half) {
        HalfMessages halves = shard.state().halves();
        if (!halves.hasIds(half)) return Verdict.NO_IDS;
        List<StagedId> staged = new ArrayList<>();
        halves.forEach(half.producerId(), half.sequence(), (destinationId, physicalOffset, entryBytes, isDelayed) -> {
            Fingerprint id = readId(destinationId, physicalOffset, entryBytes);
            if (id != null)
                staged.add(new StagedId(new DestinationFingerprint(destinationId, id), physicalOffset, entryBytes));
        });
        return judge(staged);
    }

    private Verdict judge(List<StagedId> staged) {
        Set<DestinationFingerprint> accepted = new LinkedHashSet<>();
        Set<Long> duplicates = new LinkedHashSet<>();
        Set<Destination> growing = new LinkedHashSet<>();
        for (StagedId message : staged) {
            Destination destination = shard.state().destination(message.id().destinationId());
            if (destination == null) continue;
            if (!isKnown(destination, message.id().fingerprint()) && accepted.add(message.id())) {
                growing.add(destination);
            } else {
                duplicates.add(message.physicalOffset());
                destination.count(Traffic.Event.DUPLICATE, 1);
                tracer.record(
                        TraceEvent.Type.DROPPED,
                        destination.id(),
                        message.physicalOffset(),
                        message.entryBytes(),
                        TRACE_DETAIL);
            }
        }
        growing.forEach(this::makeRoom);
        return new Verdict(List.copyOf(accepted), duplicates);
    }

    private @Nullable Fingerprint readId(int destinationId, long physicalOffset, int entryBytes) {
        MessageRef message = read(physicalOffset, entryBytes);
        return message == null ? null : idOf(shard.state().destination(destinationId), message);
    }

    private @Nullable MessageRef read(long physicalOffset, int entryBytes) {
        try {
            return StoredPayload.of(shard.log().read(physicalOffset, entryBytes))
                    .message();
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
            return null; // delivery and the scrub report corruption
        }
    }

    /**
     * Imports a part of an exported window, as far as the limits allow. The newest part comes first, and starts the window if the
     * destination has none. The others fill it, so an import can be repeated, and never replaces an id.
     *
     * @param total the size of the exported window
     * @param from the number of the part's first id, a multiple of the block size
     * @return how many ids were added
     */
    long importIds(Destination destination, int total, int from, byte[] fingerprints) {
        shard.journal().require(FeatureLevel.V2, "importing deduplication IDs");
        int end = from + fingerprints.length / Fingerprint.BYTES;
        long room = Math.min(windowOf(destination) == 0 ? 0 : windowOf(destination) + TRIM_STEP, freeIds());
        long added = 0;
        for (int to = end; to > from; ) {
            int start = (to - 1) / BLOCK_IDS * BLOCK_IDS;
            byte[] block = Arrays.copyOfRange(
                    fingerprints, (start - from) * Fingerprint.BYTES, (to - from) * Fingerprint.BYTES);
            WindowCopied entry = to == total && room > 0 && windows.sizeOf(destination.id()) == 0
                    ? new WindowCopied(
                            destination.id(), Math.max(0, total - room), total, start, ByteBuffer.wrap(block))
                    : windows.fillingOf(destination.id(), start, block);
            if (entry != null) {
                shard.journal().appendAccepted(entry);
                added += to - Math.max(start, entry.first());
            }
            to = start;
        }
        return added;
    }

    /** Adds exported {@link RetiredIds}, and returns how many did not fit. It can be repeated. */
    long importRetiredIds(byte[] fingerprints) {
        shard.journal().require(FeatureLevel.V3, "importing the deduplication IDs of deleted topics");
        List<Fingerprint> missing = windows.missing(RetiredIds.WINDOW, DeduplicationWindows.decode(fingerprints));
        int excess = (int) Math.max(0, missing.size() - Math.max(0, freeIds()));
        for (int from = excess; from < missing.size(); from += BLOCK_IDS) {
            List<Fingerprint> block = missing.subList(from, Math.min(missing.size(), from + BLOCK_IDS));
            shard.journal().appendAccepted(new MoveEntry.IdsMerged(RetiredIds.WINDOW, block));
        }
        return excess;
    }

    private long freeIds() {
        return maxIds.getAsLong() - windows.size();
    }

    private void makeRoom(Destination destination) {
        int window = windowOf(destination);
        // after a merge, the oldest ids may be the most recent ones of one shard
        if (windows.sizeOf(destination.id()) >= window + TRIM_STEP
                && shard.state().moves().idsSinceMerge(destination.id()) >= window)
            shard.journal().append(new WindowTrimmed(destination.id(), window));
        long limit = Math.max(maxIds.getAsLong(), 2L * windows.windowCount()); // no window is ever emptied
        if (windows.size() >= limit)
            shard.journal()
                    .append(new WindowTrimmed(
                            WindowTrimmed.ALL, windows.fairShare(DeduplicationWindows.sizeAfterTrim(limit))));
    }
}
