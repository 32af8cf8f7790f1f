package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.NioDisk;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.SegmentHead;
import picocli.CommandLine;

/** A log that repair has changed differs from those of the other replicas, so its broker must not return to them. */
class RepairOfMemberTest {
    private static final int HEADER = 0, FIRST_ENTRY = 64;
    private static final String NEEDS_RECOVER = "cluster/needs-recover";

    @TempDir
    private Path directory;

    private Disk disk;

    @BeforeEach
    void leaveTheLogOfAMember() throws IOException {
        disk = new NioDisk(directory);
        CommitLogSettings sizes = new CommitLogSettings(4096, 8192, 1024, 0, 1024, 512, 1024, 4);
        try (CommitLog log = new CommitLog(disk, "commitlog", sizes, Clock.system(), SegmentHead.NONE, Runnable::run)) {
            log.recover(0, (offset, size, type, epoch, millis, payload) -> {});
            for (int i = 0; i < 3; i++) {
                log.begin((byte) 1, Long.BYTES, 0).putLong(i);
                log.end();
            }
        }
        Files.createFile(Files.createDirectories(directory.resolve("cluster")).resolve("quorum"));
    }

    private String repair() {
        String[] arguments = {"repair", "--data", directory.toString(), "--accept-loss"};
        StringWriter out = new StringWriter();
        CommandLine commandLine = LarchCommand.commandLine(arguments);
        commandLine.setOut(new PrintWriter(out, true));
        assertThat(commandLine.execute(arguments)).isZero();
        return out.toString();
    }

    @ParameterizedTest
    @ValueSource(ints = {HEADER, FIRST_ENTRY})
    void aRepairThatChangesTheLogTakesTheBrokerOutOfItsCluster(int position) {
        try (DiskFile segment = disk.open("commitlog/00000000000000000000.log", false)) {
            segment.write(ByteBuffer.allocate(16), position);
        }
        assertThat(repair()).contains("larchmq cluster recover").doesNotContain("can be started");
        assertThat(disk.exists(NEEDS_RECOVER)).isTrue();
        assertThat(repair()).contains("larchmq cluster recover").doesNotContain("can be started");
    }

    @Test
    void aRepairThatFindsNothingLeavesTheBrokerInItsCluster() {
        assertThat(repair()).contains("can be started");
        assertThat(disk.exists(NEEDS_RECOVER)).isFalse();
    }
}
