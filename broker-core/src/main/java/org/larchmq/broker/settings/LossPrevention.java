package org.larchmq.broker.settings;

import static org.larchmq.broker.settings.DestinationSettings.DEDUPLICATION_WINDOW;
import static org.larchmq.broker.settings.DestinationSettings.EXPIRY_QUEUE;
import static org.larchmq.broker.settings.DestinationSettings.LAST_VALUE_KEY;
import static org.larchmq.broker.settings.DestinationSettings.LIMIT_AGE;
import static org.larchmq.broker.settings.DestinationSettings.LIMIT_BYTES;
import static org.larchmq.broker.settings.DestinationSettings.LIMIT_MESSAGES;
import static org.larchmq.broker.settings.DestinationSettings.NO_LIMIT;
import static org.larchmq.broker.settings.DestinationSettings.RETENTION_SIZE;
import static org.larchmq.broker.settings.DestinationSettings.RETENTION_TIME;
import static org.larchmq.broker.settings.DestinationSettings.TIME_TO_LIVE;
import static org.larchmq.broker.settings.DestinationSettings.WHEN_FULL;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.DestinationSettings.WhenFull;

/** Compares two sets of values for one destination, and finds the changes that would delete data. */
@NullMarked
public final class LossPrevention {
    /** The settings that decide how long data is kept. */
    public static final List<DestinationSetting<?>> SETTINGS = List.of(
            RETENTION_TIME,
            RETENTION_SIZE,
            DEDUPLICATION_WINDOW,
            TIME_TO_LIVE,
            EXPIRY_QUEUE,
            LIMIT_MESSAGES,
            LIMIT_BYTES,
            LIMIT_AGE,
            WHEN_FULL,
            LAST_VALUE_KEY,
            BacklogLimits.BOUND);

    private final Map<String, String> former;
    private final Map<String, String> current;

    /** Both maps have the texts of settings by name. A missing one has its default. */
    public LossPrevention(Map<String, String> former, Map<String, String> current) {
        this.former = former;
        this.current = current;
    }

    /** Returns the settings that must keep their former values. */
    public Set<DestinationSetting<?>> settingsToKeep(boolean isTopic, boolean hasBoundedSubscription) {
        Set<DestinationSetting<?>> kept = new HashSet<>();
        // none means unlimited in one retention setting but off in both, so they are kept as a pair
        if (shortensRetention()) {
            kept.addAll(List.of(RETENTION_TIME, RETENTION_SIZE));
        }
        if (shrinks(DEDUPLICATION_WINDOW)) kept.add(DEDUPLICATION_WINDOW);
        if (shrinks(TIME_TO_LIVE)) kept.add(TIME_TO_LIVE);
        if (value(current, EXPIRY_QUEUE).isEmpty()) kept.add(EXPIRY_QUEUE);
        if (!isTopic && value(current, LAST_VALUE_KEY).isPresent()) kept.add(LAST_VALUE_KEY);
        if (isTopic && shrinks(BacklogLimits.BOUND)) kept.add(BacklogLimits.BOUND);
        boolean dropsOldest = isTopic && value(current, WHEN_FULL) == WhenFull.DROP_OLDEST;
        if (dropsOldest) kept.add(WHEN_FULL);
        if (dropsOldest || (hasBoundedSubscription && value(current, BacklogLimits.BOUND) != NO_LIMIT)) {
            for (var limit : List.of(LIMIT_MESSAGES, LIMIT_BYTES, LIMIT_AGE)) if (shrinks(limit)) kept.add(limit);
        }
        kept.removeIf(setting -> value(former, setting).equals(value(current, setting)));
        return kept;
    }

    public boolean shortensRetention() {
        return retains(former) && (!retains(current) || shrinks(RETENTION_TIME) || shrinks(RETENTION_SIZE));
    }

    private static boolean retains(Map<String, String> values) {
        return value(values, RETENTION_TIME) != NO_LIMIT || value(values, RETENTION_SIZE) != NO_LIMIT;
    }

    private boolean shrinks(DestinationSetting<? extends Number> setting) {
        return value(current, setting).longValue() < value(former, setting).longValue();
    }

    private static <T> T value(Map<String, String> values, DestinationSetting<T> setting) {
        return setting.read(values.getOrDefault(setting.name(), setting.defaultText()));
    }
}
