package org.larchmq.server.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.larchmq.server.json.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one small file for each job. A record is overwritten in place and never flushed, since a rename or a flush for each
 * step would delay the flushes of the log. So it survives the death of the process, and may lag after a loss of power.
 */
final class JobFiles {
    private static final Logger LOG = LoggerFactory.getLogger(JobFiles.class);
    private static final int MOST_BYTES = 64 << 10;

    private final Path directory;
    private final AtomicBoolean warned = new AtomicBoolean();

    JobFiles(Path directory) {
        this.directory = directory;
    }

    List<JobView> readAll() {
        List<JobView> found = new ArrayList<>();
        if (!Files.isDirectory(directory)) return found;
        try (var files = Files.newDirectoryStream(directory, "*.json")) {
            for (Path file : files) read(file).ifPresent(found::add);
        } catch (IOException e) {
            warn(e);
        }
        return found;
    }

    private Optional<JobView> read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(JobView.read(Json.readObject(in.readNBytes(MOST_BYTES))));
        } catch (RuntimeException damaged) {
            warn(damaged);
            Files.delete(file);
            return Optional.empty();
        }
    }

    /** A job goes on without its record: a purge is most needed when the disk is full. */
    void write(JobView job) {
        byte[] record = Json.text(job).getBytes(UTF_8);
        try {
            if (!Files.isDirectory(directory)) Files.createDirectories(directory);
            try (RandomAccessFile file = new RandomAccessFile(fileOf(job.id()).toFile(), "rw")) {
                byte[] padded =
                        Arrays.copyOf(record, (int) Math.max(record.length, Math.min(MOST_BYTES, file.length())));
                Arrays.fill(padded, record.length, padded.length, (byte) ' ');
                file.write(padded);
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    void delete(long id) {
        try {
            Files.deleteIfExists(fileOf(id));
        } catch (IOException e) {
            warn(e);
        }
    }

    private Path fileOf(long id) {
        return directory.resolve(id + ".json");
    }

    private void warn(Exception cause) {
        if (!warned.getAndSet(true))
            LOG.warn(
                    "LMQ411 The records of jobs in {} are incomplete; messages are not affected: {}",
                    directory,
                    cause.toString());
    }
}
