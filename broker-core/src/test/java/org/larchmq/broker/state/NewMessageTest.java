package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.DueMessages;
import org.larchmq.broker.journal.HalfEntry.HalfPlace;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

/** One object serves all messages, so nothing of one message may reach the next. */
class NewMessageTest {
    private static final StagedMessage EVERYTHING_SET =
            new StagedMessage(9, 8, true, true, 700, 60, 5, 44, 3_000, 2, 1);

    private final NewMessage used = new NewMessage().set(EVERYTHING_SET);

    private static MessageRef message(long expiration, long deliveryTime) {
        return TestState.message(12, 4, MessageLayout.FLAG_PERSISTENT, expiration, deliveryTime);
    }

    @Test
    void aSentMessageInheritsNothingFromTheOneBefore() {
        NewMessage fresh = new NewMessage().set(1, false, message(0, 0)).at(4096, 96);
        assertThat(used.set(1, false, message(0, 0)).at(4096, 96))
                .usingRecursiveComparison()
                .isEqualTo(fresh);
    }

    @Test
    void aCommittedMessageInheritsNothingFromTheOneBefore() {
        StagedMessage plain = new StagedMessage(1, 4, false, false, 4096, 96, 0, 0, 0, 0, 0);
        assertThat(used.staged()).isEqualTo(EVERYTHING_SET);
        assertThat(used.set(plain).staged()).isEqualTo(plain);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5_000})
    void aStagedMessageEqualsWhatItsRecordGivesBack(long deliverAtMillis) {
        used.set(1, false, message(9_000, deliverAtMillis)).deliverAtMillis = deliverAtMillis;
        ByteWriter out = new ByteWriter(64);
        StagedMessage.writeAll(List.of(used.staged()), out);
        List<StagedMessage> read = new ArrayList<>();
        StagedMessage.readAll(new ByteReader(out.toByteBuffer()), read);
        assertThat(read).containsExactly(used.staged());
    }

    @ParameterizedTest
    @CsvSource({"0, 500", "499, 499", "501, 500", "-1, -1", "9223372036854775807, 500"})
    void noExpirationPostponesTheDueTime(long expiration, long due) {
        assertThat(NewMessage.dueMillis(message(expiration, 500))).isEqualTo(due);
    }

    @Test
    void aMessageKnownOnlyByPlaceMayHaveKeyAndExpiration() {
        NewMessage due = NewMessage.of(new DueMessages.Due(3, 7, true, 11, 500, 4096, 96, -5, 1, 2));
        NewMessage half = NewMessage.of(new HalfPlace(3, 7, 11, 4096, 96, -5));
        int key = RowFlags.KEY_IN_MESSAGE;
        assertThat(due.staged()).isEqualTo(new StagedMessage(3, 7, true, true, 4096, 96, -5, key, 0, 0, 0));
        assertThat(half.staged()).isEqualTo(new StagedMessage(3, 7, false, true, 4096, 96, -5, key, 0, 0, 0));
    }
}
