package org.larchmq.peerbench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Starts child processes with their output appended to a log. */
@NullMarked
final class Processes {
    private Processes() {}

    static Process start(List<String> command, Path directory, Path log) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    static void run(List<String> command, Path directory, Path log, Duration timeout)
            throws IOException, InterruptedException {
        Process process = start(command, directory, log);
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(command.get(0) + " timed out; see " + log);
            }
            if (process.exitValue() != 0) {
                throw new IOException(command.get(0) + " exited with " + process.exitValue() + "; see " + log);
            }
        } finally {
            kill(process);
        }
    }

    static void kill(Process process) throws InterruptedException {
        if (!process.isAlive()) return;
        killDescendants(process.toHandle());
        process.destroyForcibly().waitFor(30, TimeUnit.SECONDS);
    }

    static void killDescendants(ProcessHandle parent) {
        parent.descendants().forEach(ProcessHandle::destroyForcibly);
    }
}
