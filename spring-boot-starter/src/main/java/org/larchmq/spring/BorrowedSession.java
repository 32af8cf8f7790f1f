package org.larchmq.spring;

import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * One use of a transacted session from Spring's cache. The cache takes a session back without a rollback after a failed commit, but the
 * client repeats such a failure until a rollback or new work. So this rolls back before the session goes to its next user.
 * Confined to the session's thread.
 */
@NullMarked
final class BorrowedSession implements InvocationHandler {
    private static final Logger LOG = LoggerFactory.getLogger(BorrowedSession.class);

    private final Session cached;
    private boolean hasFailedCommit;
    private boolean hasEndedTransaction;

    private BorrowedSession(Session cached) {
        this.cached = cached;
    }

    static Session of(Session cached) {
        return (Session) Proxy.newProxyInstance(
                cached.getClass().getClassLoader(), ClassUtils.getAllInterfaces(cached), new BorrowedSession(cached));
    }

    /** Returns the use that a session stands for; null if the session is not from the starter's cache. */
    static @Nullable BorrowedSession behind(@Nullable Session session) {
        return session != null
                        && Proxy.isProxyClass(session.getClass())
                        && Proxy.getInvocationHandler(session) instanceof BorrowedSession use
                ? use
                : null;
    }

    /** Whether this user has called commit or rollback. A transaction manager borrows a session for one transaction. */
    boolean hasEndedTransaction() {
        return hasEndedTransaction;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Spring's own proxy is equal only to itself too
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
        String name = method.getName();
        if (name.equals("equals")) return proxy == arguments[0];
        if (name.equals("close") && hasFailedCommit) rollBack();
        hasEndedTransaction |= name.equals("commit") || name.equals("rollback");
        try {
            return method.invoke(cached, arguments);
        } catch (InvocationTargetException e) {
            hasFailedCommit |= name.equals("commit");
            throw e.getTargetException();
        }
    }

    private void rollBack() {
        hasFailedCommit = false;
        try {
            cached.rollback();
        } catch (JMSException | RuntimeException e) {
            LOG.debug("Cannot roll back a session after its commit has failed", e); // the commit has reported the cause
        }
    }
}
