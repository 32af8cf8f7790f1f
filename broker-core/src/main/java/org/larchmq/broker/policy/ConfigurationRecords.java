package org.larchmq.broker.policy;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.AccessRecords;

/**
 * Stores configured values in the log, as text records that every release preserves and earlier ones ignore.
 *
 * <pre>
 * | key                        | value                                                  |
 * | configured/SETTING/PATTERN | what a rule sets                                       |
 * | configured/SETTING/        | a value for all destinations, or a bound of the store  |
 * </pre>
 */
@NullMarked
final class ConfigurationRecords {
    private static final String PREFIX = "configured/";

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

    /** Returns the destination settings among the records. */
    static BrokerSettings.Destinations decode(Map<String, String> records) {
        Map<DestinationSetting<?>, String> ofAll = new HashMap<>();
        TreeMap<DestinationPattern, Map<DestinationSetting<?>, String>> rules = new TreeMap<>();
        records.forEach((key, text) -> {
            int slash = key.indexOf('/', PREFIX.length());
            String pattern = key.substring(slash + 1);
            try {
                DestinationSetting<?> setting = DestinationSettings.find(key.substring(PREFIX.length(), slash));
                String value = setting.canonical(text);
                Map<DestinationSetting<?>, String> values = pattern.isEmpty()
                        ? ofAll
                        : rules.computeIfAbsent(DestinationPattern.parse(pattern), absent -> new HashMap<>());
                values.put(setting, value);
            } catch (IllegalArgumentException ignored) {
                // a bound of the store, or a record of a later release, which must not prevent a rollback
            }
        });
        return new BrokerSettings.Destinations(true, ofAll, new DestinationRules(rules));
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
