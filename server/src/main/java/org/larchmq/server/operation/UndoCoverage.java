package org.larchmq.server.operation;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.administration.BackupCoverage;
import org.larchmq.broker.session.Requester;
import org.larchmq.broker.topology.RemovalRecorder;
import org.larchmq.message.Names;

/**
 * Whether {@code larchmq undo} can bring back what a call removes from this shard. It is determined before the removal, which must
 * not fail after it has taken effect.
 *
 * @param warning    empty if it can
 * @param isRecorded whether the log will have the removal, so that a backup which starts soon still covers it
 */
@NullMarked
record UndoCoverage(Call call, String warning, boolean isRecorded) {
    /** An archive of all shards reports a point every minute. */
    private static final Duration MAX_ARCHIVE_AGE = Duration.ofMinutes(2);

    static UndoCoverage of(Call call) {
        if (!call.read(shard -> shard.restorePoints().recordsRemovals()))
            return new UndoCoverage(call, "This cannot be undone below feature level 5.", false);
        Instant recently = Instant.now().minus(MAX_ARCHIVE_AGE);
        boolean isArchived = call.services()
                        .monitor()
                        .archive()
                        .filter(status -> status.problem().isEmpty()
                                && status.archivedAt().isAfter(recently))
                        .isPresent()
                || call.read(shard -> shard.backupCoverage().state(MAX_ARCHIVE_AGE)) == BackupCoverage.State.RUNNING;
        return new UndoCoverage(
                call,
                isArchived
                        ? ""
                        : "This cannot be undone without a continuous backup, and this broker knows of none that is up to date.",
                true);
    }

    UndoCoverage unless(boolean isObstructed, String obstacle) {
        return isObstructed ? new UndoCoverage(call, "This cannot be undone, because " + obstacle + ".", false) : this;
    }

    /** @param subscription empty for a destination */
    UndoCoverage ofDeletion(String subscription, long messages) {
        return unless(
                        messages > RemovalRecorder.MAX_DELETED_MESSAGES,
                        "it deletes too many messages at once; a purge has no such limit")
                .unless(subscription.startsWith(Names.MQTT_SUBSCRIPTION_PREFIX), "it is a subscription of MQTT");
    }

    /** Adds the warning, and the ID of a removal that is recorded. */
    Outcome describe(Outcome outcome, boolean hasMessages) {
        if (!hasMessages) return outcome;
        Outcome warned = warning.isEmpty() ? outcome : outcome.withIrreversible(warning);
        if (call.isDryRun()) return warning.isEmpty() ? warned.asUndoable() : warned;
        return isRecorded ? warned.withUndoId(Requester.format(call.commandId())) : warned;
    }
}
