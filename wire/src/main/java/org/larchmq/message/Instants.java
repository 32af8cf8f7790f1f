package org.larchmq.message;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Parses points in time: ISO 8601, the timestamps of the broker's log, Unix time, and durations relative to now. */
@NullMarked
public final class Instants {
    private static final Pattern DATE_TIME = Pattern.compile("(?<date>[-+]?\\d{4,9}-\\d\\d-\\d\\d)"
            + "(?:(?:[Tt]|\\h+)(?<time>\\d\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?))?"
            + "\\h*(?<zone>[Zz]|UTC|GMT|[-+]\\d\\d(?::?\\d\\d){0,2})?");
    private static final String AGO = " ago";
    private static final String IN = "in ";

    /** What a duration without a sign refers to. */
    public enum Direction {
        PAST,
        FUTURE
    }

    private Instants() {}

    /**
     * Parses an {@linkplain #absolute absolute} time, {@code now}, or a duration. {@code -10min} and {@code 10min ago} are
     * always in the past, {@code +10min} and {@code in 10min} in the future.
     *
     * @param now the current time, in the zone that applies to times without an offset
     * @return empty if the text is none of these
     */
    public static Optional<Instant> parse(String text, ZonedDateTime now, Direction direction) {
        return absolute(text, now.getZone()).or(() -> relative(text.strip(), now.toInstant(), direction));
    }

    /**
     * Parses a date with an optional time and offset, or Unix time in seconds (10 digits) or milliseconds (13 digits). A
     * local time that occurs twice when daylight saving ends means its first occurrence.
     */
    public static Optional<Instant> absolute(String text, ZoneId localZone) {
        String value = text.strip();
        if (value.matches("\\d{10}")) return Optional.of(Instant.ofEpochSecond(Long.parseLong(value)));
        if (value.matches("\\d{13}")) return Optional.of(Instant.ofEpochMilli(Long.parseLong(value)));
        return dateTime(value, localZone);
    }

    /** Parses a date and time that must have an offset, for values that travel to other machines. */
    public static Optional<Instant> withOffset(String text) {
        return dateTime(text.strip(), null);
    }

    private static Optional<Instant> dateTime(String text, @Nullable ZoneId localZone) {
        // Java's ZonedDateTime appends the region to the offset, which alone determines the instant.
        Matcher parts = DATE_TIME.matcher(text.replaceFirst("(Z|[-+]\\d\\d:\\d\\d)\\[[\\w/+-]+]$", "$1"));
        if (!parts.matches()) return Optional.empty();
        try {
            String offset = parts.group("zone");
            ZoneId zone = offset == null ? localZone : ZoneId.of(offset.toUpperCase(Locale.ROOT));
            if (zone == null) return Optional.empty();
            LocalDate date = LocalDate.parse(parts.group("date"));
            String time = parts.group("time");
            if (time == null) return Optional.of(date.atStartOfDay(zone).toInstant());
            if (time.matches("24[:.0]+"))
                return Optional.of(date.plusDays(1).atStartOfDay(zone).toInstant());
            return Optional.of(date.atTime(LocalTime.parse(time.replace(',', '.')))
                    .atZone(zone)
                    .toInstant());
        } catch (DateTimeException invalidField) {
            return Optional.empty();
        }
    }

    private static Optional<Instant> relative(String text, Instant now, Direction direction) {
        if (text.equalsIgnoreCase("now")) return Optional.of(now);
        if (text.startsWith("-")) return shifted(now, text.substring(1), Direction.PAST);
        if (text.startsWith("+")) return shifted(now, text.substring(1), Direction.FUTURE);
        if (text.endsWith(AGO)) return shifted(now, text.substring(0, text.length() - AGO.length()), Direction.PAST);
        if (text.startsWith(IN)) return shifted(now, text.substring(IN.length()), Direction.FUTURE);
        if (text.matches("0+")) return Optional.empty(); // could mean now or 1970
        return shifted(now, text, direction);
    }

    private static Optional<Instant> shifted(Instant now, String duration, Direction direction) {
        try {
            long millis = Units.durationMillis(duration);
            return Optional.of(direction == Direction.PAST ? now.minusMillis(millis) : now.plusMillis(millis));
        } catch (IllegalArgumentException notADuration) {
            return Optional.empty();
        }
    }
}
