package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.server.ClassDataArchive;
import org.larchmq.server.LarchProcess;

/** Scripts use a broker as soon as it prints that it is ready. */
@Tag("soak")
@ExtendWith(ClassDataArchive.class)
class ReadyLineTest {
    @Test
    void theOnlyVoterIsReadyWhenItLeadsAndClientsWaitForAnElection(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (AdministeredBroker other = new AdministeredBroker(directory.resolve("other")).start()) {
            other.larchmq("destination", "list"); // loading the command's classes can take as long as the election
        }
        try (LarchProcess broker =
                LarchProcess.main(directory, "start", "--port=0", "--cluster=shop", "--bootstrap", "--data=" + data)) {
            broker.awaitReady();
            assertSucceeds(data, "destination create orders");
            assertSucceeds(data, "send orders first");
            broker.kill();
            assertThat(broker.errors()).contains("The data directory is new");
        }
        try (LarchProcess broker =
                LarchProcess.main(directory, "start", "--port=0", "--cluster=shop", "--data=" + data)) {
            broker.awaitError("is listening on");
            assertThat(assertSucceeds(data, "receive orders").lines()).containsExactly("first");
            assertThat(broker.errors()).doesNotContain("The data directory is new");
        }
    }

    private static String assertSucceeds(Path data, String command) {
        Ran ran = AdministeredBroker.run(Stream.concat(Stream.of(command.split(" ")), Stream.of("--data=" + data))
                .toArray(String[]::new));
        assertThat(ran.exitCode()).as(ran.err()).isZero();
        return ran.out();
    }
}
