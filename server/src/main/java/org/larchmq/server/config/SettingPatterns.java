package org.larchmq.server.config;

/** Catches the wildcards of permissions in the pattern of a setting, where they would be text and match nothing. */
public final class SettingPatterns {
    private static final String REST = "(?s)\\.?#(\\..*)?$";
    private static final String USER = "${user}";

    private SettingPatterns() {}

    /**
     * Returns a pattern that has none. A # within a word, as in room#7, is part of the name.
     *
     * @throws IllegalArgumentException a sentence with the pattern that was probably meant
     */
    public static String check(String pattern) {
        String meant = pattern.replaceFirst(REST, ".>").replace("://.>", "://>");
        if (!meant.equals(pattern)) throw refusal(pattern, "#", meant);
        if (pattern.contains(USER)) throw refusal(pattern, USER, pattern.replaceAll("[^./]*\\$\\{user}[^.]*", "*"));
        return pattern;
    }

    private static IllegalArgumentException refusal(String pattern, String wildcard, String meant) {
        return new IllegalArgumentException("'" + pattern + "' has '" + wildcard
                + "', which is a wildcard of permissions only; for a setting, write '" + meant + "'");
    }
}
