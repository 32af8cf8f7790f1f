package org.larchmq.broker.session;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The innermost exception in the cause of a dead letter. Clients send the cause as text: {@code Throwable.toString()}, followed
 * by the root cause unless the message already quotes it.
 *
 * @param exception the class name, or {@link #NO_EXCEPTION}
 * @param text the class name and message; the whole cause if it names no class
 */
@NullMarked
public record RootCause(String exception, String text) {
    public static final String NO_EXCEPTION = "none";

    private static final String SEPARATOR = "; root cause: ";
    private static final Pattern CLASS_NAME = Pattern.compile("(?<!\\S)(?:[a-z][\\w$]*+\\.)*+[A-Z][\\w$]*+(?=: |$)");

    public static RootCause of(String cause) {
        int separator = cause.lastIndexOf(SEPARATOR);
        String text = separator < 0 ? cause : cause.substring(separator + SEPARATOR.length());
        RootCause root = new RootCause(NO_EXCEPTION, text);
        for (Matcher match = CLASS_NAME.matcher(text); match.find(); ) {
            String name = match.group();
            boolean qualified = name.contains(".");
            boolean conventional = name.endsWith("Exception") || name.endsWith("Error");
            // a message may mention classes that are not exceptions
            if (match.start() == 0 ? qualified || conventional : qualified && conventional) {
                root = new RootCause(name, text.substring(match.start()));
            }
        }
        return root;
    }
}
