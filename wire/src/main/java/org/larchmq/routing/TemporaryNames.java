package org.larchmq.routing;

import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A temporary destination lives on the shard that created it, and its name says which one that is. */
@NullMarked
public final class TemporaryNames {
    private static final Pattern NAME =
            Pattern.compile("temporary-(?:queue|topic)-.+?-(?:@([a-z0-9-]+)-)?[0-9a-f-]{36}");

    private TemporaryNames() {}

    /** Returns the end of a new name, which follows the owner and a hyphen. */
    public static String suffix(String shard, UUID unique) {
        return shard.equals(Routes.MAIN) ? unique.toString() : "@" + shard + "-" + unique;
    }

    /** Returns the shard of a temporary destination; null for any other name. */
    public static @Nullable String shardOf(String name) {
        if (!name.startsWith("temporary-")) return null;
        Matcher matcher = NAME.matcher(name);
        return matcher.matches() ? Objects.requireNonNullElse(matcher.group(1), Routes.MAIN) : null;
    }
}
