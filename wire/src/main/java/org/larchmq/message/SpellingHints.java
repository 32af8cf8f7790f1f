package org.larchmq.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes MQTT's spelling where the broker's is expected, and says what to write. It is never translated silently, because a slash
 * is also an ordinary character of a name. A typed name or pattern may begin with {@code queue://} or {@code topic://}.
 */
@NullMarked
public final class SpellingHints {
    private static final String QUEUE = "queue://", TOPIC = "topic://";
    private static final Pattern WILDCARD_LEVEL = Pattern.compile("(^|/)[+#*>]/|/\\.?[+#*>]\\z");
    private static final Pattern MOSQUITTO_PLACEHOLDER = Pattern.compile("%[uc](?!\\p{Alnum})");
    private static final Set<String> WILDCARDS =
            Set.of(Wildcards.ONE_WORD, Wildcards.ONE_OR_MORE, Wildcards.ZERO_OR_MORE);

    private SpellingHints() {}

    /** Returns the pattern, without a kind, that a filter in MQTT's spelling stands for. Empty for any other text. */
    public static Optional<String> patternOf(String typed) {
        String name = withoutKind(typed);
        if (name.contains("://")) return Optional.empty();
        if (WILDCARD_LEVEL.matcher(name).find()) return Optional.of(translate(name));
        List<String> words = Wildcards.words(name);
        if (!words.contains("+")) return Optional.empty();
        return Optional.of(words.stream()
                .map(word -> word.equals("+") ? Wildcards.ONE_WORD : word)
                .collect(Collectors.joining(".")));
    }

    /** Throws {@link IllegalArgumentException} for a filter in MQTT's spelling, whose wildcards would match nothing. */
    public static void refuseFilter(String typed) {
        if (patternOf(typed).isPresent())
            throw new IllegalArgumentException(hintFor(typed).orElseThrow());
    }

    /** Returns a sentence with a remedy for a filter, and for a name with a slash that may be meant as an MQTT topic. */
    public static Optional<String> hintFor(String typed) {
        String problem = patternOf(typed).isPresent()
                ? "'" + typed + "' is spelled like an MQTT filter, which has no wildcards here;"
                : "a slash in '" + typed + "' is a dot to MQTT clients; if it separates the levels of an MQTT topic,";
        return respell(typed).map(meant -> problem + " write '" + meant + "'");
    }

    /** Like {@link #hintFor}, for the pattern of a grant, which may also have a placeholder of Mosquitto. */
    public static Optional<String> hintForGrant(String typed) {
        String replaced = MOSQUITTO_PLACEHOLDER
                .matcher(typed)
                .replaceAll(match -> match.group().equals("%u") ? "\\${user}" : "\\${clientid}");
        if (replaced.equals(typed)) return hintFor(typed);
        return Optional.of("'" + typed + "' has a placeholder of Mosquitto, which is literal text here; write '"
                + respell(replaced).orElse(replaced) + "'");
    }

    /** Like {@link #refuseFilter}, for the pattern of a grant. */
    public static void refuseInGrant(String typed) {
        if (patternOf(typed).isPresent() || MOSQUITTO_PLACEHOLDER.matcher(typed).find())
            throw new IllegalArgumentException(hintForGrant(typed).orElseThrow());
    }

    /** The reverse of {@link #hintFor}: a remedy for the broker's spelling where an MQTT filter is expected. */
    public static Optional<String> hintForMqttFilter(String typed) {
        String name = withoutKind(typed);
        boolean usesDots =
                name.contains("/") ? hasOnlyInnerSlashes(name) : name.contains(".") || Wildcards.isPattern(name);
        String meant = usesDots
                ? Wildcards.words(name).stream().map(SpellingHints::levelOf).collect(Collectors.joining("/"))
                : name;
        return meant.equals(typed)
                ? Optional.empty()
                : Optional.of("'" + typed
                        + "' is taken as an MQTT filter; if it is the broker's name or pattern, write '" + meant + "'");
    }

    private static String levelOf(String word) {
        return switch (word) {
            case Wildcards.ONE_WORD, "+" -> "+";
            case Wildcards.ONE_OR_MORE -> "+/#";
            case Wildcards.ZERO_OR_MORE -> "#";
            default -> SlashSpelling.toTopic(word);
        };
    }

    /** Whether a subscription to this name would have no wildcard, although the name is spelled like an MQTT filter. */
    public static boolean isLiteralFilter(String name) {
        return !Wildcards.isPattern(name) && patternOf(name).isPresent();
    }

    /** Returns the address for a bare name in either spelling that is known to be meant for MQTT. */
    public static String topicAddressOf(String name) {
        return respell(name).orElse(TOPIC + name);
    }

    private static Optional<String> respell(String typed) {
        Optional<String> pattern = patternOf(typed);
        if (pattern.isPresent()) return Optional.of((typed.startsWith(QUEUE) ? QUEUE : TOPIC) + pattern.get());
        String name = withoutKind(typed);
        if (typed.startsWith(QUEUE) || !name.contains("/") || name.contains("://") || hasOnlyInnerSlashes(name))
            return Optional.empty();
        // whoever writes a wildcard after a dot uses dots as separators
        return Optional.of(TOPIC + (Wildcards.isPattern(name) ? name.replace('/', '.') : translate(name)));
    }

    /** Recognizes the broker's spelling of a level with dots, as in {@code devices.pump7/example.#}. */
    private static boolean hasOnlyInnerSlashes(String name) {
        return name.lastIndexOf('.', name.indexOf('/')) >= 0
                && (Wildcards.isPattern(name) || name.lastIndexOf('.') > name.lastIndexOf('/'));
    }

    /** Returns {@link #hintFor} as a sentence to append to an outcome; empty if there is none. */
    public static String warningFor(String typed) {
        return hintFor(typed).map(hint -> ". Warning: " + hint).orElse("");
    }

    /** Whether a destination's name contains a search text, for a topic in either spelling. */
    public static boolean isFoundBy(String search, boolean isTopic, String name) {
        return name.contains(search) || (isTopic && SlashSpelling.toTopic(name).contains(search));
    }

    private static String translate(String filter) {
        List<String> words = new ArrayList<>();
        for (String level : filter.replaceFirst("^\\$share/[^/]+/", "")
                .replaceFirst("/\\.(?=[+#*>]\\z)", "/")
                .split("/", -1)) {
            words.add(WILDCARDS.contains(level) ? level : SlashSpelling.toName(level));
            if (!Wildcards.tail(words).isEmpty()) break;
        }
        return String.join(".", words);
    }

    private static String withoutKind(String typed) {
        return typed.startsWith(QUEUE) || typed.startsWith(TOPIC) ? typed.substring(TOPIC.length()) : typed;
    }
}
