package org.larchmq.jms.extension;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One stored copy of a message; see {@link LarchExtensions#find(String)}.
 *
 * @param id its JMSMessageID
 * @param destination where it is, such as {@code queue://orders}
 * @param time when it was stored there, or its delivery time if that is later
 * @param subscriptions its state in up to 200 subscriptions, unsettled ones first. A queue has one, with an empty name
 * @param omittedSubscriptions how many more subscriptions its topic has
 * @param deadLetter why it was dead-lettered, if it was
 */
@NullMarked
public record FoundMessage(
        String id,
        String destination,
        State state,
        Instant time,
        List<Subscription> subscriptions,
        int omittedSubscriptions,
        Optional<DeadLetter> deadLetter) {
    /** Why the broker has the message. */
    public enum State {
        /** Some subscription has not settled it. */
        PENDING,
        /** It is a dead letter. */
        DEAD,
        /** It is settled, and its destination retains it. */
        RETAINED,
        /** Its delivery time has not come. */
        DELAYED,
        /** It is a half message, or was sent by a prepared XA branch. */
        UNDECIDED
    }

    /** How far a subscription has got with the message. */
    public enum Progress {
        READY,
        /** A consumer has received or prefetched it. */
        UNACKNOWLEDGED,
        /** It waits for its redelivery delay. */
        RETRYING,
        /** Its attempts are used up, and it blocks its group. */
        PARKED,
        SETTLED
    }

    /**
     * The message in one subscription.
     *
     * @param attempts failed deliveries so far
     * @param holder client id and address of the consumer that has not acknowledged it; otherwise empty
     */
    public record Subscription(String name, String clientId, Progress state, int attempts, String holder) {}

    /**
     * Part of a result. It may be empty although more follows.
     *
     * @param next the continuation; empty after the last page
     */
    public record Page(List<FoundMessage> messages, String next) {
        static Page parse(String answer) {
            String[] lines = answer.split("\n", -1);
            List<FoundMessage> messages = new ArrayList<>();
            List<Subscription> subscriptions = new ArrayList<>();
            Optional<DeadLetter> deadLetter = Optional.empty();
            for (int i = 1; i < lines.length; i++) {
                Iterator<String> fields = Arrays.stream(lines[i].split("\t", -1))
                        .map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8))
                        .iterator();
                switch (fields.next()) {
                    case "S" ->
                        subscriptions.add(new Subscription(
                                fields.next(),
                                fields.next(),
                                Progress.valueOf(fields.next()),
                                number(fields),
                                fields.next()));
                    case "D" ->
                        deadLetter = Optional.of(new DeadLetter(
                                fields.next(),
                                fields.next(),
                                fields.next(),
                                fields.next(),
                                number(fields),
                                fields.next(),
                                instant(fields),
                                number(fields)));
                    case "M" -> {
                        messages.add(new FoundMessage(
                                fields.next(),
                                fields.next(),
                                State.valueOf(fields.next()),
                                instant(fields),
                                List.copyOf(subscriptions),
                                number(fields),
                                deadLetter));
                        subscriptions.clear();
                        deadLetter = Optional.empty();
                    }
                    default -> {} // added by a later broker
                }
            }
            return new Page(List.copyOf(messages), lines[0]);
        }

        private static int number(Iterator<String> fields) {
            return Integer.parseInt(fields.next());
        }

        private static Instant instant(Iterator<String> fields) {
            return Instant.ofEpochMilli(Long.parseLong(fields.next()));
        }
    }
}
