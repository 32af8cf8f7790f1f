package org.larchmq.broker.policy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.SettingEntry.SettingChanged;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.MisreadNames;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.RunTimeSettings;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Changes what is set for destinations while the broker runs, by entries of the log. Shard thread only. */
public final class SettingChanges {
    /** Values that can be set at run time. */
    public static final int MOST = DestinationRules.MAX_RUN_TIME_VALUES;

    /** The last values of {@link #MOST}, which only operators can set. */
    private static final int RESERVED = 1_000;

    private static final Set<String> DEPEND_ON_PLACEMENT = Set.of(
            DestinationSettings.EXCLUSIVE.name(),
            DestinationSettings.COPY_TO.name(),
            DestinationSettings.REDIRECT_TO.name(),
            DestinationSettings.READ_ONLY.name(),
            DestinationSettings.LAST_VALUE_KEY.name(),
            DestinationSettings.DELETE_UNUSED_AFTER.name(),
            DestinationSettings.DEAD_LETTER_QUEUE.name(),
            DestinationSettings.EXPIRY_QUEUE.name());

    private final RunTimeSettings current;
    private final Journal journal;
    private final DestinationPolicy policy;
    private Runnable precondition = () -> {};
    private ObjIntConsumer<String> levelCheck = (feature, level) -> {};
    private Supplier<List<String>> conflicts = List::of;
    private Runnable listener;
    private Consumer<String> nameListener = name -> {};

    public SettingChanges(RunTimeSettings current, Journal journal, DestinationPolicy policy) {
        this.current = current;
        this.journal = journal;
        this.policy = policy;
    }

    /** @param changed told after each change */
    public void onChange(Runnable changed) {
        listener = changed;
    }

    /** @param changed told the name of each changed setting, without that of its subscription, before the change is committed */
    public void onChangeOf(Consumer<String> changed) {
        nameListener = nameListener.andThen(changed);
    }

    /** What counts now. */
    public DestinationPolicy policy() {
        return policy;
    }

    /** What was set at run time, by pattern and setting. */
    public Map<String, Map<String, String>> current() {
        return current.values();
    }

    /**
     * Sets a value for the destinations that a pattern names.
     *
     * @throws IllegalArgumentException a sentence about a pattern, setting or value that is none
     * @throws ProtocolException LIMIT_REACHED
     */
    public void set(String pattern, String name, String value) {
        String canonical = check(pattern, name, value);
        append(new SettingChanged(pattern, DestinationSettings.find(name).name(), canonical));
    }

    /**
     * Pauses or resumes one destination or subscription. A pause always gets its own setting, so that it outlasts the pause of a
     * wider pattern. A resume leaves a setting only if another rule would keep up the pause.
     *
     * @param isPaused whether the settings now in force pause it
     * @param mayUseReserve whether a new setting may take the room that is kept for operators
     */
    public void setPaused(String pattern, String name, boolean pause, BooleanSupplier isPaused, boolean mayUseReserve) {
        String own = current().getOrDefault(pattern, Map.of()).get(name);
        if (pause ? Boolean.parseBoolean(own) : !isPaused.getAsBoolean()) return;
        if (own == null && !mayUseReserve) checkRoomOutsideReserve();
        if (own != null && !pause) unset(pattern, name);
        if (pause || isPaused.getAsBoolean()) set(pattern, name, Boolean.toString(pause));
    }

