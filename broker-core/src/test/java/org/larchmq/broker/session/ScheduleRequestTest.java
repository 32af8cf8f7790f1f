package org.larchmq.broker.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.ScheduleRequest.Cancel;
import org.larchmq.broker.session.ScheduleRequest.CancelAll;
import org.larchmq.broker.session.ScheduleRequest.Filter;
import org.larchmq.broker.session.ScheduleRequest.ListWaiting;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.ScheduleRequest.Move;

/** What people type about delayed messages is read as it is meant, or refused with what can be typed. */
class ScheduleRequestTest {
    private static final Filter ALL = new Filter("", "", Long.MIN_VALUE, Long.MAX_VALUE);

    static Stream<Arguments> requests() {
        MessageId id = new MessageId(0x1f, 42);
        return Stream.of(
                Arguments.of("cancel ID:1f-42", new Cancel(List.of(id))),
                Arguments.of("cancel ID:1f-42 ID:1f-43", new Cancel(List.of(id, new MessageId(0x1f, 43)))),
                Arguments.of("cancel ID:1f-42\nID:1f-43\n", new Cancel(List.of(id, new MessageId(0x1f, 43)))),
                Arguments.of("move ID:1f-42 1700000000000", new Move(id, 1_700_000_000_000L)),
                Arguments.of("list \t\t\t\t", new ListWaiting(ALL, "")),
                Arguments.of(
                        "list 5_6_7\tqueue\tall my orders\t10\t20",
                        new ListWaiting(new Filter("queue", "all my orders", 10, 20), "5_6_7")),
                Arguments.of("count \t\t\t\t", new CancelAll(ALL, "", true)),
                Arguments.of("cancelall \t\t\t\t", new CancelAll(ALL, "", false)));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aRequestIsReadWithItsOperands(String text, ScheduleRequest request) {
        assertThat(ScheduleRequest.parse(text)).isEqualTo(request);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "list",
                "cancel 42",
                "cancel ID:1f",
                "cancel ID:-42",
                "cancel ID:xyz-42",
                "cancel ID:1f-",
                "cancel ID:1f-99999999999999999999",
                "move ID:1f-42",
                "move ID:1f-42 tomorrow",
                "list \t\t\tnow\t",
                "delete ID:1f-42"
            })
    void whatIsNoneIsRefused(String text) {
        assertThatThrownBy(() -> ScheduleRequest.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, -1, Long.MAX_VALUE, Long.MIN_VALUE})
    void anIdIsReadAsItWasWritten(long producer) {
        for (long sequence : new long[] {0, 1, Long.MAX_VALUE}) {
            MessageId id = new MessageId(producer, sequence);
            assertThat(MessageId.parse(id.toString())).isEqualTo(id);
        }
    }

    @Test
    void aRequestNamesSoManyMessagesAndNotMore() {
        String most = "ID:1f-42 ".repeat(ScheduleRequest.MOST_MESSAGES);
        assertThat(((Cancel) ScheduleRequest.parse("cancel " + most)).messages())
                .hasSize(ScheduleRequest.MOST_MESSAGES);
        assertThatThrownBy(() -> ScheduleRequest.parse("cancel " + most + "ID:1f-43"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("make several requests");
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, Long.MIN_VALUE})
    void anIdWithANegativeSequenceCanBeNamed(long sequence) {
        MessageId id = new MessageId(-7, sequence);
        assertThat(MessageId.parse(id.toString())).isEqualTo(id);
    }
}
