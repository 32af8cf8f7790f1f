package org.larchmq.bench.rig;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares the logs of replicas entry by entry, as docs/internals/formats/store.md describes them. Bytes between and after entries do not
 * count, since a file that is used again has old ones there; nor do segments that one replica has deleted already.
 */
final class ReplicaLogs {
    static final int SEGMENT_HEADER_BYTES = 64;
    private static final int BASE_OFFSET = 16, ENTRY_HEADER_BYTES = 40, SIZE = 4, TYPE = 9, FILLER = 0;

    private ReplicaLogs() {}

    /** Returns what differs between two data directories below an offset; empty when nothing does. */
    static String difference(Path one, Path other, long endOffset) throws IOException {
        List<Path> files = segments(one);
        List<Path> others = segments(other);
        if (files.isEmpty() || others.isEmpty()) return "a log is empty";
        for (Path file : files) {
            if (base(file) < base(others.get(0)) || base(file) >= endOffset) continue;
            Path second = others.get(0).resolveSibling(file.getFileName());
            try {
                int at = mismatch(Files.readAllBytes(file), Files.readAllBytes(second), endOffset - base(file));
                if (at >= 0) return second + " differs from " + file + " in the entry at " + at;
            } catch (NoSuchFileException e) {
                return e.getFile() + " is missing";
            }
        }
        return "";
    }

    /** Returns where the first entry begins that differs; -1 when none does. */
    static int mismatch(byte[] one, byte[] other, long end) {
        if (!isSame(one, other, BASE_OFFSET, SEGMENT_HEADER_BYTES)) return 0;
        ByteBuffer fields = ByteBuffer.wrap(one);
        long last = Math.min(end, fields.getLong(BASE_OFFSET + Long.BYTES));
        for (int at = SEGMENT_HEADER_BYTES; at < last; ) {
            if (!isSame(one, other, at, at + ENTRY_HEADER_BYTES)) return at;
            int bytes = (fields.getInt(at + SIZE) + 7) & -8;
            if (bytes < ENTRY_HEADER_BYTES || one[at + TYPE] != FILLER && !isSame(one, other, at, at + bytes))
                return at;
            at += bytes;
        }
        return -1;
    }

    private static boolean isSame(byte[] one, byte[] other, int from, int to) {
        return to <= Math.min(one.length, other.length) && Arrays.equals(one, from, to, other, from, to);
    }

    static List<Path> segments(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("commitlog"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    static long base(Path segment) {
        return Long.parseLong(segment.getFileName().toString().replace(".log", ""));
    }
}
