package org.larchmq.server.monitor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;
import org.larchmq.server.security.PrivateFile;

/**
 * Notices that an archive's file system was unmounted, after which its path leads to the disk below, often the broker's own. Unlike the
 * {@link ArchiveStatus}, its file in the data directory is flushed, and is rarely written.
 *
 * @param mountPoint empty if unknown
 */
@NullMarked
public record ArchiveMount(Path file, String archive, String mountPoint) {
    private static final String KIND = "archive-mount";

    /** Returns the present mount of an existing archive. */
    public static ArchiveMount of(Path dataDirectory, Path archive) throws IOException {
        return new ArchiveMount(
                StatusFiles.of(dataDirectory, KIND, archive), StatusFiles.nameOf(archive), mountPointOf(archive));
    }

    /** Returns the mount that an earlier run has recorded, if any. */
    public static ArchiveMount recorded(Path dataDirectory, Path archive) throws IOException {
        Path file = StatusFiles.of(dataDirectory, KIND, archive);
        String name = StatusFiles.nameOf(archive);
        if (Files.notExists(file)) return new ArchiveMount(file, name, "");
        try {
            return new ArchiveMount(file, name, (String)
                    Objects.requireNonNull(StatusFiles.read(file).get("mountPoint")));
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    file
                            + " is unreadable. Remedy: make sure that the archive's file system is mounted, and delete that file",
                    e);
        }
    }

    /** Returns an empty text on a system without device numbers. */
    private static String mountPointOf(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) return "";
        Path top = directory.toRealPath();
        Object device = Files.getAttribute(top, "unix:dev");
        for (Path parent = top.getParent();
                parent != null && Files.getAttribute(parent, "unix:dev").equals(device);
                parent = parent.getParent()) top = parent;
        return top.toString();
    }

    /** Durable on return. */
    public void write() throws IOException {
        PrivateFile.write(file, Json.text(Json.of("archive", archive, "mountPoint", mountPoint)));
    }

    /** Throws unless a file system is mounted where the archive's was. */
    public void require() throws IOException {
        if (mountPoint.isEmpty()) return;
        Path path = Path.of(mountPoint);
        if (Files.isDirectory(path) && mountPointOf(path).equals(mountPoint)) return;
        throw new IOException("the archive's file system is no longer mounted at " + mountPoint
                + ". Remedy: mount it again. If the archive has moved for good, stop the backup, delete " + file
                + ", and start it again");
    }
}
