package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.administration.RestorePoints;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.store.archive.ArchiveSettings;
import org.larchmq.store.archive.ArchiveSource;
import org.larchmq.store.archive.Archiver;
import org.larchmq.store.archive.CommonPoint;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.NioDisk;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.LiveLog;
import org.larchmq.store.log.SegmentHead;

/** Chooses the moment to restore, in archives whose points have made-up times. */
class RestoreCommandTest {
    private static final String LOG = DataDirectory.COMMIT_LOG;

    @TempDir
    Path directory;

    private Disk data;
    private long endOffset;
    private long seconds;
    private long storeId = 1;
    private long chainIds;
    private int restores;

    @BeforeEach
    void writeALog() {
        writeLog("data", 1);
    }

    private void writeLog(String name, int entries) {
        data = new NioDisk(directory.resolve(name));
        var sizes = new CommitLogSettings(4096, 8192, 1024, 0, 1024, 512, 1024, 4);
        try (CommitLog log = new CommitLog(data, LOG, sizes, Clock.system(), SegmentHead.NONE, Runnable::run)) {
            log.recover(0, (offset, size, type, epoch, millis, payload) -> {});
            for (int i = 0; i < entries; i++) {
                log.begin((byte) 1, 8, 0);
                log.end();
            }
            endOffset = log.endOffset();
        }
    }

    @Test
    void aTimeThatOccurredTwiceNeedsItsRange() throws IOException {
        Archiver archiver = archiver("");
        for (long time : List.of(10L, 30L, 15L, 25L)) {
            seconds = time;
            archiver.pass();
        }

        assertThat(restore(at(20)).err()).contains("--range", at(15) + " to " + at(25) + " (range 2)");
        assertThat(restore(at(20), "--range=2").out()).contains(at(20));
        assertThat(directory.resolve("restored-2/users.yaml")).hasContent("# 15");
        assertThat(restore(at(12)).out()).contains(at(12));
        assertThat(restore("latest").out()).contains(at(25));
    }

    @Test
    void shardsReturnToTheLastCommonPointExceptAcrossAGap() throws IOException {
        Archiver main = archiver("main");
        Archiver b = archiver("b");
        for (long time : List.of(60L, 120L, 600L)) commonPoint(time, main, b);
        commonPoint(660, main); // the backup was killed before b had it
        commonPoint(670, main, b);

        assertThat(restore(at(119)).out()).contains("common point at " + at(60));
        assertThat(restore(at(120)).out()).contains("common point at " + at(120));
        for (long time : List.of(59L, 300L, 660L, 671L))
            assertThat(restore(at(time)).err()).contains("cannot be restored", at(60) + " to " + at(120));
    }

    @Test
    void theLatestOfSeveralStoresNeedsItsRange() throws IOException {
        Archiver archiver = archiver("");
        for (storeId = 1; storeId <= 2; storeId++) {
            seconds = 10 * storeId;
            archiver.pass();
        }

        assertThat(restore("latest").err()).contains("range 2 is of another store than range 1", "--range");
        assertThat(restore("latest", "--range=1").out()).contains(at(10));
    }

    @Test
    void theLatestTimeNeedsARangeAfterALostLogHasGrownBack() throws IOException {
        seconds = 10;
        archiver("").pass();
        writeLog("regrown", 2);
        seconds = 20;
        archiver("").pass();

        Ran latest = restore("latest");
        assertThat(latest.exitCode()).isEqualTo(ExitCodes.FAILED);
        assertThat(latest.err()).contains("range 2 lacks the end of range 1", "--range");
        assertThat(restore("latest", "--range=1").out()).contains(at(10));
        assertThat(restore("latest", "--range=2").out()).contains(at(20));
    }

    @Test
    void theLatestTimeComesWithAWarningIfTheLogsCannotBeCompared() throws IOException {
        seconds = 10;
        archiver("").pass();
        writeLog("overtaken", 1000);
        String first = data.list(LOG).stream().sorted().findFirst().orElseThrow();
        data.delete(LOG + "/" + first);
        seconds = 20;
        archiver("").pass();

        Ran latest = restore("latest");
        assertThat(latest.exitCode()).isZero();
        assertThat(latest.out()).contains(at(20));
        assertThat(latest.err()).contains("range 2", "may lack the end of range 1", "--range");
    }

    @Test
    void aShardWhoseLostLogHasGrownBackEndsTheRangeOfCommonPoints() throws IOException {
        Archiver main = archiver("main");
        commonPoint(60, main, archiver("b"));
        long endOfMain = endOffset;
        writeLog("regrown", 1);
        assertThat(endOffset).isEqualTo(endOfMain);
        commonPoint(120, main, archiver("b"));

        assertThat(restore("latest").err()).contains("range 2 lacks the end of range 1", "--range");
        assertThat(restore("latest", "--range=1").out()).contains("common point at " + at(60));
    }

    private void commonPoint(long time, Archiver... shards) throws IOException {
        seconds = time;
        for (Archiver shard : shards) {
            shard.pass();
            shard.prepareCommonPoint()
                    .orElseThrow()
                    .accept(new CommonPoint(time, 1000 * time, List.of("main", "b")), endOffset);
            shard.pass();
        }
    }

    private static String at(long seconds) {
        return Instant.ofEpochSecond(seconds).toString();
    }

    private Ran restore(String time, String... options) {
        restores++;
        Stream<String> words =
                Stream.of("restore", directory + "/archive", "--to=" + time, directory + "/restored-" + restores);
        return AdministeredBroker.run(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    }

    private Archiver archiver(String shard) {
        LiveLog log = new LiveLog(data, LOG, 4096);
        ArchiveSource source = new ArchiveSource() {
            @Override
            public Extent extent() {
                return new Extent(
                        storeId,
                        1000 * seconds,
                        log.startOffset().orElseThrow(),
                        endOffset,
                        9,
                        Optional.of("# " + seconds));
            }

            @Override
            public LiveLog log() {
                return log;
            }

            @Override
            public void holdFrom(long physicalOffset) {}
        };
        Disk archive = new NioDisk(directory.resolve("archive").resolve(shard));
        return new Archiver(
                archive,
                source,
                new ArchiveSettings(60_000, RestorePoints.COMMAND_TYPE),
                Clock.system(),
                () -> ++chainIds);
    }
}
