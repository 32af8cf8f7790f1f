package org.larchmq.server.security;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Files that only their owner may read (mode 0600), replaced as a whole: a reader sees the old or the new text. */
public final class PrivateFile {
    /** The launcher sets this to the process's group if LARCHMQ_SHARED_GROUP names it. That group then counts as the owner. */
    private static final Integer SHARED_GROUP = Integer.getInteger("larchmq.sharedGroup");

    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString(SHARED_GROUP == null ? "rw-------" : "rw-rw----");

    private PrivateFile() {}

    /** Whether this process lets a group read and write the files that it creates. */
    public static boolean isSharedWith(int groupId) {
        return SHARED_GROUP != null && SHARED_GROUP == groupId;
    }

    /** Extends a file that was created with mode 0600 to the shared group, if there is one. */
    public static void share(Path file) throws IOException {
        if (SHARED_GROUP != null) Files.setPosixFilePermissions(file, OWNER_ONLY);
    }

    public static void write(Path file, String text) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        Files.createDirectories(directory);
        Path fresh = Files.createTempFile(directory, "." + file.getFileName(), ".new", attributes(directory));
        try {
            try (FileChannel channel = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
                ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
                while (bytes.hasRemaining()) channel.write(bytes);
                channel.force(true);
            }
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            forceEntries(directory);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /** Without this a loss of power could bring the old file back, and a removed user with it. */
    private static void forceEntries(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) return;
        try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
            entries.force(true);
        }
    }

    /** Opens a file for writing, and creates it when it is missing. */
    static FileChannel open(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) Files.createDirectories(directory);
        return FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), attributes(directory));
    }

    /** Whether others than the owner may read or write the file; false where there are no such permissions. */
    public static boolean isOpenToOthers(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class, new LinkOption[0]);
        if (view == null) return false;
        return !OWNER_ONLY.containsAll(view.readAttributes().permissions());
    }

    private static FileAttribute<?>[] attributes(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) return new FileAttribute<?>[0];
        return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OWNER_ONLY)};
    }
}
