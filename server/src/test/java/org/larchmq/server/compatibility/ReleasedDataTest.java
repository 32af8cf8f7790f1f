package org.larchmq.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;

/** Data directories that earlier releases have written open with all their contents. */
class ReleasedDataTest {
    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"7580d16/clean", "7580d16/killed"})
    void format1IsConvertedAndItsOriginalIsKept(String fixture) throws Exception {
        Map<Path, Integer> original = Fixtures.fingerprint(Fixtures.unpack(fixture, data));

        Ran upgrade = larchmq("upgrade");

        assertThat(upgrade.exitCode()).as(upgrade.err()).isZero();
        assertThat(upgrade.out()).contains("6 durable subscriptions and 4 XA transactions");
        assertThat(larchmq("upgrade").out()).contains("needs no conversion");
        assertThat(larchmq("verify").exitCode()).isZero();
        try (var broker = Fixtures.start(data)) {
            Fixtures.assertContents(fixture, broker);
        }
        assertThat(Fixtures.fingerprint(data.resolve("format-1"))).isEqualTo(original);
    }

    @ParameterizedTest
    @ValueSource(strings = {"397d5142/clean", "397d5142/killed"})
    void format6OpensInPlace(String fixture) throws Exception {
        Fixtures.unpack(fixture, data);
        try (var broker = Fixtures.start(data)) {
            assertFormat6(fixture, broker);
        }
    }

    @Test
    void killedClusterMemberOfFormat6LeadsAgain() throws Exception {
        Fixtures.unpack("397d5142/member", data);
        Files.delete(data.resolve("users.yaml")); // a cluster has its users in the log
        try (var broker = AdministeredBroker.leader(data, "store.segmentSize=1MiB", "redelivery.maxDeliveries=3")) {
            assertFormat6("397d5142/member", broker);
            for (String command : List.of("status", "nodes")) {
                assertThat(jsonFields(
                                broker.larchmq("cluster", command, "-o", "json").out()))
                        .containsAll(jsonFields(
                                Files.readString(Fixtures.RELEASES.resolve("397d5142/cluster-" + command + ".json"))));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"start --port=0", "verify", "repair"})
    void otherCommandsLeaveFormat1UntouchedAndNameTheUpgrade(String command) throws IOException {
        Fixtures.unpack("7580d16/killed", data);

        assertRefusedUntouched(command, "larchmq upgrade --data");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start --port=0", "verify", "repair", "upgrade"})
    void newerFormatIsRefusedUntouched(String command) throws IOException {
        Fixtures.unpack("397d5142/clean", data);
        ByteBuffer format =
                ByteBuffer.wrap(Files.readAllBytes(data.resolve("format"))).putInt(8, 1000);
        CRC32C crc = new CRC32C();
        crc.update(format.array(), 4, 12);
        Files.write(
                data.resolve("format"), format.putInt(0, (int) crc.getValue()).array());

        assertRefusedUntouched(command, "version 1000");
    }

    private void assertRefusedUntouched(String command, String reason) throws IOException {
        Map<Path, Integer> before = Fixtures.fingerprint(data);
        Ran refused = larchmq(command);
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains(reason);
        assertThat(Fixtures.fingerprint(data)).isEqualTo(before);
        assertThat(data.resolve("lock")).doesNotExist();
    }

    private static void assertFormat6(String fixture, AdministeredBroker broker) throws Exception {
        Fixtures.assertContents(fixture, broker);
        assertThat(broker.items("destination settings"))
                .containsExactly(Map.of("name", "limit.messages", "value", "5000", "origin", "queue://orders"));
    }

    private static List<String> jsonFields(String json) {
        return Pattern.compile("\"(\\w+)\":")
                .matcher(json)
                .results()
                .map(field -> field.group(1))
                .toList();
    }

    private Ran larchmq(String command) {
        return AdministeredBroker.run(Stream.concat(Stream.of(command.split(" ")), Stream.of("--data=" + data))
                .toArray(String[]::new));
    }
}
