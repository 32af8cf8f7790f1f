package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.catalog.CatalogKey;

/** The log is kept from the first part of a body on, for as long as its message is needed. */
class LargeMessagesTest {
    private static final long NOTHING = 10_000;

    private final LargeMessages large = new LargeMessages();

    static ByteBuffer message(long... partsAt) {
        ByteBuffer list = ByteBuffer.allocate(LargeBody.listBytes(partsAt.length));
        LargeBody.begin(list, 1000 * partsAt.length, partsAt.length);
        for (long at : partsAt) LargeBody.addPart(list, at, 1024);
        ByteWriter out = new ByteWriter(64);
        for (int i = 0; i < MessageLayout.FIXED_BYTES; i++) out.putByte(0);
        out.patchInt(MessageLayout.HEADER_SIZE, 1);
        out.patchInt(MessageLayout.PROPERTY_SIZE, 2);
        out.patchInt(MessageLayout.BODY_SIZE, list.capacity());
        return out.putByte(0).putShort(0).putBytes(list.array()).toByteBuffer();
    }

    private Map<CatalogKey, byte[]> checkpoint() {
        CheckpointCodec.Changed changed = new CheckpointCodec.Changed(new HashMap<>(), new HashSet<>());
        large.checkpoint(changed);
        return changed.puts();
    }

    @Test
    void theLogIsNeededFromTheFirstPartOfAMessageThatIsNeeded() {
        large.stored(500, message(100, 300), 0);
        large.stored(900, message(700), 0);
        assertThat(large.oldestNeeded(500)).isEqualTo(100);
        assertThat(large.logBytes(500)).isEqualTo(2048);
        assertThat(large.oldestNeeded(501)).as("the first message is settled").isEqualTo(501);
        assertThat(large.logBytes(500)).isZero();
        assertThat(large.oldestNeeded(900)).isEqualTo(700);
        assertThat(large.oldestNeeded(NOTHING)).isEqualTo(NOTHING);
    }

    @Test
    void anOrdinaryMessageTakesNothingMore() {
        assertThat(large.logBytes(500)).isZero();
        large.stored(500, message(100), 0);
        assertThat(large.logBytes(499)).isZero();
    }

    @Test
    void bodiesSurviveARestartAndACheckpointIsWrittenOnlyAfterAChange() {
        assertThat(checkpoint()).isEmpty();
        large.stored(500, message(100, 300), 0);
        LargeMessages restored = new LargeMessages();
        restored.restore(checkpoint());
        assertThat(restored.oldestNeeded(400)).isEqualTo(100);
        assertThat(restored.logBytes(500)).isEqualTo(2048);
        assertThat(checkpoint()).isEmpty();
        large.oldestNeeded(NOTHING);
        restored = new LargeMessages();
        restored.restore(checkpoint());
        assertThat(restored.logBytes(500)).isZero();
    }
}
