package org.larchmq.server.migrate;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Replaces <code>${name}</code> and <code>${name:default}</code>. The environment is not used: it is not the old broker's. */
@NullMarked
final class Variables {
    private static final Pattern INNERMOST = Pattern.compile("\\$\\{([^{}:]*+)(?::([^{}]*+))?}");
    private static final int MAX_REPLACEMENTS = 100;
    private static final int MAX_CHARS = 1 << 16;

    private final Map<String, String> values;

    Variables(Map<String, String> given, Path directory) {
        values = new HashMap<>(given);
        for (String name : List.of("artemis.instance.etc", "activemq.conf")) offer(name, directory.toString());
        for (String name : List.of("artemis.instance", "activemq.base", "activemq.home"))
            offer(name, directory.resolve("..").normalize().toString());
    }

    /** Defines a variable unless it has a value. */
    void offer(String name, String value) {
        values.putIfAbsent(name, value);
    }

    String resolve(String written, Item item) {
        String text = written;
        for (int i = 0; i <= MAX_REPLACEMENTS && text.length() <= MAX_CHARS; i++) {
            Matcher match = INNERMOST.matcher(text);
            if (!match.find()) return text;
            String name = match.group(1).strip();
            String value = values.get(name);
            if (value == null) {
                if (match.group(2) == null)
                    throw item.invalid(
                            "uses ${" + name + "}, which has no value. Remedy: add --define " + name + "=VALUE");
                value = match.group(2).strip();
                item.note("The placeholder's default was used; --define overrides it.");
            }
            text = text.substring(0, match.start()) + value + text.substring(match.end());
        }
        throw item.invalid("exceeds the limit of " + MAX_CHARS + " characters or " + MAX_REPLACEMENTS
                + " placeholders. Remedy: shorten it, and check that no placeholder refers to itself");
    }
}
