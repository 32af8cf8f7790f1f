package org.larchmq.broker.policy;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.LossPrevention;
import org.larchmq.broker.settings.RetentionLimits;
import org.larchmq.broker.settings.StatedBounds;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps settings in force that have disappeared from the configuration, where their absence would delete data. The leader
 * records its configuration in the log, and the next leader compares its own with that. The missing rules are forgotten
 * once no destination depends on any of them.
 *
 * <p>A value that the configuration states applies, unless this broker's configuration differs from its cluster's. Until the
 * voters agree on it, it deletes nothing that the recorded one would keep, and is not recorded. The bounds of the store
 * may differ between brokers, so a lowered one waits only until no voter has a higher one.
 *
 * <p>Confined to the shard's event loop.
 */
@NullMarked
public final class MissingSettings {
    private static final Logger LOG = LoggerFactory.getLogger(MissingSettings.class);

    /** No heap or disk on which a broker starts gives an automatic bound below this. */
    private static final long MIN_AUTOMATIC_BOUND = 10_000;

    private final ShardState state;
    private final Journal journal;
    private final Runnable scheduleCommit;
    private final DestinationPolicy policy;
    private final Predicate<String> matchesCluster;

    /** The records of this broker's configuration, and of the bounds that are kept. */
    private final Map<String, String> configured;

    /** The records that this broker's configuration lacks; all records while it differs from its cluster's. */
    private final Map<String, String> missing;

    private final Map<Bound, String> keptBounds = new EnumMap<>(Bound.class);

    /** The bounds of the store that are in force. */
    private final Map<Bound, Long> bounds = new EnumMap<>(Bound.class);

    /** The stated bounds that are below those in force, and wait for the other voters. */
    private final Map<Bound, Long> lowered = new EnumMap<>(Bound.class);

    /** Recorded only once there is data that they bound, so that other brokers write nothing for them. */
    private final List<AutomaticBound> unrecordedBounds = new ArrayList<>();

    /** The destinations for which a missing rule prevents a loss. */
    private final Set<Destination> dependents = new LinkedHashSet<>();

    /** Destinations whose retention no recorded setting explains, as in the data of release 0.3. */
    private final Set<Destination> unexplained = new LinkedHashSet<>();

    /** The automatic bound of the retained bytes, at the size that the disk last had. */
    private long automaticBytes;

    /** Only a bound above this is recorded, since the size of some file systems changes all the time. */
    private long highestBytes;

    private boolean differsFromCluster;
    private boolean isReviewed;
    private boolean isRecorded;
    private boolean hasWarnedOfLowered;
    private boolean hasWarnedOfDisk;

    private enum Bound {
        BYTES("store.retentionMax", StatedBounds::retentionMax),
        MESSAGES("store.retentionMaxMessages", StatedBounds::retentionMaxMessages),
        IDS("store.deduplicationMaxIds", StatedBounds::deduplicationMaxIds);

        private final String setting;
        private final ToLongFunction<StatedBounds> stated;

        Bound(String setting, ToLongFunction<StatedBounds> stated) {
            this.setting = setting;
            this.stated = stated;
        }

        String key() {
            return ConfigurationRecords.key(setting, "");
        }

        String automaticKey() {
            return ConfigurationRecords.key(setting, "auto");
        }
    }

    private record AutomaticBound(String key, long value, LongSupplier usage) {}

    /**
     * Puts the missing rules into the policy at once, before anything acts on it.
     *
     * @param matchesCluster whether the settings that a cluster has in its log equal {@code destinations}
     */
    public MissingSettings(
            ShardState state,
            Journal journal,
            Runnable scheduleCommit,
            DestinationPolicy policy,
            BrokerSettings.Destinations destinations,
            Predicate<String> matchesCluster) {
        this.state = state;
        this.journal = journal;
        this.scheduleCommit = scheduleCommit;
        this.policy = policy;
        this.matchesCluster = matchesCluster;
        this.configured = ConfigurationRecords.encode(destinations);
        this.missing = ConfigurationRecords.read(state.settings().access());
        differsFromCluster = !agreesWithCluster();
        configurePolicy();
        state.retentions().forEach(retention -> unexplained.add(retention.destination()));
    }

