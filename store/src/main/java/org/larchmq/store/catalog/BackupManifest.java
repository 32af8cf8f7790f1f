package org.larchmq.store.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Detects an incomplete copy of a backup. The file "manifest" has a line "SIZE PATH" for each file, and then the line "end".
 *
 * <p>A copy can lack the manifest too, so a flag in "format" and "id" says that there must be one; no log opens without "format".
 * Releases that do not know the manifest leave it behind, but every release rewrites "id" without the flag when it opens the directory.
 */
@NullMarked
public final class BackupManifest {
    private static final String NAME = "manifest";
    private static final String END = "end\n";
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) ((?:\\w+/)?\\w[\\w.-]*)");
    private static final int MAX_BYTES = 64 << 20;
    private static final int MAX_REPORTED = 5;
    private static final FlaggedFile FORMAT = new FlaggedFile("format", 16);
    private static final FlaggedFile ID = new FlaggedFile("id", 32);

    private BackupManifest() {}

    /** Records the files of a finished backup, given by their relative paths. Durable on return. */
    public static void write(Disk disk, List<String> paths) {
        StringBuilder text = new StringBuilder();
        for (String path : paths)
            text.append(size(disk, path)).append(' ').append(path).append('\n');
        overwrite(disk, NAME, UTF_8.encode(text + END));
        FORMAT.setFlag(disk, true);
        ID.setFlag(disk, true);
        disk.syncDirectory("");
    }

    /** Whether the directory is a backup, or a part of one, that no broker has opened. */
    public static boolean applies(Disk disk) {
        return ID.flag(disk)
                .orElseGet(() -> FORMAT.flag(disk).orElse(false)
                        || disk.exists(NAME)
                        || (RestoreMarker.exists(disk)
                                && disk.list(DataDirectory.COMMIT_LOG).isEmpty()));
    }

    /** Describes each file of the backup that is missing or has another size. Writes nothing. */
    public static List<String> differences(Disk disk) {
        if (!applies(disk)) return List.of();
        if (!disk.exists(NAME)) return List.of(NAME + " is missing");
        String text = UTF_8.decode(read(disk, NAME, MAX_BYTES)).toString();
        if (!text.endsWith("\n" + END)) return List.of(NAME + " is truncated");
        List<String> found = new ArrayList<>();
        for (String line :
                text.substring(0, text.length() - END.length()).lines().toList()) {
            Matcher entry = LINE.matcher(line);
            if (!entry.matches()) return List.of(NAME + " is corrupt");
            compare(disk, entry.group(2), Long.parseLong(entry.group(1))).ifPresent(found::add);
        }
        return found;
    }

    private static Optional<String> compare(Disk disk, String path, long expectedBytes) {
        if (path.equals(RestoreMarker.NAME) && disk.exists(RestoreMarker.DISABLED_NAME)) return Optional.empty();
        if (!disk.exists(path)) return Optional.of(path + " is missing");
        long bytes = size(disk, path);
        return bytes == expectedBytes
                ? Optional.empty()
                : Optional.of(path + " has " + bytes + " bytes instead of " + expectedBytes);
    }

    /** Throws INCOMPLETE_BACKUP if there are {@link #differences}. */
    public static void requireComplete(Disk disk) {
        List<String> found = differences(disk);
        if (found.isEmpty()) return;
        String detail = String.join(", ", found.subList(0, Math.min(found.size(), MAX_REPORTED)))
                + (found.size() > MAX_REPORTED ? ", and " + (found.size() - MAX_REPORTED) + " more" : "");
        throw new StoreException(
                StoreError.INCOMPLETE_BACKUP, disk.describe(NAME), StoreException.NO_OFFSET, detail, null);
    }

    /** Makes a backup an ordinary data directory, whose files may change. The caller holds the lock. */
    public static void discard(Disk disk) {
        ID.setFlag(disk, false); // first, because it overrides the other two
        FORMAT.setFlag(disk, false);
        if (!disk.exists(NAME)) return;
        disk.delete(NAME);
        disk.syncDirectory("");
    }

    private static long size(Disk disk, String path) {
        try (DiskFile file = disk.open(path, false)) {
            return file.size();
        }
    }

    private static ByteBuffer read(Disk disk, String path, int maxBytes) {
        try (DiskFile file = disk.open(path, false)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), maxBytes));
            file.read(bytes, 0);
            return bytes.flip();
        }
    }

    private static void overwrite(Disk disk, String path, ByteBuffer bytes) {
        try (DiskFile file = disk.open(path, true)) {
            file.write(bytes, 0);
            file.force(true);
        }
    }

    /** A file that begins with the CRC32C of its other bytes, and has the flag at offset 12. */
    private record FlaggedFile(String path, int sizeBytes) {
        private static final int FLAG = 12;

        /** Empty if the file is missing or corrupt. */
        Optional<Boolean> flag(Disk disk) {
            if (!disk.exists(path)) return Optional.empty();
            ByteBuffer bytes = read(disk, path, sizeBytes);
            boolean isValid = bytes.limit() == sizeBytes && bytes.getInt(0) == checksum(bytes);
            return isValid ? Optional.of(bytes.getInt(FLAG) == 1) : Optional.empty();
        }

        void setFlag(Disk disk, boolean isSet) {
            if (flag(disk).orElse(isSet) == isSet) return;
            ByteBuffer bytes = read(disk, path, sizeBytes).putInt(FLAG, isSet ? 1 : 0);
            overwrite(disk, path, bytes.putInt(0, checksum(bytes)));
        }

        private static int checksum(ByteBuffer bytes) {
            CRC32C crc = new CRC32C();
            crc.update(bytes.duplicate().position(Integer.BYTES));
            return (int) crc.getValue();
        }
    }
}
