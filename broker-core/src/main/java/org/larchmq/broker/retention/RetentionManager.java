package org.larchmq.broker.retention;

import static org.larchmq.broker.settings.DestinationSettings.NO_LIMIT;
import static org.larchmq.broker.settings.DestinationSettings.RETENTION_SIZE;
import static org.larchmq.broker.settings.DestinationSettings.RETENTION_TIME;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.RetentionEntry.RetentionStarted;
import org.larchmq.broker.journal.RetentionEntry.RetentionStopped;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.policy.MissingSettings;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops retention as the destination settings say, and trims it once a second and after each checkpoint. No timer
 * runs while nothing has retention.
 */
@NullMarked
public final class RetentionManager {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionManager.class);
    private static final long ROUND_MILLIS = 1_000;
    private static final int DESTINATIONS_PER_STEP = 256;
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Foundation shard;
    private final DestinationPolicy policy;
    private final MissingSettings missing;
    private final RetentionQuota quota;

    /** Destinations whose retention could not be started or stopped yet: the log was full, or the feature level too low. */
    private final Set<Destination> deferred = new LinkedHashSet<>();

    /** Saves reading the oldest message of each destination in every round. */
    private final Map<Retention, Long> oldestMillis = new WeakHashMap<>();

    private final Deque<Retention> round = new ArrayDeque<>();
    private RetentionQuota.Caps caps = RetentionQuota.Caps.NONE;
    private boolean timerRunning;
    private long nextWarningNanos;

    public RetentionManager(Foundation shard, DestinationPolicy policy, MissingSettings missing, RetentionQuota quota) {
        this.shard = shard;
        this.policy = policy;
        this.missing = missing;
        this.quota = quota;
        policy.defaultRetentionOf(name -> {
            Destination topic = shard.state().find(true, name);
            return topic != null && topic.hasDefaultRetention();
        });
        this.nextWarningNanos = shard.clock().nanoTime();
    }

    /** Applies a changed setting at once, so that retention covers every message sent after the change is confirmed. */
    public void settingChanged(String name) {
        if (name.equals(RETENTION_TIME.name()) || name.equals(RETENTION_SIZE.name())) applyToAll();
    }

    /** Applies the settings to all destinations. The configuration file may have changed since the last leader ran. */
    public void applyToAll() {
        shard.state().destinations().forEach(this::applyTo);
    }

    /** Starts or stops the retention of one destination. */
    public void applyTo(Destination destination) {
        if (destination.hasDefaultRetention()) policy.invalidate(destination);
        boolean wanted = wantsRetention(destination);
        boolean differs = !destination.isGone() && wanted != (destination.retention() != null);
        if (wanted || differs) startTimer();
        if (!differs || tryToSwitch(destination)) {
            deferred.remove(destination);
        } else if (deferred.add(destination) && wanted && mayWarn()) {
            LOG.warn(
                    "LMQ141 Retention of {} has not started: the log is full, or the cluster is not upgraded. Remedy: free"
                            + " disk space, or run 'larchmq cluster upgrade'",
                    destination);
        }
    }

    private boolean wantsRetention(Destination destination) {
        if (destination.kind().isTemporary()) return false;
        if (missing.keepsRetentionOf(destination)) return true;
        // a pattern needs a durable subscription to start its retention, but not to keep it
        if (destination.isPattern() && !destination.hasDurableSubscriptions()) return false;
        return isSet(destination, RETENTION_TIME) || isSet(destination, RETENTION_SIZE);
    }

    private boolean isSet(Destination destination, DestinationSetting<Long> setting) {
        return (policy.isSet(setting) || destination.isTraceTopic() || destination.hasDefaultRetention())
                && policy.of(destination, setting) != NO_LIMIT;
    }

    private boolean tryToSwitch(Destination destination) {
        if (!shard.journal().supports(FeatureLevel.V2)) return false;
        Retention current = destination.retention();
        if (current == null) {
            return tryAppend(new RetentionStarted(
                    destination.id(), shard.state().nextId(), shard.clock().currentTimeMillis()));
        }
        long messages = current.messages();
        if (!tryAppend(new RetentionStopped(destination.id()))) return false;
        LOG.info("Retention of {} is turned off; {} retained messages were released", destination, messages);
        return true;
    }

    private boolean tryAppend(Entry entry) {
        try {
            shard.journal().append(entry);
            shard.cycle().schedule();
            return true;
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
            return false; // the next round tries again
        }
    }

    private void startTimer() {
        if (timerRunning) return;
        timerRunning = true;
        shard.cycle().runLater(ROUND_MILLIS, () -> {
            timerRunning = false;
            List.copyOf(deferred).forEach(this::applyTo);
            if (round.isEmpty()) startRound();
            else startTimer();
        });
    }

    /** Trims ahead of the timer, since fast producers can write several segments in a second. */
    public void checkpointed() {
        if (round.isEmpty() && !shard.cycle().isEnding()) startRound();
    }

    private void startRound() {
        List<Retention> all = shard.state().retentions();
        if (all.isEmpty()) return;
        startTimer();
        caps = quota.caps(all);
        round.addAll(all);
        shard.cycle().later(this::step);
    }

    private void step() {
        RetainedReader reader = new RetainedReader(shard.log());
        for (int i = 0; i < DESTINATIONS_PER_STEP && !round.isEmpty() && !reader.isSpent(); i++) {
            Retention retention = round.remove();
            if (retention.subscription().isGone()) continue;
            if (trim(retention, reader) && reader.isSpent()) round.add(retention);
        }
        if (!round.isEmpty()) shard.cycle().later(this::step);
    }

    /** Returns whether messages were released. */
    private boolean trim(Retention retention, RetainedReader reader) {
        Destination destination = retention.destination();
        long nowMillis = shard.clock().currentTimeMillis();
        long cutoffMillis = nowMillis - policy.of(destination, RETENTION_TIME);
        long maxBytes = policy.of(destination, RETENTION_SIZE);
        long messages = retention.messages();
        boolean isTooLarge = retention.bytes() > Math.min(maxBytes, caps.bytes()) || messages > caps.messages();
        boolean mayBeTooOld = oldestMillis.getOrDefault(retention, 0L) < cutoffMillis;
        if (messages == 0 || !(isTooLarge || mayBeTooOld)) return false;

        RetentionTrim trim = new RetentionTrim(retention, reader);
        trim.trimBefore(cutoffMillis);
        trim.trimTo(maxBytes, Long.MAX_VALUE);
        long withinSettings = trim.messages();
        trim.trimTo(caps.bytes(), caps.messages());
        boolean truncated = trim.messages() < withinSettings;
        long oldest = Math.min(nowMillis, trim.oldestMillis());
        boolean releases = trim.messages() < messages;
        if (releases && !tryAppend(trim.entry(truncated, nowMillis))) return false;
        oldestMillis.put(retention, oldest);
        if (truncated && mayWarn()) {
            LOG.warn(
                    "LMQ140 Retention of {} reaches back only to {}, which is less than its settings ask for. Remedy: free"
                            + " disk space, or raise store.retentionMax or store.retentionMaxMessages",
                    destination,
                    Instant.ofEpochMilli(retention.sinceMillis()));
        }
        return releases;
    }

    private boolean mayWarn() {
        long now = shard.clock().nanoTime();
        if (now - nextWarningNanos < 0) return false;
        nextWarningNanos = now + WARNING_NANOS;
        return true;
    }
}