    private boolean agreesWithCluster() {
        return state.cluster() == null || matchesCluster.test(state.cluster().settings());
    }

    private void configurePolicy() {
        if (!differsFromCluster) missing.keySet().removeAll(configured.keySet());
        Map<String, String> former = differsFromCluster ? missing : wantedRecords();
        if (hasFormerValues()) policy.fallBackTo(ConfigurationRecords.decode(former), boundedTopics());
        else policy.fallBackTo(null, Set.of());
    }

    private Set<String> boundedTopics() {
        return state.destinations().stream()
                .filter(each -> each.subscriptions().stream().anyMatch(Subscription::isBounded))
                .map(Destination::name)
                .collect(Collectors.toSet());
    }

    private boolean hasFormerValues() {
        return differsFromCluster || !missing.isEmpty();
    }

    private Map<String, String> wantedRecords() {
        Map<String, String> wanted = new TreeMap<>(missing);
        wanted.putAll(configured);
        return wanted;
    }

    /**
     * Decides which bounds of the store are kept. Call it once, before {@link #begin}.
     *
     * @param diskBytes the size of the file system
     */
    public void keepBounds(BrokerSettings.Store store, long diskBytes) {
        StatedBounds own = StatedBounds.of(store);
        boolean retains = !state.retentions().isEmpty();
        automaticBytes = RetentionLimits.DEFAULT.maxBytesOn(diskBytes);
        long maxBytes = bound(Bound.BYTES, own, automaticBytes, retains, retained(Retention::bytes));
        long maxMessages = bound(
                Bound.MESSAGES, own, RetentionLimits.DEFAULT.maxMessages(), retains, retained(Retention::messages));
        long maxIds = bound(
                Bound.IDS,
                own,
                BrokerSettings.Store.DEFAULT.deduplicationMaxIds(),
                state.deduplicationWindows().size() > 0,
                state.deduplicationWindows()::boundThatKeepsAll);
        highestBytes = maxBytes;
        boolean isAutomatic = maxBytes == automaticBytes && maxBytes != own.retentionMax();
        bounds.put(Bound.BYTES, isAutomatic ? 0 : maxBytes); // an automatic bound must follow the disk
        bounds.put(Bound.MESSAGES, maxMessages);
        bounds.put(Bound.IDS, maxIds);
    }

    /** The bound of the retained bytes that is in force, now that the file system has this size. */
    public long retentionMaxBytes(long diskBytes) {
        long value = RetentionLimits.DEFAULT.maxBytesOn(diskBytes);
        boolean isStated = configured.containsKey(Bound.BYTES.key());
        if (value != automaticBytes && !isStated) followDisk(value);
        return inForce(Bound.BYTES) == 0 ? value : inForce(Bound.BYTES);
    }

    /** As at a start, an automatic bound shrinks no further than to what is retained. */
    private void followDisk(long value) {
        LongSupplier usage = retained(Retention::bytes);
        long kept = inForce(Bound.BYTES) == 0 ? Math.min(automaticBytes, usage.getAsLong()) : inForce(Bound.BYTES);
        automaticBytes = value;
        if (value > highestBytes) {
            highestBytes = value;
            String key = Bound.BYTES.automaticKey();
            unrecordedBounds.removeIf(each -> each.key().equals(key));
            unrecordedBounds.add(new AutomaticBound(key, value, usage));
        }
        if (kept <= value) {
            bounds.put(Bound.BYTES, 0L);
            keptBounds.remove(Bound.BYTES);
            return;
        }
        bounds.put(Bound.BYTES, kept);
        keptBounds.put(Bound.BYTES, describeShrunk(Bound.BYTES, kept, value));
        if (hasWarnedOfDisk) return;
        hasWarnedOfDisk = true;
        warnOfMissing();
    }

    private static String describeShrunk(Bound bound, long kept, long value) {
        return bound.setting + "=" + kept + ", which a smaller heap or disk would lower to " + value;
    }

    /** The bound of the retained messages that is in force. */
    public long retentionMaxMessages() {
        return inForce(Bound.MESSAGES);
    }

