package org.larchmq.broker.access;

import org.larchmq.message.TextValues;
import org.larchmq.message.Units;

/** What can be limited for all connections of a user together. */
public enum UserLimit {
    CONNECTIONS("connections"),
    /** Sessions that have sent a message and are not closed; the broker knows nothing of others. */
    SESSIONS("sessions"),
    /** Consumers and browsers. */
    CONSUMERS("consumers"),
    /** Destinations that the user has created and that still exist, temporary ones and durable subscriptions included. */
    DESTINATIONS("destinations"),
    MESSAGES_PER_SECOND("messagesPerSecond"),
    BYTES_PER_SECOND("bytesPerSecond");

    private final String text;

    UserLimit(String text) {
        this.text = text;
    }

    /** @throws IllegalArgumentException when no limit has the name */
    public static UserLimit parse(String name) {
        for (UserLimit limit : values()) if (limit.text.equals(name)) return limit;
        throw new IllegalArgumentException(
                "'" + name
                        + "' is not a limit; use connections, sessions, consumers, destinations, messagesPerSecond or bytesPerSecond");
    }

    /** Reads a value of this limit; 0 for {@code none}. @throws IllegalArgumentException says what is expected */
    public long read(String value) {
        if (TextValues.isKeyword(value, "none")) return 0;
        boolean isSize = this == BYTES_PER_SECOND && value.chars().anyMatch(Character::isLetter);
        long limit;
        try {
            limit = isSize ? Units.sizeBytes(value) : TextValues.wholeNumber(value);
        } catch (IllegalArgumentException e) {
            throw invalid(value);
        }
        if (limit < 0) throw invalid(value);
        return limit;
    }

    private IllegalArgumentException invalid(String value) {
        return new IllegalArgumentException("the limit " + text + " cannot be '" + value + "'; use "
                + (this == BYTES_PER_SECOND ? "a size such as 10MiB" : "a whole number") + ", or none");
    }

    @Override
    public String toString() {
        return text;
    }
}
