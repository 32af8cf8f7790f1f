package org.larchmq.server.config;

import java.util.List;
import org.larchmq.message.SpellingHints;

/** Rejects wildcards that a setting's pattern would treat as literal text, so that it would match nothing. */
public final class SettingPatterns {
    private static final String REST = "(?s)\\.?#(\\..*)?$";
    private static final List<String> PLACEHOLDERS = List.of("${user}", "${clientid}");

    private SettingPatterns() {}

    /**
     * Returns a pattern that has none. A # within a word, as in room#7, is part of the name.
     *
     * @throws IllegalArgumentException a sentence with the pattern that was probably meant
     */
    public static String check(String pattern) {
        String meant = pattern.replaceFirst(REST, ".#").replace("://.#", "://#");
        if (!meant.equals(pattern)) {
            SpellingHints.refuseFilter(pattern);
            throw new IllegalArgumentException(
                    "'" + pattern + "' has '#' in the wrong place; make it the whole last word: '" + meant + "'");
        }
        for (String placeholder : PLACEHOLDERS) {
            if (!pattern.contains(placeholder)) continue;
            throw new IllegalArgumentException("'" + pattern + "' has '" + placeholder
                    + "', which only permissions support; for a setting, write '"
                    + pattern.replaceAll("[^./]*\\$\\{(user|clientid)}[^./]*", "*") + "'");
        }
        return pattern;
    }
}
