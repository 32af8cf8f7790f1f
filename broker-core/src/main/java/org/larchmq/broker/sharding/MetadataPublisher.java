package org.larchmq.broker.sharding;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.state.MetadataRecords;

/** Answers the polls of other shards on main, and tracks the version each has committed. Confined to the shard's event loop. */
@NullMarked
final class MetadataPublisher {
    /** A poll also carries addresses and settings, so it is repeated this often. */
    private static final long POLL_MILLIS = 2_000;

    private static final long COPY_TIMEOUT_MILLIS = 2_000;
    static final CallResult UNCHANGED = new CallResult.Answered(new byte[0]);

    private final Foundation core;
    private final MetadataRecords records;
    private final String self;
    private final ShardCalls calls;
    private final Map<String, ParkedPoll> parked = new TreeMap<>();
    private final Map<String, Long> committed = new HashMap<>();
    private final Set<Runnable> listeners = new LinkedHashSet<>();
    private final Deque<AwaitedCopy> awaitedCopies = new ArrayDeque<>(0);
    /** The newest version that another shard has committed, or that is no longer waited for. */
    private long copiedVersion;

    private boolean isScheduled;

    private record AwaitedCopy(long version, Runnable task) {}

    private record ParkedPoll(MetadataRequest.Poll poll, Consumer<CallResult> reply) {}

    MetadataPublisher(Foundation core, String self, ShardCalls calls) {
        this.core = core;
        this.records = core.state().metadata();
        this.self = self;
        this.calls = calls;
        committed.put(self, records.version());
        records.onChange(this::schedule);
    }

    /** Publishes in a later task, so that a change of several entries is copied whole. */
    private void schedule() {
        if (isScheduled) return;
        isScheduled = true;
        calls.execute(() -> {
            isScheduled = false;
            long version = records.version();
            calls.whenDurable(() -> committed(self, version));
            parked.values().forEach(this::answer);
            parked.clear();
        });
    }

    /** Replies with a copy at once, without counting the caller as a shard. */
    void sendCopy(MetadataRequest.Poll poll, Consumer<CallResult> reply) {
        answer(new ParkedPoll(poll, reply));
    }

    void poll(MetadataRequest.Poll poll, Consumer<CallResult> reply) {
        String shard = poll.shard().name();
        ParkedPoll waiting = new ParkedPoll(poll, reply);
        if (poll.version() == records.version()) {
            ParkedPoll older = parked.put(shard, waiting);
            if (older != null) older.reply.accept(new CallResult.Unavailable("a newer poll has arrived", true));
            core.cycle().runLater(POLL_MILLIS, () -> {
                if (parked.remove(shard, waiting)) answer(waiting);
            });
        } else {
            answer(waiting);
        }
        // a version of a diverged history proves nothing
        if (poll.checksum() == records.checksum()
                || records.changedSince(poll.version(), poll.checksum()).isPresent()) committed(shard, poll.version());
    }

    private void answer(ParkedPoll waiting) {
        MetadataRequest.Poll poll = waiting.poll;
        waiting.reply.accept(
                poll.version() == records.version()
                        ? UNCHANGED
                        : MetadataCopy.since(records, poll.version(), poll.checksum())
                                .toResult());
    }

    long committedVersion(String shard) {
        return committed.getOrDefault(shard, -1L);
    }

    private void committed(String shard, long version) {
        if (version <= committedVersion(shard)) return;
        committed.put(shard, version);
        if (!shard.equals(self)) copied(version);
        calls.execute(() -> List.copyOf(listeners).forEach(Runnable::run));
    }

    void whenCopied(long version, Runnable task) {
        awaitedCopies.add(new AwaitedCopy(version, task));
        if (version > copiedVersion) core.cycle().runLater(COPY_TIMEOUT_MILLIS, () -> copied(version));
        runCopied();
    }

    private void copied(long version) {
        copiedVersion = Math.max(copiedVersion, version);
        calls.execute(this::runCopied);
    }

    private void runCopied() {
        while (!awaitedCopies.isEmpty() && awaitedCopies.element().version <= copiedVersion)
            awaitedCopies.remove().task.run();
    }

    boolean isPolling(String shard) {
        return parked.containsKey(shard);
    }

    void forget(String shard) {
        committed.remove(shard);
    }

    void onProgress(Runnable listener) {
        listeners.add(listener);
    }

    void awaitVersion(long version, List<String> shards, long timeoutMillis, Consumer<List<String>> then) {
        Supplier<List<String>> missing = () -> shards.stream()
                .filter(shard -> committedVersion(shard) < version)
                .toList();
        Runnable check = new Runnable() {
            @Override
            public void run() {
                if (missing.get().isEmpty() && listeners.remove(this)) then.accept(List.of());
            }
        };
        listeners.add(check);
        calls.execute(check);
        core.cycle().runLater(timeoutMillis, () -> {
            if (listeners.remove(check)) calls.execute(() -> then.accept(missing.get()));
        });
    }
}
