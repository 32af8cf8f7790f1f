package org.larchmq.message;

import java.util.HexFormat;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Translates between MQTT's topics and the broker's names, level by level. Slashes and dots are swapped. What is a wildcard only on
 * the other side is percent-encoded: the levels {@code *} and {@code >} in a name, and the characters {@code +} and {@code #} in a
 * topic. A percent sign is encoded only where it would be taken for such an escape, so both sides can spell each other's names.
 */
@NullMarked
public final class SlashSpelling {
    /** A wildcard of the broker that is encoded any number of times. */
    private static final Pattern BROKER_WILDCARD = Pattern.compile("[*>]|%(?:25)*+2A|%(?:25)*+3E");

    private static final Pattern MQTT_WILDCARD = Pattern.compile("[+#]|%(?:25)*+2[B3]");
    /** A whole level {@code #} is a wildcard on both sides, so nothing may decode to it. */
    private static final Pattern ENCODED_TAIL = Pattern.compile("%(?:25)*+23");

    private SlashSpelling() {}

    /** Translates a topic, or a filter with valid syntax. */
    public static String toName(String filter) {
        String name = swapSeparators(filter);
        return isPlain(name) ? name : mapWords(name, SlashSpelling::wordOf);
    }

    public static String toTopic(String name) {
        return swapSeparators(isPlain(name) ? name : mapWords(name, SlashSpelling::levelOf));
    }

    private static boolean isPlain(String text) {
        return text.indexOf('+') < 0
                && text.indexOf('#') < 0
                && text.indexOf('%') < 0
                && text.indexOf('*') < 0
                && text.indexOf('>') < 0;
    }

    private static String swapSeparators(String text) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] == '/') chars[i] = '.';
            else if (chars[i] == '.') chars[i] = '/';
        }
        return new String(chars);
    }

    private static String mapWords(String name, Function<String, String> mapping) {
        return Wildcards.words(name).stream().map(mapping).collect(Collectors.joining("."));
    }

    private static String wordOf(String level) {
        if (level.equals("+")) return Wildcards.ONE_WORD;
        if (ENCODED_TAIL.matcher(level).matches()) return level;
        if (BROKER_WILDCARD.matcher(level).matches()) return encodeFirst(level);
        return MQTT_WILDCARD.matcher(level).replaceAll(match -> decodeFirst(match.group()));
    }

    private static String levelOf(String word) {
        if (ENCODED_TAIL.matcher(word).matches()) return word;
        if (BROKER_WILDCARD.matcher(word).matches()) return decodeFirst(word);
        return MQTT_WILDCARD.matcher(word).replaceAll(match -> encodeFirst(match.group()));
    }

    private static String encodeFirst(String text) {
        return "%" + HexFormat.of().withUpperCase().toHexDigits((byte) text.charAt(0)) + text.substring(1);
    }

    private static String decodeFirst(String text) {
        return text.startsWith("%") ? (char) HexFormat.fromHexDigits(text, 1, 3) + text.substring(3) : text;
    }
}
