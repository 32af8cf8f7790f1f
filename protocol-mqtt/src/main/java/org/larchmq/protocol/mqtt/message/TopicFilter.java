package org.larchmq.protocol.mqtt.message;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.Names;

/**
 * A valid topic filter.
 *
 * @param text as the client wrote it
 * @param group the name of a shared subscription; otherwise null
 * @param filter the text without {@code $share/GROUP/}
 * @param pattern the topic or pattern in the broker, which unlike the filter may match names that begin with {@code $}
 */
@NullMarked
public record TopicFilter(String text, @Nullable String group, String filter, String pattern) {
    public static final String SHARED_PREFIX = "$share/";

    /** Throws INVALID_DESTINATION. */
    public static TopicFilter parse(String text) {
        String problem = syntaxProblemOf(text);
        if (problem != null) throw Topics.refusal(text, problem);
        int filterAt = filterAt(text);
        String filter = text.substring(filterAt);
        if (filter.startsWith("$SYS/"))
            throw Topics.refusal(
                    text,
                    "asks for $SYS topics, which do not exist here; use the metrics, the HTTP API, or the notification_topic of a bridge");
        if (filter.startsWith("$queue/"))
            throw Topics.refusal(text, "is another broker's shared subscription; write $share/GROUP/FILTER");
        if (filter.startsWith(Topics.SEND_PREFIX))
            throw Topics.refusal(text, "is only for publishing; subscribe to a topic");
        String pattern = Topics.patternOf(filter);
        Names.checkName(text);
        return new TopicFilter(
                text, filterAt == 0 ? null : text.substring(SHARED_PREFIX.length(), filterAt - 1), filter, pattern);
    }

    /** Says how a filter violates the specification, as the rest of a sentence; null if it does not. */
    public static @Nullable String syntaxProblemOf(String text) {
        if (text.isEmpty()) return "is empty";
        int from = filterAt(text);
        if (text.startsWith(SHARED_PREFIX)
                && (from <= SHARED_PREFIX.length() + 1
                        || from == text.length()
                        || Topics.hasWildcard(text.substring(0, from))))
            return "is not $share/GROUP/FILTER with a group that has no wildcard";
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '+' && c != '#') continue;
            boolean isLast = i == text.length() - 1;
            if ((i > 0 && text.charAt(i - 1) != '/') || (!isLast && (c == '#' || text.charAt(i + 1) != '/')))
                return "has a misplaced wildcard; + must be a whole level, and # the whole last level";
        }
        return null;
    }

    private static int filterAt(String text) {
        return text.startsWith(SHARED_PREFIX) ? text.indexOf('/', SHARED_PREFIX.length()) + 1 : 0;
    }

    public boolean isShared() {
        return group != null;
    }

    public boolean hasWildcard() {
        return Topics.hasWildcard(filter);
    }

    public List<String> levels() {
        return List.of(filter.split("/", -1));
    }

    /** Matches as in section 4.7 of the specifications, without allocating. */
    public boolean matches(String topic) {
        if (topic.startsWith("$") && !filter.startsWith("$")) return false;
        int at = 0;
        for (int i = 0; i < filter.length(); i++) {
            char c = filter.charAt(i);
            if (c == '#') return true;
            if (c == '+') {
                while (at < topic.length() && topic.charAt(at) != '/') at++;
            } else if (at == topic.length()) {
                return filter.startsWith("/#", i);
            } else if (topic.charAt(at++) != c) {
                return false;
            }
        }
        return at == topic.length();
    }
}
