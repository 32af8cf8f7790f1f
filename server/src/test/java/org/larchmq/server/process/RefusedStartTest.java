package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.cluster.member.Directory;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.server.cli.ExitCodes;

/** Runs {@code larchmq start} in this process. The timeout stops a broker that starts although it should not. */
@Timeout(60)
@Tag("slow")
class RefusedStartTest {
    @TempDir
    private Path directory;

    private Path data;

    @BeforeEach
    void nameTheDataDirectory() {
        data = directory.resolve("data");
    }

    @Test
    void aPortInUseIsNamed() throws Exception {
        try (ServerSocket taken = new ServerSocket(0)) {
            int port = taken.getLocalPort();
            Ran ran = start(data, "--port=" + port);
            assertRefused(ran, "another program is already listening on 127.0.0.1:" + port);
            assertThat(ran.exitCode()).isEqualTo(ExitCodes.FAILED);
            assertThat(data).doesNotExist();
        }
    }

    @Test
    void aSecondStartNamesTheRunningBrokerAndNotItsPort() throws Exception {
        try (AdministeredBroker first = new AdministeredBroker(data).start()) {
            for (int port : new int[] {first.port(), 0}) {
                Ran ran = start(data, "--port=" + port);
                assertRefused(ran, "a broker is already running on " + data);
                assertThat(ran.exitCode()).isEqualTo(ExitCodes.FAILED);
            }
            assertThat(first.larchmq("status").exitCode()).isZero();
        }
    }

    @Test
    void aDirectoryThatContainsABackupIsNotTakenForAnEmptyOne() throws Exception {
        Path backup = Files.createDirectories(data.resolve("b"));
        Files.createFile(backup.resolve("restored"));
        assertRefused(start(data, "--port=0"), backup.toString());
        assertThat(data.toFile().list()).containsExactly("b");
    }

    @Test
    void anAddressThatIsNotLoopbackIsRefused() {
        Ran ran = start(data, "--port=0", "--host=0.0.0.0");
        assertRefused(ran, "0.0.0.0");
        assertThat(ran.exitCode()).isEqualTo(ExitCodes.FAILED);
    }

    @Test
    void anUnknownSettingStartsNothing() throws Exception {
        Path file = Files.writeString(directory.resolve("c.yaml"), "store:\n  flsh: sync\n");
        Ran ran = start(data, "--port=0", "--config=" + file);
        assertThat(ran.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(ran.err()).contains(file + ":2", "did you mean 'store.flush'?");
        assertThat(data).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --cluster=a                              | Remedy: start the first broker of a cluster with --bootstrap
            --bootstrap                              | Remedy: add --cluster NAME
            --cluster=a --seed=nowhere               | must be HOST:PORT
            --cluster=a --set=cluster.replicas=2     | cluster.replicas must be 1, 3 or 5
            --cluster=a --bootstrap --host=0.0.0.0   | which needs TLS
            --cluster=a --bootstrap --set=store.flush=async --set=store.flushInterval=2s | set store.flushInterval to 1s or less
            """)
    void invalidClusterOptionsGetARemedy(String options, String reason) {
        assertRefused(start(data, ("--port=0 " + options).split(" ")), reason);
    }

    @Test
    void aWrongSeedAndAMemberStartedStandaloneGetARemedy() throws Exception {
        Path memberData = directory.resolve("member");
        try (AdministeredBroker member = AdministeredBroker.leader(memberData)) {
            String seed =
                    Files.readString(memberData.resolve(Directory.ADDRESS)).strip();
            assertRefused(
                    start(data, "--port=0", "--cluster=test", "--seed=127.0.0.1:" + member.port()),
                    "is not the port that a LarchMQ broker has");
            assertRefused(start(data, "--port=0", "--cluster=other", "--seed=" + seed), "the same --cluster");
        }
        assertRefused(start(memberData, "--port=0"), "Remedy: start it with --cluster");
    }

    private static Ran start(Path data, String... options) {
        return AdministeredBroker.run(Stream.concat(Stream.of("start", "--data=" + data), Stream.of(options))
                .toArray(String[]::new));
    }

    private static void assertRefused(Ran ran, String reason) {
        assertThat(ran.exitCode()).as(ran.err()).isIn(ExitCodes.FAILED, ExitCodes.USAGE);
        assertThat(ran.err()).doesNotContain("\tat ");
        assertThat(ran.err().lines().filter(line -> line.startsWith("larchmq: ")))
                .singleElement()
                .asString()
                .contains(reason);
    }
}
