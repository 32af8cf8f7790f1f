package org.larchmq.protocol.net;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * How many connections the process may have beside the files of the store, by the limit of the operating system on what
 * it may have open.
 */
public final class OpenFiles {
    /** Kept for the store, and for connections that are refused. */
    private static final long SMALLEST_RESERVE = 48;

    private static final long LARGEST_RESERVE = 512;

    private static final String LIMIT = "Max open files";

    private final long most;
    private final long open;

    OpenFiles(long most, long open) {
        this.most = most;
        this.open = open;
    }

    /** What the operating system says now; without a limit where it says nothing. */
    public static OpenFiles ofThisProcess() {
        OpenFiles ofLinux = in(Path.of("/proc/self"));
        return ofLinux == null ? ofManagement() : ofLinux;
    }

    /**
     * What Linux says of a process in a directory of its own; null when that cannot be read. Java's management says
     * the same, and loads dozens of classes for it.
     */
    static OpenFiles in(Path process) {
        String[] open = new File(process.toFile(), "fd").list();
        if (open == null) return null;
        try {
            String limits = Files.readString(process.resolve("limits"), StandardCharsets.ISO_8859_1);
            int at = limits.indexOf(LIMIT);
            if (at < 0) return null;
            String soft = limits.substring(at + LIMIT.length()).strip();
            int end = soft.indexOf(' ');
            if (end < 0) return null;
            String most = soft.substring(0, end);
            return new OpenFiles(most.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(most), open.length);
        } catch (IOException | NumberFormatException e) {
            return null;
        }
    }

    private static OpenFiles ofManagement() {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            return new OpenFiles(system.getMaxFileDescriptorCount(), system.getOpenFileDescriptorCount());
        }
        return new OpenFiles(Long.MAX_VALUE, 0);
    }

    /** Most files and connections that the process may have open. */
    public long most() {
        return most;
    }

    /** Those that it has open. */
    public long open() {
        return open;
    }

    /** Connections that fit beside what is open and a reserve for the store; at least 1. */
    public int connections() {
        if (most <= 0 || most == Long.MAX_VALUE) return Integer.MAX_VALUE;
        long reserve = Math.min(LARGEST_RESERVE, Math.max(SMALLEST_RESERVE, most / 8));
        return (int) Math.min(Integer.MAX_VALUE, Math.max(1, most - Math.max(0, open) - reserve));
    }
}
