package org.larchmq.cluster.quorum.core;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.larchmq.cluster.disk.StoreLog;
import org.larchmq.cluster.quorum.Entries;
import org.larchmq.cluster.quorum.LogEnd;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;
import org.larchmq.store.io.Machine;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.LogRange;
import org.larchmq.store.log.RecoveryReport;
import org.larchmq.store.log.ReplicaLog;

/** The commit log itself, with its recovery, on a simulated disk. Each segment begins with the voters. */
final class StoredLog implements DiskLog {
    private static final byte VALUE = 1, EPOCH = 2, VOTERS = 3, BALLAST = 4;
    private static final CommitLogSettings SMALL = new CommitLogSettings(4096, 8192, 1024, 0, 1024, 512, 1024, 4);

    private final Random random;
    private final boolean isOversized;
    private SimulatedDisk disk;
    private CommitLog log;
    private ReplicaLog replica;
    private StoreLog quorumLog;
    private int mostBytes;
    private boolean lostPower;

    StoredLog(Random random, int mostBytes) {
        this(random, mostBytes, false);
    }

    /** @param isOversized whether some entries, and some heads, are larger than a usual segment */
    StoredLog(Random random, int mostBytes, boolean isOversized) {
        this.isOversized = isOversized;
        this.random = random;
        this.mostBytes = mostBytes;
        this.disk = new SimulatedDisk(random.nextLong());
        open();
    }

    // ---- the disk

    @Override
    public boolean open() {
        log = new CommitLog(
                new Machine(disk, new SimulatedClock(), Runnable::run, random::nextLong),
                "commitlog",
                SMALL,
                opened -> writeHead());
        RecoveryReport report = log.recover(0, (offset, size, type, epoch, millis, payload) -> {});
        replica = log.replica();
        quorumLog = null; // looked through from the beginning
        quorumLog = new StoreLog(replica, new Own(), VoterSet.NONE, replica.startOffset());
        return report.lostFlushed();
    }

    @Override
    public void die(boolean losesPower) {
        lostPower = losesPower;
        disk = losesPower ? disk.afterPowerLoss() : disk.afterProcessDeath();
    }

    @Override
    public void found(VoterSet voters, DiskLog first) {
        if (first == this) {
            log.setEpoch(1);
            quorumLog.changeVoters(voters);
        } else {
            quorumLog.append(first.read(0, 4096));
        }
        log.force();
        replica.keepProof(replica.endOffset());
    }

    /**
     * Recovery in the next process finds out. Not together with a loss of power: the proof of what was flushed may be a second
     * old then, and damage in what came after it looks like a torn tail.
     */
    @Override
    public boolean damage(Random chance) {
        if (lostPower) return false;
        List<String> files = new ArrayList<>(disk.paths());
        files.removeIf(path -> !path.endsWith(".log") || disk.sizeOf(path) == 0);
        if (files.isEmpty()) return false;
        String file = files.get(chance.nextInt(files.size()));
        disk.flipBit(file, chance.nextInt((int) disk.sizeOf(file) * 8));
        return false;
    }

    /** A bit goes bad while the log is in use; returns what a look through the log finds then, from where to where. */
    List<long[]> rot(Random chance) {
        List<String> files = new ArrayList<>(disk.paths());
        files.removeIf(path -> !path.endsWith(".log"));
        String file = files.get(chance.nextInt(files.size()));
        disk.flipBit(file, chance.nextInt((int) disk.sizeOf(file) * 8));
        return damage();
    }

    List<long[]> damage() {
        List<long[]> found = new ArrayList<>();
        log.scrub().run(bytes -> {}, fault -> {
            long from = fault.physicalOffset();
            if (!replica.mendAlone(from, from + fault.bytes())) found.add(new long[] {from, from + fault.bytes()});
        });
        return found;
    }

    @Override
    public void deleteBefore(long offset, Random chance) {
        log.deleteSegmentsBefore(offset);
    }

    @Override
    public void beginFlush() {
        quorumLog.flushing(true);
    }

    @Override
    public void endFlush(long mark) {
        log.force();
        replica.keepProof(mark);
        if (random.nextInt(10) == 0) replica.syncProof();
        quorumLog.flushing(false);
    }

    // ---- entries

