package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.server.LarchProcess;
import org.larchmq.server.cli.ExitCodes;

@Tag("slow")
class MissingJarTest {
    @TempDir
    private Path directory;

    private LarchProcess startWithout(String jar) throws Exception {
        String data = directory.resolve("data").toString();
        return LarchProcess.mainWithout(directory, jar, "start", "--data", data, "--port", "0");
    }

    @ParameterizedTest
    @CsvSource({"picocli, picocli.", "netty-, io.netty.", "slf4j-api, org.slf4j."})
    void aStartWithoutAJarNamesTheClassAndTheRemedy(String jar, String itsPackage) throws Exception {
        try (LarchProcess broker = startWithout(jar)) {
            assertThat(broker.awaitExit()).as(broker.errors()).isEqualTo(ExitCodes.FAILED);
            assertThat(broker.errors())
                    .contains("larchmq: the class " + itsPackage, "lib/", "Remedy: ")
                    .doesNotContain("NoClassDefFoundError", "\tat ");
        }
    }

    @Test
    void withoutJettyTheBrokerRunsAndItsLogNamesTheClass() throws Exception {
        try (LarchProcess broker = startWithout("jetty-")) {
            broker.awaitReady();
            RunningBroker here = RunningBroker.read(directory.resolve("data")).orElseThrow();
            int port = URI.create(here.adminUrl()).getPort();
            try {
                new Socket("127.0.0.1", port).close(); // the first caller has HTTP loaded
            } catch (ConnectException e) {
                // after a slow start the broker has tried without a caller, and closed the port
            }
            broker.awaitError("LMQ414");
            assertThat(broker.errors())
                    .contains("the class org.eclipse.jetty.", "lib/", "Remedy: ")
                    .doesNotContain("NoClassDefFoundError");
        }
    }
}
