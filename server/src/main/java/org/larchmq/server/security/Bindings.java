package org.larchmq.server.security;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Identity;
import org.larchmq.message.Trail;

/** Reads the group of a role binding as a person writes it. */
@NullMarked
public final class Bindings {
    private static final Pattern SECOND_GROUP = Pattern.compile("(?i)[,;\\s](ldap|oidc|ca):");

    private Bindings() {}

    /** Returns the form in which a binding is stored and compared. @throws IllegalArgumentException with a remedy */
    public static String normalize(String text) {
        String[] parts = text.split(":", 2);
        String source = parts[0].strip().toLowerCase(Locale.ROOT);
        String group = parts.length == 2 ? parts[1].strip() : "";
        if (group.isEmpty() || !source.matches("ldap|oidc|ca")) {
            throw new IllegalArgumentException("'" + Trail.cut(text, 100) + "' does not name a group; write ldap:DN,"
                    + " oidc:GROUP or ca:SUBJECT, in quotes if it has spaces or commas");
        }
        if (SECOND_GROUP.matcher(group).find()) {
            throw new IllegalArgumentException(
                    "'" + Trail.cut(text, 100) + "' names several groups; give each one separately");
        }
        if (source.equals("ca")) return source + ":" + authority(group);
        return source + ":" + (source.equals("ldap") ? LdapNames.normalize(group) : group);
    }

    /** Returns an entry of the block list: a CA in the form of its binding, and a user's name unchanged. */
    public static String normalizeBlocked(String name) {
        try {
            String binding = normalize(name);
            return sourceOf(binding) == Identity.Source.CA ? binding : name;
        } catch (IllegalArgumentException notABinding) {
            return name;
        }
    }

    private static String authority(String subject) {
        try {
            return TrustedAuthorities.nameOf(SubjectNames.parse(subject));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + Trail.cut(subject, 100)
                            + "' is not the subject of a CA; write it like CN=Devices,O=Example, or as"
                            + " `openssl x509 -noout -subject -nameopt RFC2253,oid` prints it",
                    e);
        }
    }

    /** Returns the source of a normalized binding. */
    public static Identity.Source sourceOf(String binding) {
        if (binding.startsWith("ca:")) return Identity.Source.CA;
        return binding.startsWith("ldap:") ? Identity.Source.LDAP : Identity.Source.OIDC;
    }
}
