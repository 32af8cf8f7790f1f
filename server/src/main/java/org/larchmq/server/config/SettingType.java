package org.larchmq.server.config;

import java.util.Locale;
import org.larchmq.broker.settings.BrokerSettings.Flush;
import org.larchmq.broker.settings.HalfSettings.Undecided;
import org.larchmq.broker.settings.TlsSettings.ClientCertificates;
import org.larchmq.message.Compression;
import org.larchmq.message.NameSyntax;
import org.larchmq.message.TextValues;
import org.larchmq.message.Units;

/** What a setting's value may be, and how its text is read. */
public enum SettingType {
    TEXT("text"),
    LIST("list"),
    WHOLE_NUMBER("whole number"),
    SWITCH("true or false"),
    SIZE("size"),
    DURATION("duration"),
    DURATIONS("durations"),
    FLUSH("sync or async"),
    NAMES("literal or activemq"),
    UNDECIDED("deadLetter, keep or rollback"),
    CERTIFICATES("no, asked or required"),
    COMPRESSIONS("none, lz4, zstd or lz4,zstd");

    private final String words;

    SettingType(String words) {
        this.words = words;
    }

    /** Whether a YAML sequence may be given in place of comma-separated text. */
    boolean isList() {
        return this == LIST || this == DURATIONS || this == COMPRESSIONS;
    }

    /** For documentation. */
    public String words() {
        return words;
    }

    /**
     * @return String, Long, Boolean, Long of bytes, Long of milliseconds, String, {@link Flush}, {@link
     *     Undecided}, {@link ClientCertificates}, or Long of a set, by type
     * @throws IllegalArgumentException saying what is expected, without a subject
     */
    Object parse(String text) {
        switch (this) {
            case TEXT:
                if (text.isBlank()) throw new IllegalArgumentException("must not be empty");
                return text;
            case LIST:
                if (TextValues.list(text).isEmpty()) throw new IllegalArgumentException("must not be empty");
                return text;
            case WHOLE_NUMBER:
                return TextValues.wholeNumber(text);
            case SWITCH:
                return TextValues.bool(text);
            case SIZE:
                return Units.sizeBytes(text);
            case DURATION:
                return Units.durationMillis(text);
            case DURATIONS:
                for (String duration : TextValues.list(text)) Units.durationMillis(duration);
                return text;
            case NAMES:
                return NameSyntax.parse(text);
            case FLUSH:
                for (Flush flush : Flush.values()) {
                    if (TextValues.isKeyword(text, flush.name())) return flush;
                }
                throw new IllegalArgumentException("must be sync or async");
            case UNDECIDED:
                for (Undecided undecided : Undecided.values()) {
                    if (TextValues.isKeyword(text, undecided.text())) return undecided;
                }
                throw new IllegalArgumentException("must be deadLetter, keep or rollback");
            case CERTIFICATES:
                if (TextValues.isKeyword(text, "false")) return ClientCertificates.NO; // YAML 1.1 tools rewrite "no"
                for (ClientCertificates shown : ClientCertificates.values()) {
                    if (TextValues.isKeyword(text, shown.name())) return shown;
                }
                throw new IllegalArgumentException("must be no, asked or required");
            case COMPRESSIONS:
                try {
                    return (long) Compression.set(text);
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException("must be none, lz4, zstd, or lz4,zstd", e);
                }
            default:
                throw new AssertionError("no rule for " + this);
        }
    }

    /** Returns booleans and keywords in their documented spelling, and other values as they were written. */
    String normalized(String text) {
        Object value = parse(text);
        return value instanceof Boolean || value instanceof Enum ? format(value) : text;
    }

    /** The text that {@link #parse} reads as this value. */
    String format(Object value) {
        if (this == SIZE) return Units.size(((Number) value).longValue());
        if (this == DURATION) return Units.duration(((Number) value).longValue());
        if (value instanceof Flush || value instanceof ClientCertificates) {
            return ((Enum<?>) value).name().toLowerCase(Locale.ROOT);
        }
        if (value instanceof NameSyntax names) return names.text();
        if (this == UNDECIDED) return ((Undecided) value).text();
        if (this == COMPRESSIONS) return Compression.text(((Number) value).intValue());
        return value.toString();
    }
}
