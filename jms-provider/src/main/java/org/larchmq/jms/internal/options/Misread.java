package org.larchmq.jms.internal.options;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.larchmq.wire.Protocol;

/** Explains URIs that are wrong in a usual way, or that belong to another provider. Its results are shown for redacted URIs only. */
final class Misread {
    static final String UNENCODED =
            "user and password before '@' must be percent-encoded where they have one of / ? # @"
                    + " , ( ) or %: for example %2F for / and %40 for @";
    static final String IN_MASKED_PART =
            "the part shown as *** is invalid: a password must be percent-encoded where it has one of"
                    + " & ; / ? # @ , ( ) or % (for example %26 for &), must be the same for all brokers, and may be followed only by known options";

    private static final Pattern ANY_SCHEME = Pattern.compile("\\s*([A-Za-z][A-Za-z0-9+.-]*)://.*", Pattern.DOTALL);
    private static final Pattern TLS_SCHEME = Pattern.compile(".*(?:ssl|tls).*|amqps|https|wss");

    private static final Pattern CUT_OFF =
            Pattern.compile("[a-z]+://[^:@/?,]*:(?!\\d{1,5}(?:[/?]|$)).*@.*", Pattern.DOTALL);

    private Misread() {}

    /** Whether there is a '/' or '?' in what looks like a password. */
    static boolean isPasswordCutOff(String uri) {
        return CUT_OFF.matcher(uri).matches();
    }

    static boolean hasScheme(String uri) {
        return ANY_SCHEME.matcher(uri).matches();
    }

    /** Explains a URI that begins with another scheme. */
    static String scheme(String uri) {
        String must = "must begin with " + LarchUri.SCHEME + " at character 1";
        Matcher matcher = ANY_SCHEME.matcher(uri);
        if (!matcher.matches()) return must + ", as in " + LarchUri.SCHEME + example(uri) + ", or with failover:";
        String scheme = matcher.group(1).toLowerCase(Locale.ROOT);
        String instead = LarchUri.SCHEME + uri.substring(matcher.end(1) + "://".length());
        if (TLS_SCHEME.matcher(scheme).matches()) {
            return must + ", not with " + scheme + ": LarchMQ has its own protocol; for TLS write "
                    + LarchUri.TLS_SCHEME + instead.substring(LarchUri.SCHEME.length())
                    + " with the port of a LarchMQ broker for TLS, usually " + Protocol.DEFAULT_TLS_PORT;
        }
        return must + ", not with " + scheme + ": LarchMQ has its own protocol; write " + instead
                + " with the port of a LarchMQ broker, usually " + Protocol.DEFAULT_PORT;
    }

    private static String example(String uri) {
        boolean isHost = uri.matches("[A-Za-z0-9.-]+(:\\d{1,5})?");
        return isHost ? uri : "localhost:" + Protocol.DEFAULT_PORT;
    }

    static String path(String uri, int slash) {
        if (isPasswordCutOff(uri)) return UNENCODED;
        return "only '?' and options can follow the port, at character " + (slash + 1);
    }

    static boolean isList(String uri) {
        int question = uri.indexOf('?');
        String brokers = question < 0 ? uri : uri.substring(0, question);
        return brokers.indexOf(',', brokers.lastIndexOf('@') + 1) >= 0 || brokers.matches("(?s).*,\\s*[A-Za-z+]+://.*");
    }

    /** Explains a list of brokers without {@code failover:}. */
    static String list(String shown) {
        int question = shown.indexOf('?');
        String options = question < 0 ? "" : shown.substring(question);
        String brokers = Stream.of(
                        shown.substring(0, shown.length() - options.length()).split(","))
                .map(String::trim)
                .map(broker -> hasScheme(broker) ? broker : LarchUri.SCHEME + broker)
                .collect(Collectors.joining(","));
        return "several brokers are listed as " + LarchUri.FAILOVER + "(" + brokers + ")" + options
                + ", which fails over between them";
    }
}
