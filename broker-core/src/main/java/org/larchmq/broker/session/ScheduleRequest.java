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
            int dash = text.lastIndexOf('-');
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
    record Filter(String kind, String destination, long fromMillis, long toMillis) {}

    /** Cancels messages: each is cancelled, due already, or unknown. */
    record Cancel(List<MessageId> messages) implements ScheduleRequest {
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

    /**
     * Reads a request as text: "schedule cancel" and ids, or "schedule move", an id and a time in ms since 1970.
     *
     * @throws ProtocolException UNSUPPORTED for another command, ILLEGAL_STATE for a malformed operand
     */
    static ScheduleRequest parse(String text) {
        List<String> words = List.of(text.strip().split("\\s+"));
        String verb = words.size() > 1 && words.get(0).equals("schedule") ? words.get(1) : "";
        try {
            if (verb.equals("cancel"))
                return new Cancel(words.stream().skip(2).map(MessageId::parse).toList());
            if (verb.equals("move") && words.size() == 4)
                return new Move(MessageId.parse(words.get(2)), Long.parseLong(words.get(3)));
        } catch (NumberFormatException e) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE, "'" + words.get(3) + "' is not a time in ms since 1970");
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(ErrorCode.ILLEGAL_STATE, e.getMessage());
        }
        throw new ProtocolException(
                verb.isEmpty() ? ErrorCode.UNSUPPORTED : ErrorCode.ILLEGAL_STATE,
                "the messaging port takes 'schedule cancel ID...' and 'schedule move ID TIME' only; everything else is"
                        + " administered over HTTP, on admin.port");
    }
}
