package org.larchmq.broker.commit;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.DeduplicationEntry.WindowTrimmed;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.BranchId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports pending messages whose entries {@code larchmq repair} has discarded. */
@NullMarked
public final class RepairLosses {
    private static final Logger LOG = LoggerFactory.getLogger(RepairLosses.class);

    private RepairLosses() {}

    public static void report(long messages, String where) {
        log(messages + " messages of " + where + " are lost");
    }

    /** For messages that every subscription had consumed. */
    public static void reportRetained(long messages, String where) {
        LOG.error(
                "LMQ128 {} consumed messages of {} are no longer retained, because repair discarded their entries. Remedy: send"
                        + " them again only if you need to replay them, since every subscription then gets them again",
                messages,
                where);
    }

    /** For a branch of which the log does not say how many messages it had. */
    public static void reportPossible(BranchId branch) {
        log("Messages of the prepared XA branch " + branch + " may be lost");
    }

    /**
     * A window would drop the resend of a lost message. Its ID is unreadable, and a dead letter or a wildcard's copy does not
     * even tell the window, so all are emptied.
     */
    public static void forgetDeduplicationIds(ShardState state, Journal journal) {
        long ids = state.deduplicationWindows().size();
        if (ids == 0) return;
        journal.append(new WindowTrimmed(WindowTrimmed.ALL, 0));
        reportForgottenIds(ids);
    }

    public static void reportForgottenIds(long ids) {
        LOG.warn(
                "LMQ131 The shard has forgotten its {} deduplication IDs, so that the messages that repair has discarded can"
                        + " be sent again. A resend of any other earlier message can now be stored twice",
                ids);
    }

    private static void log(String loss) {
        LOG.error("LMQ128 {}, because repair discarded their entries. Remedy: send them again from their source", loss);
    }
}
