package org.larchmq.store.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.LoggerFactory;

/**
 * Keeps a second user in this JVM away from the lock file of a data directory. A POSIX system drops the lock of a process when
 * that process closes any descriptor of the file, so a refused attempt would open the directory to other processes.
 *
 * <p>The claim is a lock on the directory itself. Only its entry in the JVM's table of locks matters, which all class loaders
 * share. One thread at a time.
 */
final class DirectoryClaim implements AutoCloseable {

    private FileChannel channel; // null while nothing is claimed

    /** @throws StoreException ALREADY_LOCKED when something else in this JVM has the directory */
    void take(Path directory) {
        try {
            channel = FileChannel.open(directory, StandardOpenOption.READ);
            channel.tryLock(0, Long.MAX_VALUE, true);
        } catch (OverlappingFileLockException e) {
            throw new StoreException(
                    StoreError.ALREADY_LOCKED,
                    directory.toString(),
                    StoreException.NO_OFFSET,
                    "held by process " + ProcessHandle.current().pid() + " (this one)",
                    null);
        } catch (IOException e) {
            LoggerFactory.getLogger(DirectoryClaim.class)
                    .debug("This system cannot lock the directory {}, so only its lock file counts", directory, e);
        }
    }

    @Override
    public void close() {
        try {
            if (channel != null) channel.close();
        } catch (IOException e) {
            LoggerFactory.getLogger(DirectoryClaim.class).debug("The claim of a data directory did not end cleanly", e);
        }
    }
}
