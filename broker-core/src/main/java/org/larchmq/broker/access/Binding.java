package org.larchmq.broker.access;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** An external group, as a role names it. */
@NullMarked
record Binding(Identity.Source source, String group) {
    /** Keeps the bindings of a role small enough for one log entry. */
    static final int MAX_BYTES = 512;

    /** @throws IllegalArgumentException if the text is not a valid binding */
    static Binding parse(String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "a binding must have at most " + MAX_BYTES + " bytes; use a group with a shorter name");
        }
        if (!AccessNames.isVisible(text)) {
            throw new IllegalArgumentException(
                    "a binding must not contain control characters or invisible characters; remove them");
        }
        for (Identity.Source source : List.of(Identity.Source.LDAP, Identity.Source.OIDC, Identity.Source.CA)) {
            String prefix = source + ":";
            if (text.startsWith(prefix) && !text.substring(prefix.length()).isBlank())
                return new Binding(source, text.substring(prefix.length()));
        }
        throw new IllegalArgumentException(
                "'" + text + "' is not a binding; write ldap:GROUP_DN, oidc:GROUP or ca:SUBJECT");
    }
}
