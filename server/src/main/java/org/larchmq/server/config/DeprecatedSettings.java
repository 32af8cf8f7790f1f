package org.larchmq.server.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.RedeliveryDelays;
import org.larchmq.message.Units;
import org.larchmq.server.config.Configuration.Value;

/** Collects the deprecated exponential back-off settings and translates them to {@code redelivery.delays}. */
@NullMarked
final class DeprecatedSettings {
    private static final SettingKey DELAY =
            new SettingKey("redelivery.delay", SettingType.DURATION, "", "0", "Delay before the first redelivery.");
    private static final SettingKey MULTIPLIER = new SettingKey(
            "redelivery.delayMultiplier", SettingType.TEXT, "", "2", "Factor between successive delays.");
    private static final SettingKey MAX_DELAY =
            new SettingKey("redelivery.maxDelay", SettingType.DURATION, "", "1min", "Maximum redelivery delay.");
    private static final List<SettingKey> KEYS = List.of(DELAY, MULTIPLIER, MAX_DELAY);
    private static final long MAX_DELAY_MILLIS = 86_400_000;
    private static final int MAX_MULTIPLIER = 100;

    private final Map<SettingKey, Value> given = new LinkedHashMap<>();

    static Stream<SettingKey> allIncludingDeprecated() {
        return Stream.concat(SettingKeys.all().stream(), KEYS.stream());
    }

    static Optional<SettingKey> findIncludingDeprecated(String name) {
        return allIncludingDeprecated().filter(key -> key.name().equals(name)).findFirst();
    }

    /** Keeps the value and returns true if its setting is deprecated. */
    boolean accept(Value value) {
        if (!KEYS.contains(value.key())) return false;
        given.put(value.key(), value);
        return true;
    }

    List<Value> given() {
        return List.copyOf(given.values());
    }

    /** Returns the equivalent value of {@code redelivery.delays}: delay * multiplier^n, up to the maximum. */
    String redeliveryDelays() {
        return RedeliveryDelays.exponential(millis(DELAY), multiplier(), millis(MAX_DELAY))
                .text();
    }

    private long millis(SettingKey key) {
        long millis = Units.durationMillis(value(key).text());
        if (millis > MAX_DELAY_MILLIS) throw invalid(key, "at most " + Units.duration(MAX_DELAY_MILLIS));
        return millis;
    }

    private double multiplier() {
        String text = value(MULTIPLIER).text().strip();
        double multiplier = text.matches("\\d+(\\.\\d+)?") ? Double.parseDouble(text) : 0;
        if (multiplier < 1 || multiplier > MAX_MULTIPLIER)
            throw invalid(MULTIPLIER, "a number from 1 to " + MAX_MULTIPLIER);
        return multiplier;
    }

    private Value value(SettingKey key) {
        return given.getOrDefault(key, new Value(key, key.defaultText(), Origin.DEFAULT));
    }

    private ConfigException invalid(SettingKey key, String expected) {
        Value value = value(key);
        return new ConfigException(
                "%s: %s must be %s; it is '%s'".formatted(value.origin(), key.name(), expected, value.text()));
    }
}
