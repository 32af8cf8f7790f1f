package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.security.PrivateFile;

/** Keeps root from creating files in another user's data directory, because that user's broker could not open them. */
@NullMarked
final class DataOwner {
    private DataOwner() {}

    /** @throws CommandException if this process runs as root, and the data belongs to another user */
    static void requireForWriting(Path directory) {
        if (!"root".equals(System.getProperty("user.name"))
                || !directory.getFileSystem().supportedFileAttributeViews().contains("unix")
                || !Files.isDirectory(directory)) return;
        // A mount point often has another owner than the files of the broker that uses it.
        Path format = directory.resolve("format");
        Path owned = Files.exists(format) ? format : directory;
        try {
            if (Files.getAttribute(owned, "unix:uid").equals(0) || isSharedWithRoot(owned)) return;
            String owner = Files.getOwner(owned).getName();
            throw new CommandException(
                    ExitCodes.USAGE,
                    "the data in " + directory + " belongs to the user " + owner
                            + ", whose broker could not open files that root creates; nothing was changed."
                            + " Remedy: run this command as that user"
                            + (owner.matches("\\d+") ? "" : ", with 'sudo -u " + owner + "'")
                            + ". If the broker itself runs as root, run 'chown -R root " + directory + "' first");
        } catch (IOException e) {
            throw new CommandException(ExitCodes.FAILED, "the owner of " + owned + " cannot be read: " + e, e);
        }
    }

    private static boolean isSharedWithRoot(Path file) throws IOException {
        return PrivateFile.isSharedWith((Integer) Files.getAttribute(file, "unix:gid"))
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.GROUP_WRITE);
    }
}
