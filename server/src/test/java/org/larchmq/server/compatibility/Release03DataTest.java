package org.larchmq.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.server.AdministeredBroker;

/**
 * Data directories of release 0.3, in format 7, open in place with all their contents. Seeks, resends and consumer groups then
 * give the same results as in that release.
 */
class Release03DataTest {
    @TempDir
    Path data;

    @Test
    void directoryOfAKilledBrokerOpens() throws Exception {
        try (var broker = Fixtures.start(configure(Fixtures.unpack("0.3/killed", data)))) {
            assertWhole("0.3/killed", broker);
        }
    }

    /** The second start reads what this build has written from the release's state. */
    @ParameterizedTest
    @ValueSource(strings = {"0.3/clean", "0.3/killed", "0.3/backup"})
    @Tag("slow")
    void contentsSurviveAnotherRestart(String fixture) throws Exception {
        Fixtures.start(configure(Fixtures.unpack(fixture, data))).close();

        assertThat(Fixtures.larchmq(data, "verify").exitCode()).isZero();
        try (var broker = Fixtures.start(data)) {
            assertWhole(fixture, broker);
        }
    }

    @Test
    @Tag("slow")
    void backupRestoresAsAClusterToo() throws Exception {
        try (var broker =
                AdministeredBroker.leader(configure(Fixtures.unpack("0.3/backup", data)), Fixtures.SETTINGS)) {
            assertWhole("0.3/backup", broker);
        }
    }

    @Test
    @Tag("slow")
    void killedClusterMemberLeadsAgain() throws Exception {
        Fixtures.unpack("0.3/member", data);
        Files.delete(data.resolve("users.yaml")); // a cluster has its users in the log
        try (var broker = AdministeredBroker.leader(configure(data), Fixtures.SETTINGS)) {
            assertWhole("0.3/member", broker, false);
            Fixtures.assertClusterJson("0.3", broker);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void killedShardsFindEachOtherAndFinishTheirPlacementChange(boolean raisesFeatureLevel) throws Exception {
        Fixtures.unpack("0.3/shards", data);
        try (var main = AdministeredBroker.leader(configure(data.resolve("main")), Fixtures.SETTINGS);
                var other = main.shard("b", configure(data.resolve("b")), Fixtures.SETTINGS)) {
            Fixtures.clientView(main).awaitShards(2);
            if (raisesFeatureLevel) {
                assertThat(main.larchmq("cluster", "upgrade").exitCode()).isZero();
                assertThat(other.larchmq("cluster", "upgrade").exitCode()).isZero();
            }
            assertWhole("0.3/shards", main, raisesFeatureLevel);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"start --port=0", "verify", "repair", "upgrade"})
    void newerFormatIsRefusedUntouched(String command) throws IOException {
        Fixtures.unpack("0.3/clean", data);
        ByteBuffer format =
                ByteBuffer.wrap(Files.readAllBytes(data.resolve("format"))).putInt(8, 1000);
        CRC32C crc = new CRC32C();
        crc.update(format.array(), 4, 12);
        Files.write(
                data.resolve("format"), format.putInt(0, (int) crc.getValue()).array());

        Fixtures.assertRefusedUntouched(data, command, "version 1000");
    }

    private static Path configure(Path directory) throws IOException {
        Files.copy(Fixtures.RELEASES.resolve("0.3/larchmq.yaml"), directory.resolve("larchmq.yaml"));
        return directory;
    }

    private static void assertWhole(String fixture, AdministeredBroker broker) throws Exception {
        assertWhole(fixture, broker, true);
    }

    private static void assertWhole(String fixture, AdministeredBroker broker, boolean hasPositions) throws Exception {
        Fixtures.assertContents(fixture, broker);
        List<String> recorded = ConsumerGroupFixture.withoutResends(
                Files.readAllLines(Fixtures.RELEASES.resolve(fixture + "-features.txt")));
        assertThat(FeatureFixture.transcript(Fixtures.clientView(broker), fixture.endsWith("shards")))
                .containsExactlyElementsOf(
                        hasPositions ? ConsumerGroupFixture.countingOnlyFailures(recorded) : recorded);
    }
}
