package org.larchmq.broker.find;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.MemoryQueue;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.log.LogIndex;

/**
 * One page of a search: through the log from old to new, then through the messages in memory. Relocation copies messages
 * only to the log's end, so the search misses none and need not pin segments.
 *
 * <p>A continuation is {@code L<physicalOffset>} or {@code M<lane>_<queueOffset>}. The first kind holds on every replica.
 */
@NullMarked
final class Search {
    private static final Pattern CONTINUATION = Pattern.compile("L(\\d{1,18})|M(-?\\d{1,18})_(\\d{1,18})");
    private static final long PAGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MEMORY_MESSAGES_PER_STEP = 2048;
    private static final int MEMORY_BYTES_PER_STEP = 1 << 20;

    private final Foundation shard;
    private final Indexer indexer;
    private final SearchKey key;
    private final Collector collector;
    private final long startedNanos;
    private final CompletableFuture<String> next = new CompletableFuture<>();
    private final Deque<Candidate> candidates = new ArrayDeque<>();
    private final TreeMap<Long, Lane> lanes = new TreeMap<>();
    private long logOffset;
    private long logEnd;
    private long memoryLane = Long.MIN_VALUE;
    private long memoryOffset;

    /** Receives the results. */
    interface Collector {
        boolean includes(Destination destination);

        void add(Location location);

        boolean isFull();

        /** Whether it looks for trace batches about the key, instead of messages with the key. Any thread. */
        default boolean wantsTrace() {
            return false;
        }
    }

    private record Scanned(List<Candidate> candidates, long nextOffset) {}

    Search(Foundation shard, Indexer indexer, SearchKey key, Collector collector) {
        this.shard = shard;
        this.indexer = indexer;
        this.key = key;
        this.collector = collector;
        this.startedNanos = shard.clock().nanoTime();
    }

    /** Completes on the event loop with the continuation, which is empty after the last page. */
    CompletableFuture<String> start(String after) {
        Matcher position = CONTINUATION.matcher(after.isEmpty() ? "L0" : after);
        if (!position.matches())
            throw new IllegalArgumentException("the continuation is invalid; pass 'next' of the previous page");
        if (position.group(1) != null) {
            logOffset = Math.max(shard.log().startOffset(), Long.parseLong(position.group(1)));
            extendToLogEnd();
        } else {
            memoryLane = Long.parseLong(position.group(2));
            memoryOffset = Long.parseLong(position.group(3));
            later(this::startMemory);
        }
        return next;
    }

    private void extendToLogEnd() {
        logEnd = shard.log().endOffset();
        shard.cycle().whenCommitted(null, () -> later(this::scanLog));
        shard.cycle().schedule();
    }

    private void scanLog() {
        if (logOffset >= logEnd) {
            startMemory();
            return;
        }
        long from = logOffset;
        long end = logEnd;
        indexer.submit(
                index -> scan(index, from, end), scanned -> run(() -> scanned(scanned)), next::completeExceptionally);
    }

    /** On the worker. */
    private Scanned scan(LogIndex index, long from, long end) {
        List<Candidate> found = new ArrayList<>();
        boolean ofTrace = collector.wantsTrace();
        long nextOffset =
                index.search(key.indexHashes(ofTrace), from, end, (offset, size, type, epoch, time, payload) -> {
                    if (ofTrace || key.matches(payload, StoredPayload.messageAt(payload, 0)))
                        found.add(Candidate.of(offset, size, type, payload));
                });
        return new Scanned(found, nextOffset);
    }

    private void scanned(Scanned scanned) {
        boolean wasDeleted = logOffset < shard.log().startOffset();
        logOffset = scanned.nextOffset();
        candidates.addAll(scanned.candidates());
        if (candidates.isEmpty()) continueInLog(wasDeleted);
        else resolve(nextResolver());
    }

    private CandidateResolver nextResolver() {
        return new CandidateResolver(shard.state(), candidates.removeFirst(), collector::includes);
    }

    private void resolve(CandidateResolver resolver) {
        if (!resolver.advance(collector::add)) later(() -> resolve(resolver));
        else if (candidates.isEmpty()) continueInLog(true);
        else if (isPageOver()) next.complete("L" + candidates.getFirst().physicalOffset());
        else later(() -> resolve(nextResolver()));
    }

    /** @param mayHaveMoved whether a match may have been copied past the end that is searched */
    private void continueInLog(boolean mayHaveMoved) {
        boolean hasMore = logOffset < (mayHaveMoved ? shard.log().endOffset() : logEnd);
        if (hasMore && isPageOver()) next.complete("L" + logOffset);
        else if (mayHaveMoved && logEnd < shard.log().endOffset()) extendToLogEnd();
        else scanLog();
    }

    private void startMemory() {
        if (!collector.wantsTrace() && shard.state().budget().usedBytes() > 0)
            shard.state().destinations().forEach(this::addLanes);
        scanMemory();
    }

    private void addLanes(Destination destination) {
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = destination.lane(priority);
            if (lane == null || lane.inMemory().startOffset() == lane.inMemory().endOffset()) continue;
            long id = (long) destination.id() * Destination.PRIORITIES + priority;
            if (id >= memoryLane && collector.includes(destination)) lanes.put(id, lane);
        }
    }

    private void scanMemory() {
        int bytes = 0;
        for (int i = 0; i < MEMORY_MESSAGES_PER_STEP && bytes < MEMORY_BYTES_PER_STEP && !lanes.isEmpty(); i++) {
            if (memoryLane != lanes.firstKey()) memoryOffset = 0;
            memoryLane = lanes.firstKey();
            if (collector.isFull()) break;
            Lane lane = lanes.firstEntry().getValue();
            long offset = lane.inMemory().next(memoryOffset);
            MemoryQueue.Message message = lane.inMemory().get(offset);
            if (message == null) {
                lanes.pollFirstEntry();
                continue;
            }
            memoryOffset = offset + 1;
            bytes += MessageLayout.bodyAt(message.bytes(), 0);
            if (!key.matches(message.bytes(), 0)) continue;
            collector.add(new Location(Location.Kind.QUEUED, lane.destination(), lane.priority(), offset, null));
            break; // describing a match is a step of its own
        }
        if (lanes.isEmpty()) next.complete("");
        else if (isPageOver()) next.complete("M" + memoryLane + "_" + memoryOffset);
        else later(this::scanMemory);
    }

    private boolean isPageOver() {
        return collector.isFull() || shard.clock().nanoTime() - startedNanos > PAGE_NANOS;
    }

    private void later(Runnable step) {
        shard.cycle().later(() -> run(step));
    }

    private void run(Runnable step) {
        try {
            if (shard.cycle().isEnding()) throw Indexer.stopping();
            step.run();
        } catch (RuntimeException e) {
            next.completeExceptionally(e); // a search changes nothing, so the shard can go on
        }
    }
}
