package org.larchmq.broker.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.broker.journal.ForwardEntry.MessageForwarded;
import org.larchmq.broker.journal.HalfEntry.HalfStored;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.state.TestState;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;

/** A message may be copied to the log's end any number of times, with any of the optional fields before it. */
class MessageMovedTest {
    private static final int SENT_TO = 7, AT = 3;
    private static final MessageRef DELAYED = TestState.message(1, 4, MessageLayout.FLAG_PERSISTENT, 0, 5_000);
    private static final HalfTerms HALF = new HalfTerms(999, 1_000, 5, 40_000, Long.MAX_VALUE, "größe", "ann");

    static List<MessageMoved> everyCombinationOfFields() {
        return IntStream.range(0, 16)
                .mapToObj(bits -> new MessageMoved(
                        SENT_TO,
                        8,
                        1L << 40,
                        false,
                        (bits & 1) == 0 ? null : "ö".repeat(200),
                        (bits & 2) == 0 ? null : HALF,
                        (bits & 4) == 0 ? null : new Detour(1, 2, 3, EntrySamples.trail()),
                        (bits & 8) == 0 ? StoredPayload.NOT_MOVED : 4096,
                        DELAYED))
                .toList();
    }

    private static ByteBuffer payload(Entry entry) {
        ByteWriter out = new ByteWriter(64).putBytes(new byte[AT]);
        entry.encode(out);
        out.putBytes(entry.bulk().array(), entry.bulkAt(), entry.bulkBytes());
        return ByteBuffer.wrap(out.toByteArray()).position(AT);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("everyCombinationOfFields")
    void eachFieldIsFoundWithoutDecodingTheOthers(MessageMoved entry) {
        ByteBuffer payload = payload(entry);
        assertThat(StoredPayload.publisher(payload, AT)).isEqualTo(entry.publisher());
        assertThat(StoredPayload.half(payload, AT)).isEqualTo(entry.half());
        assertThat(StoredPayload.detour(payload, AT)).isEqualTo(entry.detour());
        assertThat(StoredPayload.messageAt(payload, AT)).isEqualTo(payload.limit() - DELAYED.size());
    }

    /** A row learns only the new place of its message, and keeps the size. */
    @ParameterizedTest(name = "{index}")
    @MethodSource("everyCombinationOfFields")
    void anotherCopyOfAQueuedMessageHasTheSameBytes(MessageMoved entry) {
        MessageMoved copy = MessageMoved.of(entry.holderId(), entry.place(), false, payload(entry));
        assertThat(payload(copy)).isEqualTo(payload(entry));
    }

    @Test
    void aDelayedMessageRemembersWhereItWasFirstStored_7_9() {
        ByteBuffer payload = payload(new MessageStored().set(SENT_TO, 0, MessageEntry.DELAYED, false, "shop", DELAYED));
        for (long at = 1_000; at <= 4_000; at += 1_000) {
            assertThat(StoredPayload.wasDelayedBefore(1_000, payload, AT, at)).isFalse();
            assertThat(StoredPayload.wasDelayedBefore(1_001, payload, AT, at)).isTrue();
            payload = payload(MessageMoved.of(SENT_TO, at < 3_000 ? ~at : 0, false, payload));
        }
    }

    @Test
    void aCopiedHalfOutlivesItsExpirationOnlyAsADeadLetter() {
        ByteBuffer stored = payload(new HalfStored(SENT_TO, HalfEntry.NEW, null, HALF, DELAYED));
        for (int holder : new int[] {SENT_TO, 8}) {
            ByteBuffer copy = payload(MessageMoved.of(holder, 0, false, stored));
            assertThat(copy.remaining()).isEqualTo(stored.remaining());
            assertThat(StoredPayload.outlivesExpiration(copy, AT, holder)).isEqualTo(holder != SENT_TO);
        }
    }

    @Test
    void aForwardedMessageTakesTheRoomThatWasPredicted() {
        String text = "€".repeat(2_000);
        Detour detour = new Detour(1, 2, 3, new Trail(DestinationKind.QUEUE, "q", "", text, text, 1, 5, text, 0));
        ByteBuffer payload = payload(new MessageForwarded(SENT_TO, 8, 0, 0, detour, DELAYED));
        assertThat(payload.remaining()).isEqualTo(StoredPayload.headBytes(detour) + DELAYED.size());
        assertThat(StoredPayload.detour(payload, AT)).isEqualTo(detour);
    }
}
