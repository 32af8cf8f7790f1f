package org.larchmq.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import jakarta.jms.JMSContext;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.config.Configuration;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.NioDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.upgrade.DirectoryUpgrade;
import org.larchmq.upgrade.UpgradeReport;

/** The conversion of format 1 under crashes, full disks and corruption. */
@Tag("slow")
class Release01ConversionTest {
    private static final String KILLED = "0.1/killed";
    private static final Set<String> CHANGES =
            Set.of("write", "force", "rename", "delete", "syncDirectory", "createDirectories");

    @TempDir
    Path data;

    /** An Error, so that no clean-up catches it. */
    private static final class Crash extends Error {}

    @Test
    void crashAtAnyStepKeepsTheOriginalAndASecondRunCompletes() throws Exception {
        long expected =
                upgrade(Fixtures.unpack(KILLED, data.resolve("reference"))).messages();
        int interruptedSwaps = 0;
        for (int step = 1; ; step += Boolean.getBoolean("soak") ? 1 : 3) {
            Path directory = Fixtures.unpack(KILLED, data.resolve("step" + step));
            Map<Path, Integer> original = Fixtures.fingerprint(directory);
            AtomicInteger left = new AtomicInteger(step);
            Throwable crash = catchThrowable(() -> upgrade(directory, false, change -> {
                if (left.decrementAndGet() <= 0) throw new Crash();
            }));
            if (crash == null) break;
            assertThat(crash).isInstanceOf(Crash.class);

            int version = DataDirectory.readFormatVersion(new NioDisk(directory));
            if (version == DataDirectory.CONVERTIBLE_VERSION) {
                assertThat(Fixtures.fingerprint(directory)).as("step %d", step).containsAllEntriesOf(original);
                assertThat(upgrade(directory).messages()).isEqualTo(expected);
            } else if (version == DataDirectory.UPGRADING_VERSION) {
                interruptedSwaps++;
                assertThatThrownBy(() -> new DataDirectory(new NioDisk(directory)))
                        .hasMessageContaining("larchmq upgrade");
                // as a refused start of the old release does
                for (String name : List.of("commitlog", "queues", "catalog"))
                    Files.createDirectories(directory.resolve(name));
                upgrade(directory, false, change -> {});
                try (var broker = Fixtures.start(directory)) {
                    assertThat(broker.unsettled("orders")).as("step %d", step).isEqualTo(16);
                }
            }
            assertThat(Fixtures.fingerprint(directory.resolve("format-1")))
                    .as("step %d", step)
                    .isEqualTo(original);
        }
        assertThat(interruptedSwaps).isGreaterThan(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 7})
    void fullDiskChangesNothing(int failingWrite) throws IOException {
        Map<Path, Integer> original = Fixtures.fingerprint(Fixtures.unpack(KILLED, data));
        AtomicInteger left = new AtomicInteger(failingWrite);

        assertThatThrownBy(() -> upgrade(data, false, change -> {
                    if (change.equals("write") && left.decrementAndGet() <= 0)
                        throw new StoreException(StoreError.DISK_FULL, "file", 0, "", null);
                }))
                .hasMessageContaining("is full; nothing was changed");

        assertThat(Fixtures.fingerprint(data)).isEqualTo(original);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1/clean", KILLED})
    void logAloneSufficesAndATornTailIsIgnored(String fixture) throws Exception {
        Fixtures.unpack(fixture, data);
        Files.move(data.resolve("catalog"), data.resolve("lost"));
        Path last = segments().get(segments().size() - 1);
        byte[] bytes = Files.readAllBytes(last);
        int end = new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf("delayed after later");
        assertThat(end).isPositive();
        Arrays.fill(bytes, end + 2048, end + 4096, (byte) 7);
        Files.write(last, bytes);

        upgrade(data);

        try (var broker = Fixtures.start(data)) {
            Fixtures.assertContents(fixture, broker);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 5000", "2, 20", "2, 5000"})
    void corruptionBeforeOrAfterTheCheckpointIsRefused(int segment, int position) throws IOException {
        Fixtures.unpack(KILLED, data);
        byte[] bytes = Files.readAllBytes(segments().get(segment));
        bytes[position] ^= 1;
        Files.write(segments().get(segment), bytes);
        Map<Path, Integer> before = Fixtures.fingerprint(data);

        assertThatThrownBy(() -> upgrade(data)).hasMessageContaining("is corrupt at offset");

        assertThat(Fixtures.fingerprint(data)).isEqualTo(before);
    }

    @Test
    void missingMessagesNeedConsent() throws Exception {
        Fixtures.unpack(KILLED, data);
        Files.delete(segments().get(0));

        assertThatThrownBy(() -> upgrade(data)).hasMessageContaining("--accept-loss");

        assertThat(upgrade(data, true, change -> {}).orElseThrow().missingMessages())
                .isPositive();
        try (var broker = Fixtures.start(data)) {
            assertThat(broker.unsettled("orders")).isEqualTo(8);
            assertThat(broker.items("transactions list")).hasSize(4);
        }
    }

    @Test
    void directoryInUseIsRefused() throws Exception {
        Fixtures.unpack(KILLED, data);
        try (AutoCloseable running = new NioDisk(data).lock("lock")) {
            assertThatThrownBy(() -> upgrade(data)).hasMessageContaining("ALREADY_LOCKED");
        }
    }

    @Test
    void convertedMessagesWorkWithRedriveAndMessageGroups() throws Exception {
        upgrade(Fixtures.unpack(KILLED, data));
        try (var broker = Fixtures.start(data);
                JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port())
                        .createContext(JMSContext.CLIENT_ACKNOWLEDGE)) {
            assertThat(broker.larchmq("message", "redrive", "DLQ", "--origin=poison", "--yes")
                            .exitCode())
                    .isZero();
            assertThat(broker.unsettled("poison")).isEqualTo(2);

            assertThat(context.createConsumer(context.createQueue("groups")).receive(60_000))
                    .isNotNull();
            assertThat(broker.items("keys list", "queue", "groups"))
                    .extracting(group -> group.get("name"))
                    .containsExactly("customer-7");
        }
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("commitlog"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private static UpgradeReport upgrade(Path directory) throws IOException {
        return upgrade(directory, false, change -> {}).orElseThrow();
    }

    private static Optional<UpgradeReport> upgrade(Path directory, boolean acceptLoss, Consumer<String> beforeChange)
            throws IOException {
        BrokerSettings settings = Configuration.load(
                        Optional.empty(),
                        Map.of(),
                        Stream.of("store.segmentSize=1MiB", "store.tailMemory=1MiB")
                                .map(Configuration.Given::parse)
                                .toList())
                .brokerSettings(directory, Authenticator.anonymousOnly());
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            return new DirectoryUpgrade(
                            settings,
                            directory.resolve("users.yaml"),
                            path -> intercept(Disk.class, new NioDisk(path), beforeChange, opened))
                    .run(acceptLoss, bytes -> {});
        } finally {
            opened.forEach(resource -> catchThrowable(resource::close)); // as the end of a process would
        }
    }

    private static <T> T intercept(Class<T> type, T real, Consumer<String> beforeChange, List<AutoCloseable> opened) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (CHANGES.contains(method.getName())) beforeChange.accept(method.getName());
                    try {
                        Object result = method.invoke(real, arguments);
                        if (result instanceof AutoCloseable resource) opened.add(resource);
                        return result instanceof DiskFile file
                                ? intercept(DiskFile.class, file, beforeChange, opened)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
