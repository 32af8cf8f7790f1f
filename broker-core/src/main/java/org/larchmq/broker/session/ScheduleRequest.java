package org.larchmq.broker.session;

import java.util.List;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;

/** What can be asked about messages whose delivery time has not come: the closed list. */
public sealed interface ScheduleRequest {
    /** At most so many messages are named in one request: among ten million they take some milliseconds. */
    int MOST_MESSAGES = 250;

    /** The identity of a message, see {@link MessageLayout#messageId}. */
    record MessageId(long producerId, long sequence) {
        /** @throws IllegalArgumentException when it is not a JMSMessageID of this broker's clients */
        public static MessageId parse(String text) {
            int dash = text.indexOf('-'); // a second one is the sign of the sequence
            try {
                if (text.startsWith("ID:") && dash > 3) {
                    long producerId = Long.parseUnsignedLong(text.substring(3, dash), 16);
                    return new MessageId(producerId, Long.parseLong(text.substring(dash + 1)));
                }
            } catch (NumberFormatException e) {
                // told below
            }
            throw new IllegalArgumentException(
                    "'" + text + "' is not a JMSMessageID of LarchMQ; one looks like ID:1f3a9c-42");
        }

        @Override
        public String toString() {
            return MessageLayout.messageId(producerId, sequence);
        }
    }

    /**
     * Which messages are meant.
     *
     * @param kind        "queue" or "topic"; empty for all destinations
     * @param destination its name
     * @param fromMillis  due at this time or later, ms since 1970
     * @param toMillis    due before this time
     */
    record Filter(String kind, String destination, long fromMillis, long toMillis) {
        /** The end is exclusive, except that {@link Long#MAX_VALUE} means that there is none. */
        public boolean endsBefore(long dueMillis) {
            return toMillis != Long.MAX_VALUE && dueMillis >= toMillis;
        }
    }

    /**
     * Cancels messages: each is cancelled, due already, or unknown.
     *
     * @param only its destination limits which forwarded copies are cancelled. It is for operators, and has no encoding.
     */
    record Cancel(List<MessageId> messages, Filter only) implements ScheduleRequest {
        public Cancel(List<MessageId> messages) {
            this(messages, new Filter("", "", Long.MIN_VALUE, Long.MAX_VALUE));
        }

        public Cancel {
            messages = List.copyOf(messages);
            if (messages.size() > MOST_MESSAGES) {
                throw new IllegalArgumentException("a request names at most " + MOST_MESSAGES + " messages, not "
                        + messages.size() + "; make several requests");
            }
        }
    }

    /** Gives a message another delivery time, ms since 1970. */
    record Move(MessageId message, long deliverAtMillis) implements ScheduleRequest {}

    /** Lists messages in the order of delivery. @param after what the page before has said; empty for the first one */
    record ListWaiting(Filter filter, String after) implements ScheduleRequest {}

    /**
     * Cancels what a filter names, page by page.
     *
     * @param after    as in {@link ListWaiting}
     * @param isDryRun whether the messages are only counted
     */
    record CancelAll(Filter filter, String after, boolean isDryRun) implements ScheduleRequest {}

    /**
     * Reads the text of a client's command: "schedule", and what {@link #parse} reads.
     *
     * @throws ProtocolException UNSUPPORTED for another command, ILLEGAL_STATE for a malformed operand
     */
    static ScheduleRequest ofCommand(String command) {
        if (!command.startsWith("schedule ")) {
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED,
                    "the messaging port accepts only schedule commands; everything else is administered over"
                            + " HTTP, on admin.port");
        }
        try {
            return parse(command.substring("schedule ".length()));
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(ErrorCode.ILLEGAL_STATE, e.getMessage());
        }
    }

    /**
     * Reads a request: "cancel" and ids, "move", an id and a time; "list", "count" or
     * "cancelall" and with tabs between them: after, kind, destination, from, to (times in ms since 1970, or empty).
     *
     * @throws IllegalArgumentException when an operand is none
     */
    static ScheduleRequest parse(String text) {
        String verb = text.contains(" ") ? text.substring(0, text.indexOf(' ')) : text;
        String rest = text.substring(Math.min(text.length(), verb.length() + 1));
        switch (verb) {
            case "cancel" -> {
                return new Cancel(rest.strip()
                        .lines()
                        .flatMap(line -> List.of(line.split(" ")).stream())
                        .map(MessageId::parse)
                        .toList());
            }
            case "move" -> {
                String[] words = rest.split(" ");
                if (words.length == 2) return new Move(MessageId.parse(words[0]), millis(words[1], 0));
            }
            case "list", "count", "cancelall" -> {
                String[] operands = rest.split("\t", -1);
                if (operands.length == 5) return page(verb, operands);
            }
            default -> {}
        }
        throw new IllegalArgumentException(
                "there is no command 'schedule " + verb + "' with these operands; there are: list, cancel, move");
    }

    private static ScheduleRequest page(String verb, String[] operands) {
        Filter filter = new Filter(
                operands[1], operands[2], millis(operands[3], Long.MIN_VALUE), millis(operands[4], Long.MAX_VALUE));
        if (verb.equals("list")) return new ListWaiting(filter, operands[0]);
        return new CancelAll(filter, operands[0], verb.equals("count"));
    }

    private static long millis(String text, long otherwise) {
        if (text.isEmpty()) return otherwise;
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not a time in ms since 1970");
        }
    }
}
