package org.larchmq.broker;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.MemoryDisk;
import org.larchmq.store.io.NioDisk;

/** Where a broker keeps its data. */
sealed interface Storage {
    Disk openDisk() throws BrokerStartException;

    record OnDisk(Path directory) implements Storage {
        @Override
        public Disk openDisk() throws BrokerStartException {
            try {
                Files.createDirectories(directory);
            } catch (IOException e) {
                String why = e.getMessage();
                if (e instanceof AccessDeniedException) why = "permission denied for " + why;
                if (e instanceof FileAlreadyExistsException) why += " is not a directory";
                throw new BrokerStartException(
                        "the data directory " + directory + " cannot be created: " + why
                                + ". Remedy: choose a directory that the user '" + System.getProperty("user.name")
                                + "' can write",
                        e);
            }
            return new NioDisk(directory);
        }
    }

    /** In the heap, and gone with the broker. */
    record InMemory(long capacityBytes) implements Storage {
        @Override
        public Disk openDisk() {
            return new MemoryDisk(capacityBytes);
        }
    }
}
