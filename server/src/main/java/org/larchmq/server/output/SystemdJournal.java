package org.larchmq.server.output;

import ch.qos.logback.classic.Level;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds the priority prefixes of sd-daemon(3) to lines for standard error, if that is connected to the systemd journal. */
@NullMarked
public final class SystemdJournal {
    private static final String ERROR = "<3>";
    private static final boolean IS_CONNECTED = isStream(System.getenv("JOURNAL_STREAM"), Path.of("/proc/self/fd/2"));

    private SystemdJournal() {}

    /** Marks the message with which a command fails. */
    public static String markAsError(String message) {
        return IS_CONNECTED ? prefixLines(ERROR, message) : message;
    }

    static byte[] entry(Level level, byte[] lines) {
        if (!IS_CONNECTED) return lines;
        String priority = switch (level.toInt()) {
            case Level.ERROR_INT -> ERROR;
            case Level.WARN_INT -> "<4>";
            case Level.INFO_INT -> "<6>";
            default -> "<7>";
        };
        return prefixLines(priority, new String(lines, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8);
    }

    static String prefixLines(String priority, String lines) {
        return lines.replaceAll("(?md)^", priority);
    }

    /** A process inherits the variable even if its output is redirected, so the device and the inode must match. */
    static boolean isStream(@Nullable String journalStream, Path file) {
        if (journalStream == null) return false;
        try {
            return journalStream.equals(
                    Files.getAttribute(file, "unix:dev") + ":" + Files.getAttribute(file, "unix:ino"));
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
