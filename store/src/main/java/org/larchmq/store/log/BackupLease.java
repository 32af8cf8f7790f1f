package org.larchmq.store.log;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the broker of a log, from another process on its machine, to postpone segment deletion. The lease is an empty
 * file whose name has its expiry, so a backup that dies holds the log only until then.
 *
 * <p>The lease of a continuous backup also names an offset, and holds only the segments from there on.
 *
 * <p>A lease is advisory. A broker that is short of space ignores it, and {@link LogBackup} detects the deletion.
 */
@NullMarked
public final class BackupLease implements AutoCloseable {
    static final long DURATION_MILLIS = 120_000;

    private static final Logger LOG = LoggerFactory.getLogger(BackupLease.class);
    private static final long RENEWAL_MILLIS = 5_000;
    private static final String PREFIX = "backup-until-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,18})(?:-from-(\\d{1,18}))?");

    /** Leases are renewed every few seconds, so a process warns only of the first failure in a row. */
    private static final AtomicBoolean IS_FAILING = new AtomicBoolean();

    private final Disk disk;
    private final String directory;
    private final Clock clock;
    private long renewedMillis;

    public BackupLease(Disk disk, String directory, Clock clock) {
        this.disk = disk;
        this.directory = directory;
        this.clock = clock;
        renewedMillis = clock.currentTimeMillis();
        create(renewedMillis);
    }

    /** Takes a lease on the segments from an offset on, ends the previous one, and returns the new id. */
    public static long holdFrom(Disk disk, String directory, Clock clock, long physicalOffset, long previousId) {
        long nowMillis = clock.currentTimeMillis();
        long id = nowMillis == previousId ? nowMillis + 1 : nowMillis;
        write(disk, path(directory, id) + "-from-" + physicalOffset);
        release(disk, directory, previousId);
        return id;
    }

    /**
     * Returns up to where the valid leases allow a deletion. Deletes the others, also those from before the clock was set back.
     *
     * @param wantedOffset the log is not needed before this offset
     * @param maxHeldBytes a continuous backup that is further behind is ignored, since it may never catch up
     */
    static long deletableBefore(Disk disk, String directory, Clock clock, long wantedOffset, long maxHeldBytes) {
        long allowed = wantedOffset;
        for (String name : disk.list(directory)) {
            if (!name.startsWith(PREFIX)) continue;
            Matcher lease = NAME.matcher(name);
            if (!lease.matches()) continue;
            long remainingMillis = Long.parseLong(lease.group(1)) - clock.currentTimeMillis();
            if (remainingMillis <= 0 || remainingMillis > 2 * DURATION_MILLIS) {
                attempt(() -> disk.delete(directory + "/" + name));
            } else if (lease.group(2) == null) {
                allowed = 0;
            } else {
                long from = Long.parseLong(lease.group(2));
                if (wantedOffset - from <= maxHeldBytes) allowed = Math.min(allowed, from);
            }
        }
        return allowed;
    }

    /** Cheap enough to call after every read. */
    public void renew() {
        long nowMillis = clock.currentTimeMillis();
        if (Math.abs(nowMillis - renewedMillis) < RENEWAL_MILLIS) return;
        create(nowMillis);
        close();
        renewedMillis = nowMillis;
    }

    /** Identifies the lease until it is renewed. */
    public long id() {
        return renewedMillis;
    }

    /** Ends a lease that was taken for a backup on another machine. */
    public static void release(Disk disk, String directory, long id) {
        String lease = path(directory, id);
        attempt(() -> disk.list(directory).stream()
                .map(name -> directory + "/" + name)
                .filter(path -> path.equals(lease) || path.startsWith(lease + "-"))
                .forEach(disk::delete));
    }

    @Override
    public void close() {
        release(disk, directory, renewedMillis);
    }

    private void create(long fromMillis) {
        write(disk, path(directory, fromMillis));
    }

    private static void write(Disk disk, String lease) {
        try {
            disk.open(lease, true).close();
            IS_FAILING.set(false);
        } catch (StoreException e) {
            if (IS_FAILING.getAndSet(true)) return;
            LOG.warn(
                    "LMQ170 The backup cannot write its lease, so the broker may delete log segments before they are"
                            + " copied. Remedy: run the backup as the broker's user, or free disk space. Cause: {}",
                    e.finding());
        }
    }

    private static String path(String directory, long fromMillis) {
        return directory + "/" + PREFIX + (fromMillis + DURATION_MILLIS);
    }

    private static void attempt(Runnable change) {
        try {
            change.run();
        } catch (StoreException e) {
            LOG.debug("Cannot delete a backup lease; it ends when it expires", e);
        }
    }
}