    /** The bound of the deduplication windows that is in force. */
    public long deduplicationMaxIds() {
        return inForce(Bound.IDS);
    }

    private long inForce(Bound bound) {
        return Objects.requireNonNull(bounds.get(bound));
    }

    /** Whether a lowered bound is not in force yet. */
    public boolean awaitsVoters() {
        return !lowered.isEmpty();
    }

    /** Applies each lowered bound that no voter exceeds. */
    public void highestBoundsOfVoters(StatedBounds highest) {
        for (Bound bound : List.copyOf(lowered.keySet())) {
            long value = Objects.requireNonNull(lowered.get(bound));
            if (bound.stated.applyAsLong(highest) > value) continue;
            lowered.remove(bound);
            keptBounds.remove(bound);
            bounds.put(bound, value);
            configured.remove(bound.automaticKey());
            configured.put(bound.key(), Long.toString(value));
            isRecorded = false;
            update();
        }
        if (lowered.isEmpty() || hasWarnedOfLowered) return;
        hasWarnedOfLowered = true;
        LOG.warn("LMQ231 {}. Remedy: state the same value on all voters, and restart them", loweredWarning());
    }

    private LongSupplier retained(ToLongFunction<Retention> measure) {
        return () -> state.retentions().stream().mapToLong(measure).sum();
    }

    /**
     * A stated bound that has gone missing stays. An automatic one that has shrunk with the heap or the disk stays only as far as it
     * is used, since this broker may have no room for more.
     *
     * @param value the automatic value on this broker
     * @param isInUse whether anything is kept that it bounds
     * @param usage the lowest bound that keeps as much data as there is
     */
    private long bound(Bound bound, StatedBounds own, long value, boolean isInUse, LongSupplier usage) {
        String key = bound.key();
        String automaticKey = bound.automaticKey();
        long stated = ConfigurationRecords.decodeBound(missing.remove(key));
        long automatic = ConfigurationRecords.decodeBound(missing.remove(automaticKey));
        long used = usage.getAsLong();
        long wanted = bound.stated.applyAsLong(own);
        if (wanted != StatedBounds.UNSTATED) {
            boolean wasStated = stated > 0 && stated < Long.MAX_VALUE;
            long former = wasStated ? stated : Math.max(value, Math.min(Math.max(stated, automatic), used));
            if (wanted >= former || !hasOtherVoters()) {
                configured.put(key, Long.toString(wanted));
                return wanted;
            }
            lowered.put(bound, wanted);
            if (wasStated) configured.put(key, Long.toString(stated));
            else configured.put(automaticKey, Long.toString(Math.max(automatic, former)));
            return former;
        }
        if (stated == Long.MAX_VALUE) {
            automatic = stated; // unreadable, so only what is in use can be kept
        } else if (stated > value && isInUse) {
            keptBounds.put(bound, bound.setting + "=" + stated);
            configured.put(key, Long.toString(stated));
            return stated;
        }
        if (automatic > value && used > value) {
            long kept = Math.min(automatic, used);
            keptBounds.put(bound, describeShrunk(bound, kept, value));
            configured.put(automaticKey, Long.toString(kept)); // or each start would add room for trimming again
            return kept;
        }
        unrecordedBounds.add(new AutomaticBound(automaticKey, value, usage));
        return value;
    }

    private boolean hasOtherVoters() {
        return state.cluster() != null && state.cluster().voters().size() > 1;
    }

    private void recordAutomaticBoundsInUse() {
        for (Iterator<AutomaticBound> each = unrecordedBounds.iterator(); each.hasNext(); ) {
            AutomaticBound bound = each.next();
            if (bound.usage().getAsLong() < MIN_AUTOMATIC_BOUND) continue;
            configured.put(bound.key(), Long.toString(bound.value()));
            isRecorded = false;
            each.remove();
        }
    }

    /** Finds what depends on missing settings, and records the configuration. */
    public void begin() {
        recordAutomaticBoundsInUse();
        review();
        warnOfMissing();
    }

