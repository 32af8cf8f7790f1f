package org.larchmq.protocol.stomp.message;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the MIME type in a {@code content-type} header. */
@NullMarked
final class ContentTypes {
    /** Possessive throughout, so it needs linear time and no stack. A quote that is never closed does not quote anything. */
    private static final Pattern PARAMETER = Pattern.compile("(?s);\\s*+(?<name>[^\\s;=]*+)\\s*+=\\s*+"
            + "(?:\"(?<quoted>(?:[^\"\\\\]++|\\\\.)*+)\"|\"?(?<token>[^\\s;\"]*+)\"?)");

    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)");
    private static final Pattern TEXT = Pattern.compile("(?i)\\s*+(text/|[^;]*[/+](json|xml)\\s*+(;|$))");

    private ContentTypes() {}

    /** Whether the headers declare text. A body with an encoding such as gzip is not text. */
    static boolean isText(@Nullable String type, @Nullable String encoding) {
        if (type == null) return false;
        if (encoding != null && !encoding.equalsIgnoreCase("identity") && !encoding.equalsIgnoreCase("utf-8"))
            return false;
        return TEXT.matcher(type).lookingAt() || charsetOf(type) != null;
    }

    static @Nullable String charsetOf(@Nullable String type) {
        if (type == null) return null;
        Matcher charset = findCharset(type);
        return charset == null ? null : valueOf(charset);
    }

    /** Corrects the charset, if there is one, to that of stored text. */
    static String inUtf8(String type) {
        Matcher charset = findCharset(type);
        return charset == null || valueOf(charset).equalsIgnoreCase("utf-8")
                ? type
                : type.substring(0, charset.start()) + ";charset=utf-8" + type.substring(charset.end());
    }

    private static @Nullable Matcher findCharset(String type) {
        Matcher parameter = PARAMETER.matcher(type);
        while (parameter.find()) {
            if (parameter.group("name").equalsIgnoreCase("charset")) return parameter;
        }
        return null;
    }

    private static String valueOf(Matcher parameter) {
        String quoted = parameter.group("quoted");
        return quoted == null
                ? parameter.group("token")
                : ESCAPE.matcher(quoted).replaceAll("$1").strip();
    }
}
