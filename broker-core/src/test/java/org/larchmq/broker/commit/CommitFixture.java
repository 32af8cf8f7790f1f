package org.larchmq.broker.commit;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.broker.settings.BrokerSettings.Flush;
import org.larchmq.broker.settings.BrokerSettings.Store;
import org.larchmq.broker.state.TestState;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.SegmentHead;

/** A cycle over a simulated disk that flushes at once, and takes no checkpoints. */
public final class CommitFixture {
    public final SimulatedClock clock = new SimulatedClock();
    public final SimulatedLoop loop = new SimulatedLoop(clock);
    public final List<RuntimeException> failures = new ArrayList<>();
    public final CommitCycle cycle;

    public CommitFixture() {
        this(nobody());
    }

    CommitFixture(DeliveryTurn handOut) {
        CommitLog log = emptyLog(clock);
        SendBrake brake = new SendBrake(() -> 0, 1 << 20, loop, clock);
        CommitLedger ledger =
                new CommitLedger(CommitPolicy.alone(Flush.SYNC, log), new TestState().state.uncommittedRows(), brake);
        BatchWriter writer = new BatchWriter(Store.DEFAULT, log, ledger, Flusher.inline(), noCheckpoints(), clock);
        cycle = new CommitCycle(loop, log, ledger, writer, handOut, failures::add);
    }

    static CommitLog emptyLog(SimulatedClock clock) {
        CommitLog log = new CommitLog(
                new SimulatedDisk(1),
                "commitlog",
                new CommitLogSettings(1 << 16, 1 << 16, 1 << 14, 0, 1 << 15, 0, 1 << 12, 4),
                clock,
                SegmentHead.NONE,
                Runnable::run);
        log.recover(0, (physicalOffset, sizeBytes, type, epoch, timestampMillis, payload) -> {});
        return log;
    }

    static Checkpoints noCheckpoints() {
        return new Checkpoints() {
            @Override
            public void checkpointIfDue() {}

            @Override
            public boolean wantsFlush() {
                return false;
            }

            @Override
            public void safeUpTo(long logOffset) {}
        };
    }

    static DeliveryTurn nobody() {
        return new DeliveryTurn() {
            @Override
            public boolean run() {
                return false;
            }

            @Override
            public boolean lacksRoom() {
                return false;
            }

            @Override
            public void retryWithoutRoom() {}
        };
    }
}
