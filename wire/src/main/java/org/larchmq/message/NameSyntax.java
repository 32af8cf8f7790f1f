package org.larchmq.message;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** How destination names are read: the values of the client option {@code names} and the setting {@code destinations.names}. */
@NullMarked
public enum NameSyntax {
    LITERAL,
    /** See {@link ActiveMqName}. */
    ACTIVEMQ;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws IllegalArgumentException saying what is expected, without a subject */
    public static NameSyntax parse(String text) {
        for (NameSyntax syntax : values()) if (TextValues.isKeyword(text, syntax.name())) return syntax;
        throw new IllegalArgumentException("must be literal or activemq");
    }
}
