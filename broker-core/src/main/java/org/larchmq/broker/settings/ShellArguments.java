package org.larchmq.broker.settings;

import org.jspecify.annotations.NullMarked;

/** Writes users' text into the commands that messages suggest. */
@NullMarked
public final class ShellArguments {
    private ShellArguments() {}

    /** Returns one argument for a POSIX shell, which expands nothing in it. */
    public static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
