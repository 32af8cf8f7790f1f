package org.larchmq.jms.internal.net;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Says that another kind of server has answered the handshake, and which kind it seems to be. */
final class NotABroker extends IOException {
    private static final int SHOWN_CHARACTERS = 40;
    private static final int TLS_ALERT = 0x15;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR_VERSION = 3;

    private NotABroker(String what, Exception cause) {
        super(what, cause);
    }

    /**
     * Describes an answer that is no broker's by its first bytes.
     *
     * @param cause why the answer could not be read as a frame; null for none
     */
    static NotABroker of(byte[] start, Exception cause) {
        return new NotABroker("it answered with " + describe(start), cause);
    }

    private static String describe(byte[] start) {
        String text = new String(start, StandardCharsets.ISO_8859_1);
        String upper = text.toUpperCase(Locale.ROOT);
        if (upper.startsWith("HTTP/") || upper.contains("<HTML") || upper.contains("<!DOCTYPE HTML")) {
            return "an HTTP response, as web servers do (" + firstLine(text) + ")";
        }
        if (isTls(start)) return "TLS; write tls:// instead of tcp://";
        if (text.startsWith("SSH-")) return "an SSH banner (" + firstLine(text) + ")";
        if (text.startsWith("AMQP")) return "AMQP, as RabbitMQ and others do";
        if (text.contains("ActiveMQ")) return "OpenWire, as ActiveMQ does";
        if (text.startsWith("-ERR") || text.startsWith("+OK")) return "a line of text (" + firstLine(text) + ")";
        if (text.startsWith("220 ") || text.startsWith("220-")) return "the greeting of a mail or FTP server";
        return isPrintable(text) ? "a line of text (" + firstLine(text) + ")" : "bytes that are not a LarchMQ frame";
    }

    private static boolean isTls(byte[] start) {
        return start.length >= 2
                && (start[0] == TLS_ALERT || start[0] == TLS_HANDSHAKE)
                && start[1] == TLS_MAJOR_VERSION;
    }

    private static String firstLine(String text) {
        String line = text.lines().findFirst().orElse("");
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < Math.min(line.length(), SHOWN_CHARACTERS); i++) {
            char c = line.charAt(i);
            shown.append(c >= ' ' && c < 0x7F ? c : '?');
        }
        return shown.toString();
    }

    private static boolean isPrintable(String text) {
        if (text.isEmpty()) return false;
        return text.chars().allMatch(c -> c >= ' ' && c < 0x7F || c == '\r' || c == '\n' || c == '\t');
    }
}
