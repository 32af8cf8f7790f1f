package org.larchmq.broker.access;

import java.util.HexFormat;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DestinationKind;

/** Spells a user name or client ID as one word of a destination name. Different names never share a word. */
@NullMarked
final class PlaceholderWords {
    /** A slash, a percent sign that could begin an escape or a reserved prefix, a wildcard, and the start of a placeholder. */
    private static final Pattern ESCAPED = Pattern.compile("/|^%|%(?=\\p{XDigit}{2})|^[*>#]\\z|\\$(?=\\{)");

    private PlaceholderWords() {}

    /** A dot becomes a slash, as it does within a topic level of protocols that separate levels by slashes. */
    static String of(String name) {
        return ESCAPED.matcher(name)
                .replaceAll(match -> "%"
                        + HexFormat.of().withUpperCase().toHexDigits((byte)
                                match.group().charAt(0)))
                .replace('.', '/');
    }

    /**
     * Returns the spelling of release 0.4, which keeps matching unless it could reach the destinations of another user.
     *
     * @return empty if it does not match any more
     */
    static String former(Identity identity, DestinationKind kind, Predicate<String> isLocalUser) {
        String name = identity.user();
        if (name.contains("/") || identity.source() == Identity.Source.CA) return "";
        if (identity.isExternal()) return name.replace("%", "%25").replace(".", "%2E");
        if (kind.isTopic() || name.contains("%")) return "";
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            if (isLocalUser.test(name.substring(0, dot))) return "";
        }
        return name;
    }
}
