package org.larchmq.jms.internal.transaction;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes the commit of a Spring transaction. Spring commits each transaction once, so such a call is never a retry. Its session
 * cache makes no call on a session between two users, so only the call stack tells the next transaction from a retry.
 */
@NullMarked
final class SpringCommits {
    private static final Set<String> COMMITTERS = Set.of(
            "org.springframework.jms.connection.JmsTransactionManager",
            "org.springframework.jms.connection.JmsResourceHolder");

    private SpringCommits() {}

    /** Whether Spring is committing a transaction in this thread. Too slow to call for every commit. */
    static boolean isCaller() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> COMMITTERS.contains(frame.getClassName())));
    }
}
