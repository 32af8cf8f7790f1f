package org.larchmq.bench.support;

import java.time.Duration;
import org.larchmq.message.Units;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Durations as people write them: as in settings; a bare number is seconds. */
public final class DurationConverter implements ITypeConverter<Duration> {

    @Override
    public Duration convert(String text) {
        try {
            return Duration.ofMillis(Units.durationMillis(text.matches("\\d+") ? text + "s" : text));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' " + e.getMessage());
        }
    }
}
