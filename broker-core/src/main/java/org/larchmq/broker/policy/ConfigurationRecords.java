package org.larchmq.broker.policy;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.LossPrevention;
import org.larchmq.broker.state.AccessRecords;

/**
 * Stores configured values in the log, as text records that every release preserves and earlier ones ignore.
 *
 * <pre>
 * | key                        | value                                                  |
 * | configured/SETTING/PATTERN | what a rule sets                                       |
 * | configured/SETTING/        | a value for all destinations, or a bound of the store  |
 * | configured/SETTING/auto    | the automatic value of a bound of the store            |
 * </pre>
 */
@NullMarked
final class ConfigurationRecords {
    private static final String PREFIX = "configured/";

    /** The values that delete the least. */
    private static final Map<DestinationSetting<?>, String> SAFEST = Map.of(
            DestinationSettings.RETENTION_TIME, "36500d",
            DestinationSettings.DEDUPLICATION_WINDOW, "10000000",
            DestinationSettings.RETENTION_SIZE, "1024TiB");

    private ConfigurationRecords() {}

    static String key(String setting, String pattern) {
        return PREFIX + setting + "/" + pattern;
    }

    static Map<String, String> read(AccessRecords records) {
        return new TreeMap<>(records.under(PREFIX));
    }

    /** Returns the records of those configured values that decide how long data is kept. */
    static Map<String, String> encode(BrokerSettings.Destinations configured) {
        Map<String, String> records = new TreeMap<>();
        encode("", configured.ofAll(), records);
        configured.rules().values().forEach((pattern, values) -> encode(pattern.toString(), values, records));
        return records;
    }

    private static void encode(String pattern, Map<DestinationSetting<?>, String> values, Map<String, String> into) {
        values.forEach((setting, text) -> {
            if (LossPrevention.SETTINGS.contains(setting)) into.put(key(setting.name(), pattern), text);
        });
    }

    /**
     * Returns the destination settings among the records. A record of a later release must neither prevent a rollback nor release
     * data: an unreadable value counts as the one that deletes the least, and a record with an unreadable pattern gives that value
     * to every rule.
     */
    static BrokerSettings.Destinations decode(Map<String, String> records) {
        Map<DestinationSetting<?>, String> ofAll = new HashMap<>();
        TreeMap<DestinationPattern, Map<DestinationSetting<?>, String>> rules = new TreeMap<>();
        Map<DestinationSetting<?>, String> ofUnknownDestinations = new HashMap<>();
        records.forEach((key, text) -> {
            for (DestinationSetting<?> setting : LossPrevention.SETTINGS) {
                String prefix = key(setting.name(), "");
                if (!key.startsWith(prefix)) continue;
                String pattern = key.substring(prefix.length());
                try {
                    Map<DestinationSetting<?>, String> values = pattern.isEmpty()
                            ? ofAll
                            : rules.computeIfAbsent(DestinationPattern.parse(pattern), absent -> new HashMap<>());
                    values.put(setting, canonicalOrSafest(setting, text));
                } catch (IllegalArgumentException unreadablePattern) {
                    ofUnknownDestinations.put(setting, safest(setting));
                }
            }
        });
        ofAll.putAll(ofUnknownDestinations);
        rules.values().forEach(values -> values.putAll(ofUnknownDestinations));
        return new BrokerSettings.Destinations(true, ofAll, new DestinationRules(rules));
    }

    private static String canonicalOrSafest(DestinationSetting<?> setting, String text) {
        try {
            return setting.canonical(text);
        } catch (IllegalArgumentException unreadable) {
            return safest(setting);
        }
    }

    private static String safest(DestinationSetting<?> setting) {
        return setting.canonical(SAFEST.getOrDefault(setting, setting.defaultText()));
    }

    /** Returns a bound of the store; 0 if there is no record, and {@link Long#MAX_VALUE} if it is unreadable. */
    static long decodeBound(@Nullable String text) {
        try {
            return text == null ? 0 : Long.parseLong(text);
        } catch (NumberFormatException unreadable) {
            return Long.MAX_VALUE;
        }
    }

    /** Appends the differences. Removals come last, so that an interruption forgets nothing that is not replaced. */
    static void write(Map<String, String> wanted, AccessRecords records, Journal journal) {
        Map<String, String> stored = read(records);
        wanted.forEach((key, value) -> {
            if (!value.equals(stored.get(key))) journal.append(new AccessChanged(key, value));
        });
        for (String key : stored.keySet()) if (!wanted.containsKey(key)) journal.append(new AccessChanged(key, ""));
    }
}
