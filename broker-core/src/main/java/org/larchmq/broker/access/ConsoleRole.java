package org.larchmq.broker.access;

import java.util.Locale;

/** The built-in roles for administration. Each includes those before it; none lets a messaging client send or consume. */
public enum ConsoleRole {
    /** The user has none of the roles. */
    NONE,
    /** Sees names, figures and settings, but no contents of messages. */
    VIEWER,
    /** Also reads and changes messages, destinations, connections and transactions. */
    OPERATOR,
    /** Also changes users and permissions, and reads the audit file. */
    ADMIN;

    public boolean includes(ConsoleRole other) {
        return compareTo(other) >= 0;
    }

    /** Returns the console role with a name, {@link #NONE} for any other name. */
    public static ConsoleRole named(String name) {
        for (ConsoleRole role : values()) if (role.toString().equals(name)) return role;
        return NONE;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
