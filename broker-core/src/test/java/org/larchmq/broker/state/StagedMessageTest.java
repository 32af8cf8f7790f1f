package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/** A message of a transaction comes back from a record as it was, with its identity if it is delayed. */
class StagedMessageTest {
    private static final StagedMessage AT_ONCE =
            new StagedMessage(3, 9, true, false, 1L << 40, 96, -5, 1 << 27, 0, 0, 0);
    private static final StagedMessage DELAYED =
            new StagedMessage(-2, 0, false, true, 8, 1 << 20, 5, 0, 77, -1, 1L << 60);

    private static byte[] written(StagedMessage... messages) {
        ByteWriter out = new ByteWriter(64);
        StagedMessage.writeAll(List.of(messages), out);
        return out.toByteArray();
    }

    private static List<StagedMessage> read(byte[] record) {
        List<StagedMessage> all = new ArrayList<>();
        ByteReader in = new ByteReader(ByteBuffer.wrap(record));
        StagedMessage.readAll(in, all);
        in.end();
        return all;
    }

    @Test
    void aRecordHasAllOfThemInOrder() {
        assertThat(read(written(AT_ONCE, DELAYED, AT_ONCE))).containsExactly(AT_ONCE, DELAYED, AT_ONCE);
        assertThat(read(written())).isEmpty();
    }

    @Test
    void aRecordThatIsCutOffIsRefused() {
        byte[] whole = written(AT_ONCE, DELAYED);
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> read(cut)).as("%d bytes", length).isInstanceOf(ProtocolException.class);
        }
    }

    @Test
    void aMovedMessageIsTheSameAtAnotherPlace() {
        StagedMessage moved = DELAYED.movedTo(800, 104);
        assertThat(moved.physicalOffset()).isEqualTo(800);
        assertThat(moved.movedTo(DELAYED.physicalOffset(), DELAYED.entryBytes()))
                .isEqualTo(DELAYED);
    }
}
