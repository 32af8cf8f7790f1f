package org.larchmq.broker.access;

/** What can be limited for all connections of a user together. */
public enum UserLimit {
    CONNECTIONS("connections"),
    /** Consumers and browsers. */
    CONSUMERS("consumers"),
    /** Destinations that the user has created and that still exist, temporary ones included. */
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
        throw new IllegalArgumentException("'" + name
                + "' is not a limit; use connections, consumers, destinations, messagesPerSecond or bytesPerSecond");
    }

    @Override
    public String toString() {
        return text;
    }
}
