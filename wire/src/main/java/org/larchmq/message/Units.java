package org.larchmq.message;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats the sizes and durations of settings, URLs and commands. Units are case-insensitive, and only 0 needs
 * none.
 *
 * <p>Size units are powers of 1024, as in JVM options: {@code 10M}, {@code 10MB}, {@code 10Mi} and {@code 10MiB} are
 * equal. A duration is ISO 8601 ({@code PT90M}), or numbers with units in descending order ({@code 1.5h}, {@code 1h30min}).
 */
public final class Units {
    private static final Scale SIZES = new Scale(
            "a size such as 16MiB (B, KiB, MiB, GiB or TiB)",
            new Unit("B", 1, "byte", "bytes"),
            new Unit("KiB", 1L << 10, "k", "kb", "ki"),
            new Unit("MiB", 1L << 20, "m", "mb", "mi"),
            new Unit("GiB", 1L << 30, "g", "gb", "gi"),
            new Unit("TiB", 1L << 40, "t", "tb", "ti"));
    private static final Scale DURATIONS = new Scale(
            "a duration such as 100ms (ms, s, min, h or d)",
            new Unit("ms", 1, "msec", "millis", "millisecond", "milliseconds"),
            new Unit("s", 1_000, "sec", "secs", "second", "seconds"),
            new Unit("min", 60_000, "m", "mins", "minute", "minutes"),
            new Unit("h", 3_600_000, "hr", "hrs", "hour", "hours"),
            new Unit("d", 86_400_000, "day", "days"));

    /** Accepted as input only: durations are formatted in days. */
    private static final Unit WEEK = new Unit("w", 7 * 86_400_000L, "week", "weeks");

    private static final Pattern QUANTITY = Pattern.compile("(\\d{1,30}(?:\\.\\d{1,9})?)\\h*([A-Za-z]{0,12})\\h*");

    private Units() {}

    private record Unit(String name, long factor, List<String> aliases) {
        Unit(String name, long factor, String... aliases) {
            this(name, factor, List.of(aliases));
        }

        boolean isNamed(String text) {
            return name.equalsIgnoreCase(text) || aliases.contains(text.toLowerCase(Locale.ROOT));
        }
    }

    /** @param units smallest first, each a whole multiple of the one before */
    private record Scale(String expected, List<Unit> units) {
        Scale(String expected, Unit... units) {
            this(expected, List.of(units));
        }

        long factor(String name) {
            for (Unit unit : units) if (unit.isNamed(name)) return unit.factor;
            throw invalid(name.isEmpty() ? "has no unit" : "has the unknown unit '" + name + "'");
        }

        IllegalArgumentException invalid(String problem) {
            return new IllegalArgumentException(problem + "; it must be " + expected);
        }

        IllegalArgumentException malformed() {
            return new IllegalArgumentException("must be " + expected);
        }
    }

    /** Reads a size in bytes. @throws IllegalArgumentException saying what is expected */
    public static long sizeBytes(String text) {
        Matcher quantity = QUANTITY.matcher(text.strip());
        if (!quantity.matches()) throw SIZES.malformed();
        if (isPlainZero(quantity.group())) return 0;
        return roundedUp(scaled(quantity, SIZES.factor(quantity.group(2))));
    }

    /** Reads a duration in milliseconds. @throws IllegalArgumentException saying what is expected */
    public static long durationMillis(String text) {
        String value = text.strip();
        if (isPlainZero(value)) return 0;
        if (value.startsWith("P") || value.startsWith("p")) return isoMillis(value);
        Matcher quantity = QUANTITY.matcher(value);
        BigDecimal millis = BigDecimal.ZERO;
        long previousFactor = Long.MAX_VALUE;
        do {
            if (!quantity.lookingAt()) throw DURATIONS.malformed();
            long factor = durationFactor(quantity.group(2));
            if (factor >= previousFactor) throw DURATIONS.malformed();
            previousFactor = factor;
            millis = millis.add(scaled(quantity, factor));
            quantity.region(quantity.end(), value.length());
        } while (quantity.regionStart() < value.length());
        return roundedUp(millis);
    }

    /** Writes a size with the largest unit of which it is a multiple. */
    public static String size(long bytes) {
        return format(bytes, SIZES);
    }

    /** Writes a duration with the largest unit of which it is a multiple. */
    public static String duration(long millis) {
        return format(millis, DURATIONS);
    }

    private static boolean isPlainZero(String text) {
        return !text.isEmpty() && text.replace("0", "").isEmpty();
    }

    private static long durationFactor(String unit) {
        // An age limit of six months, read as six minutes, would discard messages.
        if (unit.equals("M")) throw DURATIONS.invalid("has the ambiguous unit 'M' (minutes or months)");
        return WEEK.isNamed(unit) ? WEEK.factor : DURATIONS.factor(unit);
    }

    private static long isoMillis(String text) {
        if (text.contains("-")) throw DURATIONS.malformed();
        try {
            return Duration.parse(text).plusNanos(999_999).toMillis();
        } catch (DateTimeException | ArithmeticException e) {
            throw DURATIONS.malformed();
        }
    }

    private static BigDecimal scaled(Matcher quantity, long factor) {
        return new BigDecimal(quantity.group(1)).multiply(BigDecimal.valueOf(factor));
    }

    /** Rounds up, because 0 disables many settings. */
    private static long roundedUp(BigDecimal value) {
        try {
            return value.setScale(0, RoundingMode.CEILING).longValueExact();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("is too large", e);
        }
    }

    private static String format(long value, Scale scale) {
        if (value == 0) return "0";
        String best = "";
        for (Unit unit : scale.units) if (value % unit.factor == 0) best = value / unit.factor + unit.name;
        return best;
    }
}