    /** Throws what {@link #set} would, and changes nothing. Returns the value in its canonical spelling. */
    public String check(String pattern, String givenName, String value) {
        DestinationPattern.parse(pattern);
        DestinationSetting<?> setting = DestinationSettings.find(givenName);
        String name = setting.name();
        String canonical = setting.canonical(value);
        MisreadNames.refusal(setting, value)
                .or(() -> policy.whyIneffective(DestinationPattern.parse(pattern), setting, value))
                .or(() -> policy.whyMisleading(DestinationPattern.parse(pattern), setting, value))
                .ifPresent(why -> {
                    throw new IllegalArgumentException(why);
                });
        if (current.size() >= MOST
                && !current.values().getOrDefault(pattern, Map.of()).containsKey(name)) {
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "there are already " + MOST
                            + " run-time destination settings; combine them with a pattern, or move them to rules in the"
                            + " configuration file");
        }
        int level = SettingCompatibility.requiredLevel(pattern, name, canonical);
        String feature = "setting " + name + "=" + value + " for " + pattern;
        journal.require(level, feature);
        levelCheck.accept(feature, level);
        checkPlacement(pattern, List.of(name), canonical);
        return canonical;
    }

    /** @param finder describes the settings in force that the placement of their destinations defeats */
    public void findConflictsWith(Supplier<List<String>> finder) {
        conflicts = finder;
    }

    private void checkPlacement(String pattern, List<String> names, String value) {
        List<String> added = addedFindings(pattern, names, value, conflicts);
        if (!added.isEmpty()) throw new IllegalArgumentException(added.get(0));
    }

    /** Returns what a check of the placement would find after a valid change, but does not find now. */
    public List<String> addedFindings(String pattern, List<String> names, String value, Supplier<List<String>> check) {
        if (names.stream().map(SettingChanges::baseName).noneMatch(DEPEND_ON_PLACEMENT::contains)) return List.of();
        List<String> added = new ArrayList<>(policy.supposing(pattern, valuesAfter(pattern, names, value), check));
        if (!added.isEmpty()) added.removeAll(check.get());
        return added;
    }

    private static String baseName(String name) {
        return DestinationSettings.find(name).base().name();
    }

    /** @param value empty to unset the settings */
    private Map<String, String> valuesAfter(String pattern, List<String> names, String value) {
        Map<String, String> changed = new HashMap<>(current.values().getOrDefault(pattern, Map.of()));
        if (value.isEmpty()) names.forEach(changed::remove);
        else names.forEach(name -> changed.put(name, value));
        return changed;
    }

    /** @throws ProtocolException LIMIT_REACHED when one more value would come out of the operators' reserve */
    public void checkRoomOutsideReserve() {
        if (current.size() < MOST - RESERVED) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "there are " + current.size()
                        + " run-time destination settings, and the rest are reserved for operators; resume"
                        + " destinations that are paused, or ask an operator");
    }

    /**
     * Takes back what was set for a pattern.
     *
     * @param name empty for everything
     * @throws IllegalArgumentException a sentence that says what is set instead
     */
    public void unset(String pattern, String name) {
        for (String each : checkUnset(pattern, name)) append(new SettingChanged(pattern, each, ""));
    }

    /** Throws what {@link #unset} would, and changes nothing. Returns the names of the settings that it would remove. */
    public List<String> checkUnset(String pattern, String givenName) {
        Map<String, String> values = current.values().get(pattern);
        DestinationSetting<?> setting = givenName.isEmpty() ? null : DestinationSettings.find(givenName);
        if (setting != null && setting.isOfSubscription() && (values == null || !values.containsKey(setting.name())))
            throw new IllegalArgumentException(setting.base() + " was not set for "
                    + setting.subscription().orElseThrow() + " of '" + pattern
                    + "' at run time; `larchmq subscription settings` shows where its value comes from");
        if (values == null) {
            DestinationPattern.parse(pattern);
            throw new IllegalArgumentException("nothing was set for '" + pattern
                    + "' at run time; `larchmq destination settings` lists the run-time settings");
        }
        String name = setting == null ? "" : setting.name();
        if (!name.isEmpty() && !values.containsKey(name)) {
            throw new IllegalArgumentException(name + " was not set for '" + pattern + "' at run time; name one of "
                    + String.join(", ", values.keySet()));
        }
        List<String> names = name.isEmpty() ? List.copyOf(values.keySet()) : List.of(name);
        checkPlacement(pattern, names, "");
        return names;
    }

    /**
     * Describes the retained messages that a valid change would keep for less long; empty if there are none.
     *
     * @param value empty to unset the settings
     */
    public String describeLoss(String pattern, List<String> names, String value, List<Retention> retentions) {
        if (names.stream().noneMatch(name -> name.startsWith("retention."))) return "";
        Map<String, String> values = valuesAfter(pattern, names, value);
        DestinationPattern parsed = DestinationPattern.parse(pattern);
        List<Destination> candidates = retentions.stream()
                .filter(each -> each.messages() > 0)
                .map(Retention::destination)
                .filter(each -> parsed.matches(each.isTopic(), each.name()))
                .toList();
        List<Destination> losing = policy.retainingLessWith(pattern, values, candidates);
        if (losing.isEmpty()) return "";
        long messages =
                losing.stream().mapToLong(each -> each.retention().messages()).sum();
        return "this shortens the retention of "
                + Views.address(losing.get(0).isTopic(), losing.get(0).name())
                + (losing.size() > 1 ? " and " + (losing.size() - 1) + " more" : "") + ", with " + messages
                + (messages == 1 ? " retained message" : " retained messages");
    }

    /** Like {@link #describeLoss}, but judges by the rules alone, for destinations that only other shards know. */
    public boolean mayShortenRetention(String pattern, List<String> names, String value) {
        return names.stream().anyMatch(name -> name.startsWith("retention."))
                && policy.mayRetainLessWith(pattern, valuesAfter(pattern, names, value));
    }

    /** Like {@link #describeLoss}, for the backlogs that would get another last-value key. */
    public String describeSuperseding(
            String pattern, List<String> names, String value, Collection<Destination> destinations) {
        if (!names.contains(DestinationSettings.LAST_VALUE_KEY.name())) return "";
        Map<Destination, Optional<String>> before = new LinkedHashMap<>();
        for (Destination each : destinations) {
            if (each.kind() == DestinationKind.QUEUE && each.unsettledMessages() > 1) before.put(each, keyOf(each));
        }
        List<Destination> losing = policy.supposing(
                pattern,
                valuesAfter(pattern, names, value),
                () -> before.keySet().stream()
                        .filter(each -> keyOf(each).isPresent() && !keyOf(each).equals(before.get(each)))
                        .toList());
        if (losing.isEmpty()) return "";
        return "this deletes all but the newest message of each key in "
                + Views.address(false, losing.get(0).name())
                + (losing.size() > 1 ? " and " + (losing.size() - 1) + " more" : "") + ", with "
                + losing.stream().mapToLong(Destination::unsettledMessages).sum() + " messages";
    }

    /** Whether a change gives a pattern another last-value key. */
    public boolean givesNewKey(String pattern, List<String> names, String value) {
        if (!names.contains(DestinationSettings.LAST_VALUE_KEY.name())) return false;
        Supplier<Optional<String>> key =
                () -> policy.of(false, DestinationPattern.parse(pattern).name(), DestinationSettings.LAST_VALUE_KEY);
        Optional<String> after = policy.supposing(pattern, valuesAfter(pattern, names, value), key);
        return after.isPresent() && !after.equals(key.get());
    }

    private Optional<String> keyOf(Destination queue) {
        return policy.of(false, queue.name(), DestinationSettings.LAST_VALUE_KEY);
    }

    private void append(SettingChanged change) {
        precondition.run();
        journal.append(change);
        applied(Set.of(change.setting()));
    }

    /** Sets a check that may reject each change by throwing. */
    public void beforeChange(Runnable check) {
        precondition = check;
    }

    /** Sets a check that throws unless the other shards, which copy every setting, have a feature level. */
    public void requireLevelOfShards(ObjIntConsumer<String> check) {
        levelCheck = check;
    }

    /** Puts the named settings into effect after log entries have changed them. */
    public void applied(Set<String> names) {
        policy.catchUp();
        names.stream().map(SettingChanges::baseName).distinct().forEach(nameListener);
        if (listener != null) listener.run();
    }
}
