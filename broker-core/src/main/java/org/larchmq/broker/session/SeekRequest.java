package org.larchmq.broker.session;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;

/**
 * Asks to deliver retained messages again to a queue or durable subscription.
 *
 * @param dryRun whether to count the messages and change nothing
 * @param disconnect whether to close the connections of its consumers instead of failing
 */
@NullMarked
public record SeekRequest(MessageSource source, Position to, boolean dryRun, boolean disconnect) {
    /** Starts the text of an ADMIN frame that carries a seek. */
    public static final String COMMAND = "seek ";

    private static final int OPERANDS = 7;

    /**
     * The effect of a seek, or of its dry run.
     *
     * @param messages the settled messages that become pending, before a subscription's selector is applied
     * @param connections those that consume the subscription or hold its messages
     * @param warnings backlog limits that the replay reaches
     */
    public record Result(long messages, int connections, List<String> warnings) {}

    /** Where the replay starts. */
    public sealed interface Position {
        /** The JMSMessageID of the message that it names. */
        default Optional<String> messageId() {
            return Optional.empty();
        }
    }

    /** The oldest retained message. */
    public record Beginning() implements Position {}

    /** In each priority, the first message whose time is not before this one, in ms since 1970. */
    public record AtTime(long millis) implements Position {}

    /** A retained message, and its time in the other priorities. */
    public record AtMessage(MessageId id) implements Position {
        @Override
        public Optional<String> messageId() {
            return Optional.of(id.toString());
        }
    }

    /** Like {@link AtMessage}, for any JMSMessageID. */
    public record AtMessageId(String id) implements Position {
        /** @param id the broker's id, or the JMSMessageID that an AMQP or RocketMQ client has chosen */
        public AtMessageId {
            if (!id.matches("ID:.+") || id.getBytes(StandardCharsets.UTF_8).length > MessageKeys.MAX_KEY_BYTES)
                throw new IllegalArgumentException(
                        "a JMSMessageID starts with ID: and has at most " + MessageKeys.MAX_KEY_BYTES + " bytes");
        }

        @Override
        public Optional<String> messageId() {
            return Optional.of(id);
        }
    }

    /**
     * Parses {@link #COMMAND} and tab-separated, form-encoded operands: {@code queue} or {@code topic}, name, subscription,
     * client id, position ({@code beginning}, ms since 1970 or a message id), dryRun, disconnect.
     *
     * @param ownClientId stands in for an empty client id operand; any other id is prefixed with {@code =}
     * @throws ProtocolException ILLEGAL_STATE for a malformed command
     */
    public static SeekRequest ofCommand(String command, String ownClientId) {
        try {
            List<String> operands = Arrays.stream(
                            command.substring(COMMAND.length()).split("\t", -1))
                    .map(operand -> URLDecoder.decode(operand, StandardCharsets.UTF_8))
                    .toList();
            if (operands.size() != OPERANDS) {
                throw new IllegalArgumentException("a seek has " + OPERANDS + " operands, not " + operands.size());
            }
            String subscription = operands.get(2);
            String client =
                    operands.get(3).isEmpty() ? ownClientId : operands.get(3).substring(1);
            var source = new MessageSource(
                    choice(operands.get(0), "topic", "queue"),
                    Names.checkName(operands.get(1)),
                    subscription,
                    subscription.isEmpty() ? Optional.empty() : Optional.of(client),
                    false);
            return new SeekRequest(
                    source,
                    position(operands.get(4)),
                    choice(operands.get(5), "true", "false"),
                    choice(operands.get(6), "true", "false"));
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(ErrorCode.ILLEGAL_STATE, e.getMessage());
        }
    }

    private static boolean choice(String text, String yes, String no) {
        if (text.equals(yes) || text.equals(no)) return text.equals(yes);
        throw new IllegalArgumentException("a seek operand must be " + yes + " or " + no);
    }

    private static Position position(String text) {
        if (text.equals("beginning")) return new Beginning();
        return text.matches("-?\\d+") ? new AtTime(Long.parseLong(text)) : new AtMessageId(text);
    }
}