    private void writeHead() {
        append(VOTERS, voters());
        if (!isOversized || voters().size() == 0 || random.nextInt(4) > 0) return;
        for (int i = 0; i < 7; i++) {
            log.begin(BALLAST, 800, 0).put(new byte[800]);
            log.end();
        }
    }

    /** Returns the size of the largest segment that has entries. */
    long largestSegmentBytes() {
        long largest = 0;
        for (long at = startOffset(); at < endOffset(); at = next(at))
            largest = Math.max(largest, replica.read(at, 1).segment().sizeBytes());
        return largest;
    }

    private void append(byte type, VoterSet voters) {
        ByteBuffer payload = log.begin(type, 8 * voters.size(), 0);
        for (ReplicaId id : voters.ids()) payload.putLong(id.bits());
        log.end();
    }

    @Override
    public void write(int epoch, long value) {
        if (isOversized && random.nextInt(20) == 0)
            log.beginOfAnySize(VALUE, 1100 + random.nextInt(8000), 0).putLong(value);
        else log.begin(VALUE, 8 + random.nextInt(200), 0).putLong(value);
        log.end();
        log.write();
    }

    @Override
    public long next(long offset) {
        return replica.read(offset, 1).to();
    }

    @Override
    public Object entryAfter(long offset) {
        LogRange range = replica.read(offset, 1);
        return range == null ? null : range;
    }

    @Override
    public void hurry() {
        mostBytes = 1 << 16;
    }

    // ---- what the quorum does

    @Override
    public long startOffset() {
        return quorumLog.startOffset();
    }

    @Override
    public long endOffset() {
        return quorumLog.endOffset();
    }

    @Override
    public long flushedOffset() {
        return quorumLog.flushedOffset();
    }

    @Override
    public long committedOffset() {
        return quorumLog.committedOffset();
    }

    @Override
    public boolean isFlushing() {
        return quorumLog.isFlushing();
    }

    @Override
    public int epochBefore(long offset) {
        return quorumLog.epochBefore(offset);
    }

    @Override
    public boolean has(LogEnd other) {
        return quorumLog.has(other);
    }

    @Override
    public boolean knowsEndOf(int epoch) {
        return quorumLog.knowsEndOf(epoch);
    }

    @Override
    public boolean isPlace(long offset) {
        return quorumLog.isPlace(offset);
    }

    @Override
    public LogEnd endOf(int epoch) {
        return quorumLog.endOf(epoch);
    }

    @Override
    public VoterSet voters() {
        return quorumLog == null ? VoterSet.NONE : quorumLog.voters();
    }

    @Override
    public long votersOffset() {
        return quorumLog.votersOffset();
    }

    @Override
    public VoterSet earlierVoters() {
        return quorumLog.earlierVoters();
    }

    @Override
    public Entries read(long from, int maxBytes) {
        return quorumLog.read(from, Math.min(maxBytes, mostBytes));
    }

    @Override
    public Entries readForOther(long from, int maxBytes) {
        return quorumLog.readForOther(from, maxBytes);
    }

    @Override
    public boolean mend(Entries entries) {
        return quorumLog.mend(entries);
    }

    @Override
    public boolean append(Entries entries) {
        return quorumLog.append(entries);
    }

    @Override
    public void truncateTo(long offset) {
        quorumLog.truncateTo(offset);
    }

    @Override
    public void beginAt(long offset) {
        quorumLog.beginAt(offset);
    }

    @Override
    public boolean startEpoch(int epoch) {
        return quorumLog.startEpoch(epoch);
    }

    @Override
    public void changeVoters(VoterSet voters) {
        quorumLog.changeVoters(voters);
    }

    /** What the quorum has the log's owner write and read. */
    private final class Own implements StoreLog.OwnEntries {
        @Override
        public boolean startEpoch(int epoch) {
            log.setEpoch(epoch);
            StoredLog.this.append(EPOCH, VoterSet.NONE);
            log.write();
            return true;
        }

        @Override
        public void changeVoters(VoterSet voters) {
            StoredLog.this.append(VOTERS, voters);
            log.write();
        }

        @Override
        public void beginAt(long offset) {
            replica.beginAt(offset);
        }

        @Override
        public VoterSet votersOf(byte type, ByteBuffer payload) {
            if (type != VOTERS) return null;
            List<ReplicaId> ids = new ArrayList<>();
            while (payload.hasRemaining()) ids.add(new ReplicaId(payload.getLong()));
            return VoterSet.of(ids);
        }
    }
}
