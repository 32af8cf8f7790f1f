package org.larchmq.server.migrate;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.ShellArguments;

/** Keeps text from the old configuration from being read as syntax. */
@NullMarked
final class Quoting {
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\x{FFFE}\\x{FFFF}]");

    private Quoting() {}

    static String shell(String text) {
        return text.matches("[\\w./:-]+") ? text : ShellArguments.quote(text);
    }

    /** Returns a scalar of one line, so that it can also stand in a comment. */
    static String yaml(String text) {
        if (text.matches("\\w[\\w.-]*") && !text.equalsIgnoreCase("null")) return text;
        return '"' + printable(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }

    static String printable(String text) {
        return INVISIBLE
                .matcher(text)
                .replaceAll(match -> "\\\\U%08X".formatted(match.group().codePointAt(0)));
    }
}
