package org.larchmq.server.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The archive that this build has made. */
final class Archive {
    /** Set by Maven, since target/ may also hold the archives of other versions. */
    static final String VERSION =
            Objects.requireNonNull(System.getProperty("archive.version"), "set the property archive.version");

    private Archive() {}

    /** Returns the directory that the archive creates. */
    static Path unpackInto(Path directory) throws IOException, InterruptedException {
        String name = "larchmq-" + VERSION;
        Path file = Path.of("target", name + ".tar.gz").toAbsolutePath();
        Process tar = new ProcessBuilder("tar", "-xzf", file.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(tar.waitFor(2, TimeUnit.MINUTES)).as("tar ends").isTrue();
            assertThat(tar.exitValue())
                    .as("%s", tar.inputReader().lines().toList())
                    .isZero();
        } finally {
            tar.destroyForcibly();
        }
        return directory.resolve(name);
    }
}
