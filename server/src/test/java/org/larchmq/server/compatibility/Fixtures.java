package org.larchmq.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.larchmq.server.AdministeredBroker;

/** The data directories in {@code src/test/releases}, each named like {@code 7580d16/killed}. */
final class Fixtures {
    static final Path RELEASES = Path.of("src/test/releases");

    private static final Pattern PROVIDER_PROPERTY = Pattern.compile(", (JMS_LARCH_\\w+)=.*?:(String|Integer|Long)");

    private Fixtures() {}

    /** Allows for the slow password hashes of old releases on a loaded machine. */
    static AdministeredBroker start(Path data) throws Exception {
        return new AdministeredBroker(data, "network.handshakeTimeout=120s", "store.tailMemory=1MiB").start();
    }

    static Path unpack(String fixture, Path directory) throws IOException {
        try (var zip = new ZipInputStream(Files.newInputStream(RELEASES.resolve(fixture + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        return directory;
    }

    /** Hashes of all files except the lock, by relative path. */
    static Map<Path, Integer> fingerprint(Path directory) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("lock"))
                    hashes.put(directory.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    /** Drains the broker and compares with what the release itself delivered. Only provider properties may be added. */
    static void assertContents(String fixture, AdministeredBroker broker) throws Exception {
        await("overdue messages are published")
                .atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .until(() -> broker.items("schedule list", "destination", "topic://prices")
                        .isEmpty());
        String expected = Files.readString(RELEASES.resolve(fixture + ".txt"));
        String actual = PROVIDER_PROPERTY
                .matcher(new FixtureClient(broker.port()).drain())
                .replaceAll(property -> expected.contains(property.group(1) + "=") ? "$0" : "");
        assertThat(actual.lines()).containsExactlyElementsOf(expected.lines().toList());

        List<Map<String, Object>> delayed = broker.items("schedule list");
        assertThat(delayed)
                .hasSize(2)
                .allSatisfy(message -> assertThat(message.get("due")).asString().startsWith("21"));
        for (int i = 0; i < delayed.size(); i++) {
            broker.call("schedule move", "id", delayed.get(i).get("id"), "due", Instant.now());
            assertThat(broker.larchmq("receive", "future", "--timeout=60").out().strip())
                    .isEqualTo(i == 0 ? "old" : "new");
        }
        assertThat(broker.items("subscription list"))
                .extracting(each -> each.get("name"))
                .containsExactlyInAnyOrder("all", "eu", "noLocal", "shared", "late", "later");
    }
}
