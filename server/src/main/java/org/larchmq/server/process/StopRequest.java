package org.larchmq.server.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A file in the data directory that asks its broker to shut down gracefully. It stands in for SIGTERM on Windows and across PID
 * namespaces. It is empty, so its owner does not matter, and named after one run of the broker, so a leftover stops no other.
 */
@NullMarked
public final class StopRequest {
    private StopRequest() {}

    public static void write(Path dataDirectory, RunningBroker broker) throws IOException {
        Files.write(file(dataDirectory, broker), new byte[0]);
    }

    /** Deletes a pending request for this broker, and returns whether there was one. */
    static boolean take(Path dataDirectory, RunningBroker broker) {
        return file(dataDirectory, broker).toFile().delete();
    }

    private static Path file(Path dataDirectory, RunningBroker broker) {
        return dataDirectory.resolve(
                "stop-" + UUID.nameUUIDFromBytes(broker.secret().getBytes(StandardCharsets.UTF_8)));
    }
}
