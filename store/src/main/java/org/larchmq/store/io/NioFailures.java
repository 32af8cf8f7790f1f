package org.larchmq.store.io;

import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;

/** Tells the failures of java.nio apart, which has little more to say than the text of the operating system. */
final class NioFailures {
    private static final SystemMessages MESSAGES = new SystemMessages();
    private static final long ALMOST_NO_SPACE_BYTES = 1 << 20;

    private NioFailures() {}

    /** Loads the classes that report a failure, while the files that they are in can still be opened. */
    static void load() {
        of(new IOException("none"), "", StoreException.NO_OFFSET);
    }

    /** Like {@link #of}, but judges a message in an unknown language, as on Windows, by the free space. */
    static StoreException ofWrite(IOException origin, String path, long offset, long wantedBytes) {
        StoreError error = errorOf(origin);
        boolean isUnexplained = error == StoreError.IO_ERROR
                && origin.getMessage() != null
                && !isAny(text(origin), "input/output error", "i/o ");
        if (isUnexplained && lacksSpace(path, wantedBytes)) error = StoreError.DISK_FULL;
        return new StoreException(error, path, offset, detail(origin), origin);
    }

    private static boolean lacksSpace(String path, long wantedBytes) {
        File directory = new File(path).getParentFile();
        return directory != null
                && directory.getTotalSpace() > 0
                && directory.getUsableSpace() < Math.max(wantedBytes, ALMOST_NO_SPACE_BYTES);
    }

    static StoreException of(IOException origin, String path, long offset) {
        // creating or renaming a file needs space too; subclasses name other causes
        if (origin.getClass() == FileSystemException.class) return ofWrite(origin, path, offset, 0);
        return new StoreException(errorOf(origin), path, offset, detail(origin), origin);
    }

    static boolean isOutOfDescriptors(IOException origin) {
        return text(origin).contains("too many open files");
    }

    static boolean isFull(IOException origin) {
        return isAny(text(origin), "no space left", "not enough space", "quota exceeded");
    }

    private static StoreError errorOf(IOException origin) {
        String text = text(origin);
        if (isFull(origin)) return StoreError.DISK_FULL;
        if (isOutOfDescriptors(origin)) return StoreError.TOO_MANY_OPEN_FILES;
        boolean denied = origin instanceof AccessDeniedException
                || isAny(text, "permission denied", "operation not permitted", "read-only file system");
        if (denied) return StoreError.NO_PERMISSION;
        boolean badPath = origin instanceof NotDirectoryException
                || origin instanceof FileAlreadyExistsException
                || isAny(text, "not a directory", "file name too long", "too many levels of symbolic links");
        return badPath ? StoreError.BAD_PATH : StoreError.IO_ERROR;
    }

    /** Returns the reason in words, also where java.nio put it into the class of the exception or left it out. */
    private static String detail(IOException origin) {
        if (origin instanceof AccessDeniedException) return "permission denied: " + origin.getMessage();
        if (origin instanceof NoSuchFileException) return "no such file or directory: " + origin.getMessage();
        if (origin instanceof FileAlreadyExistsException)
            return "a file exists where a directory should be: " + origin.getMessage();
        if (origin instanceof FileSystemException known && known.getReason() != null) return known.getReason();
        return origin.getMessage() == null ? origin.getClass().getSimpleName() : origin.getMessage();
    }

    private static String text(IOException origin) {
        String reason = origin instanceof FileSystemException known ? known.getReason() : origin.getMessage();
        return MESSAGES.toEnglish(String.valueOf(reason)).toLowerCase(Locale.ROOT);
    }

    private static boolean isAny(String text, String... parts) {
        for (String part : parts) if (text.contains(part)) return true;
        return false;
    }
}
