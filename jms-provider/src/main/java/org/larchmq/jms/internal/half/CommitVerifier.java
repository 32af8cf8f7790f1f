package org.larchmq.jms.internal.half;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the checks that verify a reported commit. They run on provider threads, outside any transaction that is bound to the
 * caller's thread, and do not queue behind the broker's check-backs. One per connection; thread-safe.
 */
@NullMarked
public final class CommitVerifier {
    private static final long WAIT_MILLIS = 30_000;
    private static final long WAIT_WHILE_HOLDING_MILLIS = 2_000;

    private final Executor executor = CheckExecutor.create("larchmq-verify");
    /** Unfinished checks whose callers have stopped waiting. */
    private final AtomicInteger detached = new AtomicInteger();

    /**
     * Returns the result of the check, or nothing if it will be passed to {@code late} instead.
     *
     * @param holdsConnection whether the caller holds a database connection. In an exhausted pool the check may be waiting
     *     for that connection, so such a caller waits briefly, and not at all while earlier checks are overdue.
     */
    public Optional<Knowledge> verify(Supplier<Knowledge> check, boolean holdsConnection, Consumer<Knowledge> late) {
        CompletableFuture<Knowledge> result;
        try {
            result = CompletableFuture.supplyAsync(check, executor);
        } catch (RejectedExecutionException e) {
            return Optional.of(Knowledge.UNKNOWN); // the broker checks back
        }
        long whileHolding = detached.get() > 0 ? 0 : WAIT_WHILE_HOLDING_MILLIS;
        try {
            return Optional.of(result.get(holdsConnection ? whileHolding : WAIT_MILLIS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            return Optional.of(Knowledge.UNKNOWN);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return detach(result, late);
        } catch (TimeoutException e) {
            return detach(result, late);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // if the decision cannot be sent, the broker checks back
    private Optional<Knowledge> detach(CompletableFuture<Knowledge> result, Consumer<Knowledge> late) {
        detached.incrementAndGet();
        result.whenComplete((knowledge, failure) -> {
            detached.decrementAndGet();
            late.accept(failure == null ? knowledge : Knowledge.UNKNOWN);
        });
        return Optional.empty();
    }
}
