package org.larchmq.store.catalog;

import org.jspecify.annotations.NullMarked;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;

/** The empty file "restored". It says that clients may have seen a longer version of this directory's log. */
@NullMarked
public final class RestoreMarker {
    public static final String NAME = "restored";
    /** An operator renames the file to this if the log is not shorter. A deletion would look like an incomplete copy. */
    static final String DISABLED_NAME = NAME + ".off";

    private RestoreMarker() {}

    public static void write(Disk disk) {
        try (DiskFile file = disk.open(NAME, true)) {
            file.force(true);
        }
        disk.syncDirectory("");
    }

    public static boolean exists(Disk disk) {
        return disk.exists(NAME);
    }

    public static void remove(Disk disk) {
        disk.delete(NAME);
        disk.syncDirectory("");
    }
}
