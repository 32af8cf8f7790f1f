package org.larchmq.broker.settings;

import java.util.Collection;
import org.jspecify.annotations.NullMarked;

/** Writes the placement commands that messages suggest, so that they run as printed with any destination name. */
@NullMarked
public final class PlacementCommands {
    private PlacementCommands() {}

    /** @param options each with a leading space */
    public static String set(String pattern, Collection<String> shards, String options) {
        return command("set", pattern, " --shards " + String.join(",", shards) + options);
    }

    public static String unsetAndMove(String pattern) {
        return command("unset", pattern, " --move");
    }

    public static String prune(String pattern) {
        return command("prune", pattern, "");
    }

    /** The command line would read a pattern that starts with a hyphen as an option, unless it follows {@code --}. */
    private static String command(String verb, String pattern, String options) {
        String operand = " " + ShellArguments.quote(pattern);
        return "larchmq placement " + verb + (pattern.startsWith("-") ? options + " --" + operand : operand + options);
    }
}
