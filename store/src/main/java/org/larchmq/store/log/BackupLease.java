package org.larchmq.store.log;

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
 * <p>A lease is advisory. A broker that is short of space ignores it, and {@link LogBackup} detects the deletion.
 */
@NullMarked
public final class BackupLease implements AutoCloseable {
    static final long DURATION_MILLIS = 120_000;

    private static final Logger LOG = LoggerFactory.getLogger(BackupLease.class);
    private static final long RENEWAL_MILLIS = 5_000;
    private static final String PREFIX = "backup-until-";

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

    /** Whether any lease is valid. Deletes the others, also those from before the clock was set back. */
    static boolean isHeld(Disk disk, String directory, Clock clock) {
        boolean isHeld = false;
        for (String name : disk.list(directory)) {
            if (!name.startsWith(PREFIX) || !name.matches(PREFIX + "\\d{1,18}")) continue;
            long remainingMillis = Long.parseLong(name.substring(PREFIX.length())) - clock.currentTimeMillis();
            if (remainingMillis > 0 && remainingMillis <= 2 * DURATION_MILLIS) isHeld = true;
            else attempt(() -> disk.delete(directory + "/" + name));
        }
        return isHeld;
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
        attempt(() -> disk.delete(path(directory, id)));
    }

    @Override
    public void close() {
        release(disk, directory, renewedMillis);
    }

    private void create(long fromMillis) {
        attempt(() -> disk.open(path(directory, fromMillis), true).close());
    }

    private static String path(String directory, long fromMillis) {
        return directory + "/" + PREFIX + (fromMillis + DURATION_MILLIS);
    }

    private static void attempt(Runnable change) {
        try {
            change.run();
        } catch (StoreException e) {
            LOG.debug("Cannot change a backup lease; the directory may be read-only or full", e);
        }
    }
}
