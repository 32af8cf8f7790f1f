package org.larchmq.server.security;

import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * Finds a user in the subject of a certificate, by a pattern such as <code>CN=${user},O=Example</code>. The subject must have
 * every part of the pattern, and may have more. Parts are compared after parsing, so that a comma in a value forges none.
 */
public final class SubjectPattern {
    private static final String USER = "${user}";

    private final String userType;
    private final List<Rdn> required;

    private SubjectPattern(String userType, List<Rdn> required) {
        this.userType = userType;
        this.required = required;
    }

    /** @throws IllegalArgumentException says what is expected, without a subject */
    public static SubjectPattern parse(String text) {
        List<Rdn> parts = parts(text);
        List<Rdn> users =
                parts.stream().filter(part -> USER.equals(part.getValue())).toList();
        if (users.size() != 1 || users.get(0).size() != 1) {
            throw new IllegalArgumentException(
                    "must be like CN=${user},O=Example, with ${user} as the whole value of one part");
        }
        return new SubjectPattern(
                users.get(0).getType(),
                parts.stream().filter(part -> part != users.get(0)).toList());
    }

    /** Returns the user, unless the subject does not match or names more than one. */
    Optional<String> userOf(X500Principal subject) {
        // a pattern may name attributes by OID, or as OpenSSL does
        return userIn(parts(subject.getName())).or(() -> userIn(parts(SubjectNames.format(subject))));
    }

    /** Like {@link #userOf(X500Principal)}, for a text that may not be a subject at all. */
    public Optional<String> userOfText(String text) {
        try {
            return userOf(SubjectNames.parse(text));
        } catch (IllegalArgumentException notASubject) {
            return Optional.empty();
        }
    }

    private Optional<String> userIn(List<Rdn> parts) {
        List<Rdn> users = parts.stream()
                .filter(part -> part.toAttributes().get(userType) != null)
                .toList();
        if (!parts.containsAll(required) || users.size() != 1 || users.get(0).size() != 1) return Optional.empty();
        return users.get(0).getValue() instanceof String user ? Optional.of(user) : Optional.empty();
    }

    private static List<Rdn> parts(String name) {
        try {
            return new LdapName(name).getRdns();
        } catch (InvalidNameException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return List.of();
        }
    }
}
