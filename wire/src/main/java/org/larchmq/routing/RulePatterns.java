package org.larchmq.routing;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.SpellingHints;
import org.larchmq.message.Wildcards;

/** The syntax of placement rules: a destination name, a prefix such as {@code orders.>}, or {@code >} for all names. */
@NullMarked
public final class RulePatterns {
    public static final String ALL = ">";

    private RulePatterns() {}

    /** Throws {@link IllegalArgumentException} unless the text is a valid pattern. */
    public static void check(String pattern) {
        String invalid = "'" + pattern + "' is not a placement pattern: ";
        try {
            Names.checkName(pattern);
        } catch (ProtocolException e) {
            throw new IllegalArgumentException(invalid + e.getMessage(), e);
        }
        String name = pattern.replaceFirst("^(?:queue://|topic://)++", "");
        if (isWellFormed(name) && name.equals(pattern)) return;
        throw new IllegalArgumentException(invalid
                + (name.equals(pattern) ? "" : "a rule applies to queues and topics alike; ")
                + (isWellFormed(name)
                        ? "write '" + name + "'"
                        : "write a name, a prefix such as 'orders.>', or '>' for all names"));
    }

    /** Returns the pattern of a new rule. Throws {@link IllegalArgumentException} for an MQTT filter, which would cover no topic. */
    public static String refuseFilter(String pattern) {
        SpellingHints.patternOf(pattern).ifPresent(meant -> {
            throw new IllegalArgumentException("'" + pattern
                    + "' is spelled like an MQTT filter, and a placement rule takes a name or a prefix; write '"
                    + meant.replaceFirst("(?s)(^|\\.)[*#>](\\..*)?$", "$1>") + "'");
        });
        return pattern;
    }

    private static boolean isWellFormed(String pattern) {
        String literal = isPrefix(pattern) ? prefixOf(pattern) : pattern;
        return !pattern.isEmpty() && !literal.contains("*") && !literal.contains(">") && !Wildcards.isPattern(literal);
    }

    static boolean isPrefix(String pattern) {
        return pattern.equals(ALL) || pattern.endsWith(".>");
    }

    private static String prefixOf(String pattern) {
        return pattern.substring(0, pattern.length() - 1);
    }

    /** Whether a pattern matches a name, or all names of another pattern. */
    public static boolean covers(String pattern, String name) {
        return isPrefix(pattern) ? name.regionMatches(0, pattern, 0, pattern.length() - 1) : pattern.equals(name);
    }

    /** Returns the patterns that cover a name or pattern, from the least to the most specific. */
    static List<String> covering(String name) {
        List<String> patterns = new ArrayList<>(List.of(ALL));
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1))
            patterns.add(name.substring(0, dot + 1) + ALL);
        if (!isPrefix(name)) patterns.add(name);
        return patterns;
    }

    /** Whether some topic matches both a rule's pattern and the words of a wildcard subscription. */
    static boolean overlaps(String pattern, List<String> wildcard) {
        List<String> words = Wildcards.words(pattern);
        String tail = Wildcards.tail(wildcard);
        int ruleWords = isPrefix(pattern) ? words.size() - 1 : words.size();
        int fixedWords = tail.isEmpty() ? wildcard.size() : wildcard.size() - 1;
        for (int i = 0; i < Math.min(ruleWords, fixedWords); i++) {
            if (!wildcard.get(i).equals(Wildcards.ONE_WORD) && !wildcard.get(i).equals(words.get(i))) return false;
        }
        int shortest = tail.equals(Wildcards.ZERO_OR_MORE) ? fixedWords : wildcard.size();
        return (isPrefix(pattern) || words.size() >= shortest) && (!tail.isEmpty() || words.size() <= shortest);
    }
}