    private void warnOfMissing() {
        String warning = missingWarning(); // the voters may yet confirm the lowered bounds
        if (warning.isEmpty()) return;
        LOG.warn(
                "LMQ231 {}. Remedy: restore the configuration and restart. To accept the loss instead, state the new"
                        + " value, such as none, in a rule or with 'larchmq destination set'",
                warning);
    }

    public void settingChanged(String name) {
        if (LossPrevention.SETTINGS.stream().anyMatch(setting -> setting.name().equals(name))) review();
    }

    private void review() {
        unexplained.removeIf(policy::statesRetention);
        dependents.clear();
        if (hasFormerValues()) state.destinations().forEach(this::addIfDependent);
        isReviewed = true;
        update();
    }

    /** Call it for a new destination before its settings are read. */
    public void created(Destination destination) {
        update();
        if (hasFormerValues()) addIfDependent(destination);
    }

    private void addIfDependent(Destination destination) {
        if (!destination.kind().isTemporary() && !policy.kept(destination).isEmpty()) dependents.add(destination);
    }

    /** Notices that the cluster has adopted this broker's configuration, and repeats a write that found the disk full. */
    public void checkpointed(SettingChanges changes) {
        recordAutomaticBoundsInUse();
        if (differsFromCluster && agreesWithCluster()) {
            differsFromCluster = false;
            configurePolicy();
            state.settings().invalidate();
            changes.applied(LossPrevention.SETTINGS.stream()
                    .map(DestinationSetting::name)
                    .collect(Collectors.toSet()));
        }
        update();
    }

    /** Forgets missing rules that are no longer needed, and writes what the log lacks. */
    private void update() {
        if (!isReviewed || differsFromCluster) return;
        if (!missing.isEmpty() && dependents.stream().allMatch(Destination::isGone)) {
            missing.clear();
            policy.fallBackTo(null, Set.of());
            isRecorded = false;
        }
        if (isRecorded) return;
        long changes = state.settings().access().changes();
        try {
            ConfigurationRecords.write(wantedRecords(), state.settings().access(), journal);
            isRecorded = true;
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e; // on a full disk the next call tries again
        }
        if (state.settings().access().changes() != changes) scheduleCommit.run();
    }

    /** Whether a destination keeps its retention although no setting asks for it. */
    public boolean keepsRetentionOf(Destination destination) {
        return unexplained.contains(destination);
    }

    /** Describes what is kept; empty if nothing is. */
    public String warning() {
        return Stream.of(missingWarning(), loweredWarning())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(". "));
    }

    private String loweredWarning() {
        if (lowered.isEmpty()) return "";
        return "The leader's configuration lowers a bound. The former value stays in force until all voters state the"
                + " lower one, so that no data is deleted: "
                + lowered.keySet().stream().map(this::describeLowered).collect(Collectors.joining("; "));
    }

    private String describeLowered(Bound bound) {
        long inForce = inForce(bound);
        return bound.setting + "=" + (inForce == 0 ? "auto" : inForce) + " instead of " + lowered.get(bound);
    }

    private String missingWarning() {
        dependents.removeIf(Destination::isGone);
        unexplained.removeIf(Destination::isGone);
        List<String> kept = new ArrayList<>(keptBounds.values());
        if (!dependents.isEmpty()) {
            String values = policy.kept(dependents.iterator().next()).stream()
                    .map(each -> each.setting().name() + "=" + each.text())
                    .collect(Collectors.joining(" and "));
            kept.add(values + " of " + describe(dependents));
        }
        if (!unexplained.isEmpty()) kept.add("the retention of " + describe(unexplained));
        if (kept.isEmpty()) return "";
        String cause = differsFromCluster
                ? "The leader's configuration differs from its cluster's. Former settings stay in force"
                : "Settings are missing from the configuration, and stay in force";
        return cause + " so that no data is deleted: " + String.join("; ", kept);
    }

    private static String describe(Set<Destination> destinations) {
        Destination first = destinations.iterator().next();
        String address = Views.address(first.isTopic(), first.name());
        return destinations.size() == 1 ? address : address + " (one of " + destinations.size() + " destinations)";
    }
}
