package org.larchmq.server.config;

import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Substitutes environment variables in setting values: <code>${NAME}</code>, <code>${env:NAME}</code> or
 * <code>${NAME:-default}</code>. <code>$${NAME}</code> is the literal text <code>${NAME}</code>.
 */
@NullMarked
final class Placeholders {
    private static final Pattern PLACEHOLDER =
            Pattern.compile("(\\$)?\\$\\{(?:env[:.])?([A-Za-z_][\\w.-]*)(?::-?([^{}]*))?}");

    private Placeholders() {}

    /** Returns the substituted value. A variable that is unset or empty and has no default is a {@link ConfigException}. */
    static String substitute(String setting, String text, Origin origin, Map<String, String> environment) {
        return PLACEHOLDER
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(valueOf(match, setting, origin, environment)));
    }

    private static String valueOf(MatchResult match, String setting, Origin origin, Map<String, String> environment) {
        if (match.group(1) != null) return match.group().substring(1);
        String name = match.group(2);
        if (name.equals("user") && setting.equals(SettingKeys.USER_FROM_SUBJECT.name())) return match.group();
        String value = environment.getOrDefault(name, "");
        if (!value.isEmpty()) return value;
        String fallback = match.group(3);
        if (fallback != null) return fallback;
        String variable =
                SettingKeys.find(setting).map(SettingKey::environmentVariable).orElse("");
        throw new ConfigException(origin + ": " + setting + " refers to the environment variable " + name
                + ", which is not set. Remedy: set it, or write ${" + name + ":-DEFAULT}"
                + (variable.isEmpty() ? "" : ", or remove this value and set " + variable));
    }
}
