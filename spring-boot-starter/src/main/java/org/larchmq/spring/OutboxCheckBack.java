package org.larchmq.spring;

import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.OutboxTable;

/** Answers the broker's check-backs from an outbox table whose rows are deleted after a retention time. */
@NullMarked
record OutboxCheckBack(OutboxTable table, DataSource dataSource, Duration retention, Clock clock)
        implements LocalTransactionListener {
    /** Allows for clock differences between the broker and the application's instances. */
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(30);

    @Override
    public Decision execute(HalfMessage half, Object argument) {
        throw new UnsupportedOperationException("Spring runs the local transaction");
    }

    /** A missing row proves a rollback only while a committed row cannot have been deleted yet. */
    @Override
    public Decision check(HalfMessage half) throws SQLException {
        Decision decision = table.decide(dataSource, half.id());
        boolean mayBeDeleted =
                half.preparedAt().isBefore(clock.instant().minus(retention).plus(CLOCK_MARGIN));
        if (decision == Decision.ROLLBACK && mayBeDeleted) {
            throw new IllegalStateException(
                    half + " is older than larchmq.outbox.retention, so its outbox row may have been"
                            + " deleted. Commit or roll it back with `larchmq transactions`.");
        }
        return decision;
    }
}
