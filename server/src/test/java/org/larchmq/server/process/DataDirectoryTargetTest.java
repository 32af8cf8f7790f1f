package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.ClassDataArchive;
import org.larchmq.server.LarchProcess;

/** {@code --data} names a broker by the lock and identity of the directory, not by a process id. */
@Tag("slow")
@ExtendWith(ClassDataArchive.class)
class DataDirectoryTargetTest {
    @Test
    void aCopyNeverReachesTheOriginalAndAnInvisibleProcessIsStillFound(@TempDir Path root) throws Exception {
        Path data = root.resolve("data");
        try (LarchProcess broker = LarchProcess.main(root, "start", "--port=0", "--data=" + data)) {
            broker.awaitReady();
            assertThat(run("send orders payment", data)).startsWith("exit code 0");
            String properties = Files.readString(RunningBroker.fileIn(data));

            Path linked = Files.createDirectory(root.resolve("hard-linked copy"));
            Files.createLink(linked.resolve("lock"), data.resolve("lock"));
            Files.writeString(RunningBroker.fileIn(linked), properties);
            Path older = Files.createDirectory(root.resolve("copy from an older release"));
            Files.createFile(older.resolve("lock"));
            Files.writeString(RunningBroker.fileIn(older), properties.replaceAll("directory=.*", ""));
            for (Path copy : List.of(linked, older)) {
                for (String command :
                        List.of("queue purge orders --yes", "receive orders", "status", "cluster move", "stop")) {
                    assertThat(run(command, copy))
                            .as(command)
                            .contains("exit code 3", "no broker is running on " + copy);
                }
            }

            // in another PID namespace the recorded process does not exist
            Files.writeString(RunningBroker.fileIn(data), properties.replaceAll("pid=\\d+", "pid=2000000000"));
            assertThat(run("status", data)).startsWith("exit code 0");
            assertThat(run("message browse orders -o json", data)).contains("payment");
            assertThat(run("stop", data)).startsWith("exit code 0");
            assertThat(broker.awaitExit()).isZero();
            assertThat(data.resolve("stopped")).exists();
        }
    }

    private static String run(String command, Path data) {
        return TestBrokers.run(Stream.concat(Stream.of(command.split(" ")), Stream.of("--data=" + data))
                .toArray(String[]::new));
    }
}
