package org.larchmq.broker.position;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.Migration.CopyCursor;
import org.larchmq.broker.session.Migration.CopyStep;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ImplicitGroup;
import org.larchmq.message.MessageRef;

/** A migration that resumes from its cursor stores each message once, at its offset, wherever the broker has crashed. */
class MigrationCrashTest extends PositionedOrders {
    private static final String SOURCE = "a/orders/0";
    private static final int FIRST = 500, BATCH = 40;

    @Test
    void offsetsSurviveAPowerLossWithinABatch() {
        copy(List.of(new CopyStep(SOURCE, 0, 0, FIRST, null)));
        int end = FIRST;
        int tornBatches = 0;
        for (int round = 0; round < 12; round++) {
            end += BATCH;
            disk.losePowerAtWrite(1 + round % 2);
            List<CopyStep> steps = stepsUpTo(end);
            assertThatThrownBy(() -> copy(steps));
            losePower();
            if (range("", 0).max() > cursor().next()) tornBatches++;
            copy(stepsUpTo(end));
        }
        relocateAll();
        crashAndLoseCatalog();

        assertThat(tornBatches).isPositive();
        assertThat(cursor()).isEqualTo(new CopyCursor(SOURCE, 0, end, end, end - FIRST, 0));
        assertThat(contents("", 0))
                .hasSize(end - FIRST)
                .allSatisfy((offset, number) -> assertThat(offset).isEqualTo((long) number));
    }

    @Test
    void aRepeatedBatchIsRefusedAndNoOffsetPassesAProducersMessage() {
        List<CopyStep> first = List.of(step(0), step(1));
        copy(first);
        assertThatThrownBy(() -> copy(first)).hasMessageContaining("only one at a time");

        send(in(0));
        copy(stepsUpTo(3));
        assertThat(contents("", 0)).hasSize(4).containsEntry(3L, 2);
        assertThatThrownBy(() -> broker.administer(admin -> admin.changes().copyOffsets("orders", GROUP, List.of(3L))))
                .hasMessageContaining("not that of a copied message");
    }

    @Test
    void migrationIntoARestoredBrokerKeepsTheOffsets() {
        open("");
        restore(disk.afterPowerLoss());
        copy(List.of(step(0)));
        crashAndLoseCatalog();
        copy(stepsUpTo(2));

        assertThat(contents("", 0)).containsOnlyKeys(0L, 1L);
    }

    private void copy(List<CopyStep> steps) {
        broker.administer(admin -> admin.changes().copyQueues("orders", steps, ""));
    }

    private CopyCursor cursor() {
        return broker.shard
                .administrator()
                .changes()
                .migration("orders")
                .cursors()
                .get(0);
    }

    private List<CopyStep> stepsUpTo(long end) {
        return LongStream.range(cursor().next(), end)
                .mapToObj(MigrationCrashTest::step)
                .toList();
    }

    private static CopyStep step(long offset) {
        byte[] plain =
                message().priority(offset % 7 == 0 ? 6 : 4).bodyBytes(300).encode(offset, 0);
        byte[] bytes = SimulatedClient.with(ImplicitGroup.PROPERTY, 0, plain);
        var content = new MessageRef(ByteBuffer.wrap(bytes), 0, bytes.length);
        return new CopyStep(SOURCE, 0, offset, offset + 1, new ImportedMessage(true, "orders", content));
    }
}
