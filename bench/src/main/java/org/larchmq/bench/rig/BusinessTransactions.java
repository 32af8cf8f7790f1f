package org.larchmq.bench.rig;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LocalTransactionListener;

/** Local transactions of half messages, each with a mishap that its sender has planned. Any thread. */
final class BusinessTransactions implements LocalTransactionListener {
    private static final int SLOW_CHECK_EVERY = 200;
    private static final long SLOW_CHECK_MILLIS = 1_000;

    private final BusinessTable table;
    private final AtomicInteger checks = new AtomicInteger();
    private final AtomicInteger overtaken = new AtomicInteger();

    enum Moment {
        BEFORE_INSERT,
        BEFORE_END,
        AFTER_END
    }

    /** Delays a transaction, or ends it by throwing. */
    interface Mishap {
        void happen() throws InterruptedException;
    }

    /** The argument of {@link #execute}. */
    record Plan(boolean commits, Moment moment, Mishap mishap) {
        void reach(Moment reached) throws InterruptedException {
            if (reached == moment) mishap.happen();
        }
    }

    BusinessTransactions(BusinessTable table) {
        this.table = table;
    }

    @Override
    public Decision execute(HalfMessage half, Object argument) throws SQLException, InterruptedException {
        Plan plan = (Plan) argument;
        try (Connection transaction = table.begin()) {
            plan.reach(Moment.BEFORE_INSERT);
            table.insert(transaction, half.id());
            plan.reach(Moment.BEFORE_END);
            if (plan.commits) transaction.commit();
        } catch (SQLIntegrityConstraintViolationException e) {
            overtaken.incrementAndGet();
            return Decision.ROLLBACK;
        }
        plan.reach(Moment.AFTER_END);
        return plan.commits ? Decision.COMMIT : Decision.ROLLBACK;
    }

    @Override
    public Decision check(HalfMessage half) throws SQLException, InterruptedException {
        Decision decision = table.decide(half.id());
        if (checks.incrementAndGet() % SLOW_CHECK_EVERY == 0) Thread.sleep(SLOW_CHECK_MILLIS);
        return decision;
    }

    /** Checks that were answered. */
    int checks() {
        return checks.get();
    }

    /** Transactions that could not commit because a check had come first. */
    int overtaken() {
        return overtaken.get();
    }
}
