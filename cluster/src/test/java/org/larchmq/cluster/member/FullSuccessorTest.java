package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.MemoryDisk;

/** A leader whose disk is full hands over to any broker that has room, so that one must not hand back. */
@Tag("slow")
class FullSuccessorTest {
    private static final long DISK_BYTES = 1L << 30;

    @AutoClose
    private final TestMembers members = new TestMembers();

    @AutoClose
    private final SaidInLog log = new SaidInLog();

    @Test
    void aDrainedLeaderStaysUntilTheOtherDiskHasRoom() {
        AtomicLong freeBytes = new AtomicLong(DISK_BYTES);
        Disk disk = WatchedDisk.withFreeBytes(new MemoryDisk(DISK_BYTES), freeBytes::get);
        TestMember drained = members.start(Options.first(), Extras.NONE);
        TestMember full = members.start(Options.joining(drained).on(disk, 0), Extras.NONE);
        TestMembers.settled(List.of(drained, full));
        freeBytes.set(0);
        drained.awaitStatus("\tfreeBytes=0");

        drained.decided("drain");
        for (int i = 0; i < 2; i++) drained.awaitLooks();
        assertThat(log.count("Transferring leadership")).isZero();

        freeBytes.set(DISK_BYTES);
        TestMember.await("it leads", full::leads);
    }
}
