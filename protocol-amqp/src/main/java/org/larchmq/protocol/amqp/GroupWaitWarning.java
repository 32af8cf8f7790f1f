package org.larchmq.protocol.amqp;

import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Explains, once for a connection, why a transaction that collects a batch gets only one message of each group. Sending the next
 * one before the commit would let it overtake its predecessor after a rollback, because a prefetched message cannot be recalled.
 */
@NullMarked
final class GroupWaitWarning {
    private static final Logger LOG = LoggerFactory.getLogger(GroupWaitWarning.class);
    private static final long WAIT_SECONDS = 5;

    private record Wait(String source, BooleanSupplier isOpen) {}

    private final Object client;
    private final ObjLongConsumer<Runnable> scheduler;
    private @Nullable Wait latest;

    /** Stays set after the warning. */
    private boolean isWatching;

    /** @param scheduler runs a task after so many milliseconds */
    GroupWaitWarning(Object client, ObjLongConsumer<Runnable> scheduler) {
        this.client = client;
        this.scheduler = scheduler;
    }

    /** A transaction has the outcome of a message whose group now waits for it. */
    void groupWaits(String source, BooleanSupplier isTransactionOpen) {
        latest = new Wait(source, isTransactionOpen);
        if (!isWatching) watch(latest);
    }

    private void watch(Wait wait) {
        isWatching = true;
        scheduler.accept(() -> check(wait), WAIT_SECONDS * 1000);
    }

    private void check(Wait wait) {
        if (wait.isOpen.getAsBoolean()) {
            LOG.warn(
                    "LMQ226 A transaction of the AMQP client {} has held a message of a group in '{}' for {} s. The group's next"
                            + " message is sent after the commit. If the client waits for a full batch, let it commit after a"
                            + " timeout too, or set 'ordering: none' on the destination.",
                    client,
                    wait.source,
                    WAIT_SECONDS);
        } else if (latest != null && latest.isOpen.getAsBoolean()) {
            watch(latest);
        } else {
            isWatching = false;
            latest = null;
        }
    }
}
