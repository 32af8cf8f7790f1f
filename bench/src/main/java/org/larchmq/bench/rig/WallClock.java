package org.larchmq.bench.rig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.stream.Stream;

/** Sets the wall clock of one broker, with libfaketime; its monotonic clock stays as it is. */
final class WallClock {
    private WallClock() {}

    /** Returns what a broker is to be started with. @param file will have the offset of its clock */
    static Map<String, String> environment(Path file) throws IOException {
        set(file, 0);
        try (Stream<Path> directories =
                Stream.concat(Stream.of(Path.of("/usr/lib64")), Files.list(Path.of("/usr/lib")))) {
            Path library = directories
                    .map(directory -> directory.resolve("faketime/libfaketimeMT.so.1"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow(() -> new RigSkipped("libfaketime is not installed"));
            return Map.of(
                    "LD_PRELOAD",
                    library.toString(),
                    "FAKETIME_TIMESTAMP_FILE",
                    file.toString(),
                    "FAKETIME_CACHE_DURATION",
                    "1",
                    "FAKETIME_DONT_FAKE_MONOTONIC",
                    "1",
                    "FAKETIME_FORCE_MONOTONIC_FIX",
                    "0");
        }
    }

    static void set(Path file, int aheadSeconds) throws IOException {
        Files.createDirectories(file.getParent());
        Path next = Files.writeString(Path.of(file + ".new"), "%+d%n".formatted(aheadSeconds));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
