package org.larchmq.message;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Parses the booleans, integers, keywords and lists of settings, URLs and commands. Exception messages have no subject
 * ("must be ..."), so that the caller can prefix the name of the setting.
 */
@NullMarked
public final class TextValues {
    private static final Pattern INTEGER = Pattern.compile("[-+]?(\\d{1,18}|\\d{1,3}(_\\d{3}){1,5})");

    private TextValues() {}

    /** Parses true/false, yes/no, on/off or 1/0, in any case. */
    public static boolean bool(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw new IllegalArgumentException("must be true or false");
        };
    }

    /** Parses a decimal integer. Underscores may group thousands; commas and dots are locale-dependent and rejected. */
    public static long wholeNumber(String text) {
        if (!INTEGER.matcher(text.strip()).matches()) throw new IllegalArgumentException("must be a whole number");
        return Long.parseLong(text.strip().replace("_", ""));
    }

    /** Compares with a keyword, ignoring case, hyphens and underscores: DEAD_LETTER matches deadLetter. */
    public static boolean isKeyword(String text, String keyword) {
        return withoutSeparators(text.strip()).equalsIgnoreCase(withoutSeparators(keyword));
    }

    private static String withoutSeparators(String word) {
        return word.replace("-", "").replace("_", "");
    }

    /** Splits at commas and line breaks. Ignores surrounding whitespace, empty items and enclosing brackets. */
    public static List<String> list(String text) {
        String items = text.strip();
        boolean startsWithIpv6Address = items.matches("(?s)\\[[\\p{XDigit}.]*:[\\p{XDigit}.]*:[^,\\]]*].*");
        if (items.startsWith("[") && items.endsWith("]") && !startsWithIpv6Address) {
            items = items.substring(1, items.length() - 1);
        }
        return Stream.of(items.split("[,\\n]"))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
