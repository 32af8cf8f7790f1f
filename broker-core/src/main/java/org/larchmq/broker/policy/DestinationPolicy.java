package org.larchmq.broker.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationRules.Rule;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.RunTimeSettings;

/**
 * Says what is set for a destination. What an administrator sets while the broker runs counts from the next question on.
 * Shard thread only.
 */
public final class DestinationPolicy {
    /** Destinations whose values are remembered; then it begins anew. */
    private static final int MOST_REMEMBERED = 10_000;

    private final BrokerSettings.Destinations configured;
    private final RunTimeSettings runTime;
    private final Map<Destination, Map<DestinationSetting<?>, Object>> remembered = new IdentityHashMap<>();
    private final Set<String> deadLetterQueues = new HashSet<>();
    private DestinationRules runTimeRules;
    private long changesSeen;
    private boolean pausesAny;

    /** @param origin where the value comes from, in the words of an operator */
    public record Effective(DestinationSetting<?> setting, String text, String origin) {}

    public DestinationPolicy(BrokerSettings.Destinations configured, RunTimeSettings runTime) {
        this.configured = configured;
        this.runTime = runTime;
        takeOver();
    }

    /** The value of a setting for a destination, now. */
    @SuppressWarnings("unchecked") // a setting is put with what it has read
    public <T> T of(Destination destination, DestinationSetting<T> setting) {
        if (changesSeen != runTime.changes()) takeOver();
        Map<DestinationSetting<?>, Object> values = remembered.get(destination);
        if (values == null) values = remember(destination);
        return (T) values.get(setting);
    }

    /** Whether a setting has a value for any destination. Reads all rules. */
    public boolean isSet(DestinationSetting<?> setting) {
        if (changesSeen != runTime.changes()) takeOver();
        for (DestinationRules rules : List.of(configured.rules(), runTimeRules)) {
            for (var values : rules.values().values()) if (values.containsKey(setting)) return true;
        }
        return configured.ofAll().containsKey(setting);
    }

    private void takeOver() {
        runTimeRules = DestinationRules.parse(runTime.values());
        changesSeen = runTime.changes();
        remembered.clear();
        findDeadLetterQueues();
        boolean pausesAll = "true".equals(configured.ofAll().get(DestinationSettings.PAUSED));
        pausesAny = pausesAll || pausesAny(configured.rules()) || pausesAny(runTimeRules);
    }

    private static boolean pausesAny(DestinationRules rules) {
        for (var values : rules.values().values())
            if ("true".equals(values.get(DestinationSettings.PAUSED))) return true;
        return false;
    }

    /** Whether a destination is paused. Asked for each turn of delivery, so it looks nothing up while nothing is paused. */
    public boolean isPaused(Destination destination) {
        if (changesSeen != runTime.changes()) takeOver();
        return pausesAny && of(destination, DestinationSettings.PAUSED);
    }

    private Map<DestinationSetting<?>, Object> remember(Destination destination) {
        if (remembered.size() >= MOST_REMEMBERED) remembered.clear();
        Map<DestinationSetting<?>, Object> values = new IdentityHashMap<>();
        for (Effective each : explain(destination.isTopic(), destination.name())) {
            values.put(each.setting, each.setting.read(each.text));
        }
        remembered.put(destination, values);
        return values;
    }

    /** Every setting of a destination, which need not exist, with its origin; in the order of the documentation. */
    public List<Effective> explain(boolean isTopic, String destination) {
        if (changesSeen != runTime.changes()) takeOver();
        Map<DestinationSetting<?>, Effective> found = new HashMap<>();
        for (DestinationSetting<?> setting : DestinationSettings.all()) {
            String ofAll = configured.ofAll().get(setting);
            if (ofAll != null) found.put(setting, new Effective(setting, ofAll, "all destinations"));
            else found.put(setting, new Effective(setting, setting.defaultText(), "default"));
        }
        take(configured.rules().of(isTopic, destination), "rule ", found);
        take(runTimeRules.of(isTopic, destination), "run time ", found);
        List<Effective> inOrder = new ArrayList<>();
        for (DestinationSetting<?> setting : DestinationSettings.all()) inOrder.add(found.get(setting));
        return inOrder;
    }

    private static void take(List<Rule> rules, String origin, Map<DestinationSetting<?>, Effective> into) {
        for (int i = rules.size() - 1; i >= 0; i--) { // the most exact one last, so that it stays
            Rule rule = rules.get(i);
            rule.values()
                    .forEach((setting, text) ->
                            into.put(setting, new Effective(setting, text, origin + rule.pattern())));
        }
    }

    /** Whether a destination is a queue for dead letters or expired messages, of any other: nothing is given up there. */
    public boolean isDeadLetterQueue(Destination destination) {
        if (changesSeen != runTime.changes()) takeOver();
        return !destination.isTopic() && deadLetterQueues.contains(destination.name());
    }

    /** The names of the queues for dead letters and expired messages, whether they exist or not. */
    public Set<String> deadLetterQueues() {
        if (changesSeen != runTime.changes()) takeOver();
        return Set.copyOf(deadLetterQueues);
    }

    private void findDeadLetterQueues() {
        deadLetterQueues.clear();
        addDeadLetterQueues(configured.ofAll());
        deadLetterQueues.add(configured
                .ofAll()
                .getOrDefault(
                        DestinationSettings.DEAD_LETTER_QUEUE, DestinationSettings.DEAD_LETTER_QUEUE.defaultText()));
        for (DestinationRules rules : List.of(configured.rules(), runTimeRules)) {
            rules.values().values().forEach(this::addDeadLetterQueues);
        }
    }

    private void addDeadLetterQueues(Map<DestinationSetting<?>, String> values) {
        String forDeadLetters = values.get(DestinationSettings.DEAD_LETTER_QUEUE);
        if (forDeadLetters != null) deadLetterQueues.add(forDeadLetters);
        String forExpired = values.get(DestinationSettings.EXPIRY_QUEUE);
        if (forExpired != null)
            DestinationSettings.EXPIRY_QUEUE.read(forExpired).ifPresent(deadLetterQueues::add);
    }
}
