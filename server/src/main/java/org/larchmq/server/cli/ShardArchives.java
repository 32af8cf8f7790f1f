package org.larchmq.server.cli;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.ArchiveMount;
import org.larchmq.server.monitor.ArchiveStatus;
import org.larchmq.store.archive.ArchiveSettings;
import org.larchmq.store.archive.CommonPoint;
import org.larchmq.store.io.NioDisk;
import org.larchmq.store.io.Randomness;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows each shard of a cluster into a subdirectory, and fixes a common point every minute. One thread. */
@NullMarked
final class ShardArchives implements ArchiveProgress {
    static final long POINT_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(ShardArchives.class);
    private static final long RETRY_MILLIS = 10_000;

    private final FollowedBroker broker;
    private final Path archive;
    private final ArchiveMount mount;
    private final ArchiveSettings settings;
    private final ArchiveLock lock;
    private final Map<String, ArchiveWorker> workers = new LinkedHashMap<>();
    private long dueNanos = System.nanoTime();
    private @Nullable CommonPoint offered;
    private Instant offeredAt = Instant.EPOCH;
    private Optional<Instant> archivedAt = Optional.empty();
    private String problem = "";

    ShardArchives(FollowedBroker broker, Path archive, ArchiveMount mount, ArchiveSettings settings) {
        this.broker = broker;
        this.archive = archive;
        this.mount = mount;
        this.settings = settings;
        this.lock = new ArchiveLock(archive);
    }

    @Override
    public ArchiveStatus update(ArchiveStatus status) {
        CommonPoint point = offered;
        if (point != null
                && workers.values().stream()
                        .allMatch(worker -> worker.archiver().hasRecorded(point))) archivedAt = Optional.of(offeredAt);
        if (System.nanoTime() - dueNanos >= 0) tryCommonPoint(status);
        ArchiveStatus next = status;
        for (Map.Entry<String, ArchiveWorker> shard : workers.entrySet())
            next = next.reached(shard.getKey(), shard.getValue().archiver().reachedSequence());
        return next.with(
                archivedAt.orElse(status.archivedAt()), problemOfAShard().orElse(problem));
    }

    @Override
    public boolean takeLoss() {
        return workers.values().stream().filter(ArchiveWorker::takeLoss).count() > 0;
    }

    private Optional<String> problemOfAShard() {
        for (Map.Entry<String, ArchiveWorker> shard : workers.entrySet()) {
            String found = shard.getValue().problem();
            if (!found.isEmpty()) return Optional.of("shard " + shard.getKey() + ": " + found);
        }
        return Optional.empty();
    }

    private void tryCommonPoint(ArchiveStatus status) {
        try (ClusterSnapshot snapshot = new ClusterSnapshot(broker.client())) {
            List<String> shards = snapshot.shards();
            follow(shards, status);
            if (problemOfAShard().isPresent()) return; // pausing the other shards would gain nothing
            fixCommonPoint(snapshot, shards);
            problem = "";
            dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POINT_MILLIS);
        } catch (IOException | AdminException | CommandException | StoreException e) {
            String found = ArchiveWorker.describe(e);
            if (!found.equals(problem))
                LOG.warn("LMQ165 No common point of all shards can be taken, and the backup keeps trying: {}", found);
            problem = found;
            dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
        }
    }

    private void follow(List<String> shards, ArchiveStatus status) throws IOException {
        for (String shard : List.copyOf(workers.keySet())) {
            if (shards.contains(shard)) continue;
            requireNonNull(workers.remove(shard)).close();
            LOG.info(
                    "Shard {} has left the cluster. Delete {} when you no longer need its points",
                    shard,
                    archive.resolve(shard));
        }
        for (String shard : shards) {
            if (workers.containsKey(shard)) continue;
            mount.require();
            Path directory = archive.resolve(shard);
            if (Files.notExists(directory)) BackupTarget.createLike(archive, directory);
            new NioDisk(archive).syncDirectory("");
            workers.put(
                    shard,
                    new ArchiveWorker(
                            broker, archive, mount, shard, new RemoteLogSource(broker, shard), settings, status));
        }
    }

    private void fixCommonPoint(ClusterSnapshot snapshot, List<String> shards) throws IOException {
        Map<String, ObjLongConsumer<CommonPoint>> receivers = new HashMap<>();
        workers.forEach((shard, worker) ->
                receivers.put(shard, worker.archiver().prepareCommonPoint().orElseThrow()));
        Instant began = Instant.now();
        latestClock(shards); // nothing is paused unless all shards have just answered
        Map<String, Long> endOffsets = snapshot.fixEnds(shards);
        CommonPoint point = new CommonPoint(Randomness.secure().nextLong(), latestClock(shards), shards);
        endOffsets.forEach(
                (shard, endOffset) -> requireNonNull(receivers.get(shard)).accept(point, endOffset));
        offered = point;
        offeredAt = began;
    }

    /** No entry that any shard has written so far is later than this. */
    private long latestClock(List<String> shards) throws IOException {
        long millis = 0;
        for (String shard : shards)
            millis = Math.max(
                    millis, broker.extent(broker.client().onShard(shard)).timeMillis());
        return millis;
    }

    @Override
    public void close() {
        try (lock) {
            workers.values().forEach(ArchiveWorker::close);
        }
    }
}
