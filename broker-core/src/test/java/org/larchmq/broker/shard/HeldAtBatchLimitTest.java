package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.door.BatchLimit;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** The door holds a session that fills a batch: at 4 MiB among few writers, otherwise at 1 MiB. */
class HeldAtBatchLimitTest {
    private static final long AMONG_FEW_BYTES = 4 << 20;
    private static final int BODY_BYTES = 32 << 10;
    private static final int BATCHES_TO_COUNT_WRITERS = 300;

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient bulk = broker.connect();
    private final int queue = bulk.queue("orders");
    private final List<ErrorCode> answers = new ArrayList<>();
    private int sent;

    @Test
    void aLoneWriterIsHeldAtFourMebibytesUntilTheBatchIsCommitted() {
        writeAloneForAWhile();
        assertThat(fillBatch()).isBetween(AMONG_FEW_BYTES, AMONG_FEW_BYTES + 2L * BODY_BYTES);
        SimulatedClient modest = broker.connect();
        send(modest, modest.queue("other"), 10);
        assertThat(modest.isHeld).as("who adds little is not held").isFalse();
        broker.run();
        assertThat(bulk.isHeld).isFalse();
        assertThat(answers).hasSize(sent).containsOnly(ErrorCode.OK);
    }

    @Test
    void aFifthWriterBringsTheLimitDownToOneMebibyte() {
        writeAloneForAWhile();
        for (int i = 0; i < 4; i++) {
            SimulatedClient other = broker.connect();
            send(other, other.queue("other"), 10);
        }
        broker.run();
        assertThat(fillBatch()).isBetween(BatchLimit.USUAL_BYTES, BatchLimit.USUAL_BYTES + 2L * BODY_BYTES);
    }

    private void writeAloneForAWhile() {
        for (int i = 0; i < BATCHES_TO_COUNT_WRITERS; i++) {
            send(bulk, queue, 10);
            broker.run();
        }
    }

    /** Sends until the session is held, and returns the bytes of the batch then. */
    private long fillBatch() {
        for (int i = 0; !bulk.isHeld && i < 2 * AMONG_FEW_BYTES / BODY_BYTES; i++) send(bulk, queue, BODY_BYTES);
        assertThat(bulk.isHeld).isTrue();
        return broker.used("bytes of the batch that is not written");
    }

    private void send(SimulatedClient client, int handle, int bodyBytes) {
        client.send(handle, SimulatedClient.message(5, ++sent, new byte[bodyBytes], true, 4, 0), answers::add);
    }
}
