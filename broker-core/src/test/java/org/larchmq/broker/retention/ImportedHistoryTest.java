package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.message.MessageRef;

/** What an import brings along with its messages is as durable as what the broker has recorded itself. */
class ImportedHistoryTest extends RetainedOrders {
    private static final long DAY = 86_400_000;

    @Test
    void storeTimesAndTheRetainedRangeSurviveRelocationAndALostCatalog() {
        set("retention.time", "7d");
        long since = retention().sinceMillis() - 6 * DAY;
        for (int day : List.of(0, 3)) {
            var imported = new ImportedMessage(
                    false,
                    "orders",
                    List.of(),
                    true,
                    true,
                    null,
                    null,
                    false,
                    since + day * DAY,
                    since,
                    encoded("any"),
                    false);
            broker.administer(admin -> admin.changes().importMessages(List.of(imported), "", false));
        }

        relocateAll();
        crashAndLoseCatalog();

        assertThat(retention().sinceMillis()).isEqualTo(since);
        assertThat(retention().messages()).isEqualTo(2);
        pass(2 * DAY);
        assertThat(retention().messages()).isOne();
    }

    @Test
    void anInterruptedWindowIsCompletedAndKeepsTheIdsThatArrivedMeanwhile() {
        producer.queue("orders");
        int total = 300;
        ByteBuffer hashes = ByteBuffer.allocate(total * Fingerprint.BYTES);
        for (int i = 0; i < total; i++) {
            Fingerprint id = new Fingerprint.Hasher().of(encoded("id" + i));
            hashes.putLong(id.high()).putLong(id.low());
        }

        assertThat(importIds(total, 256, total, hashes)).isEqualTo(44);
        send(message().property("JMS_LARCH_DEDUP_ID", "meanwhile"));
        restart();
        assertThat(importIds(total, 0, total, hashes)).isEqualTo(256);
        assertThat(drain()).hasSize(1);
        relocateAll();
        crashAndLoseCatalog();

        for (String id : List.of("id0", "id255", "id299", "meanwhile", "new"))
            send(message().property("JMS_LARCH_DEDUP_ID", id));
        assertThat(drain()).hasSize(1);
    }

    private long importIds(int total, int from, int end, ByteBuffer hashes) {
        byte[] part = Arrays.copyOfRange(hashes.array(), from * Fingerprint.BYTES, end * Fingerprint.BYTES);
        return broker.administer(admin -> admin.changes().importIds(false, "orders", total, from, part));
    }

    private MessageRef encoded(String deduplicationId) {
        byte[] bytes = message().property("JMS_LARCH_DEDUP_ID", deduplicationId).encode(1, 0);
        return new MessageRef(ByteBuffer.wrap(bytes), 0, bytes.length);
    }
}
