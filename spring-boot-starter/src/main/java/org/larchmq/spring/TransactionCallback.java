package org.larchmq.spring;

import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * An {@code afterCommit} or {@code afterCompletion} callback that the calling thread runs. It is read from the call stack, because
 * Spring reports the transaction as active until its callbacks have returned. For transactions without a {@link TransactionScope}.
 *
 * @param type the class that declares the callback method
 * @param hasEnteredTransaction whether the callback has entered a transactional method or template, which may have begun a new transaction
 */
@NullMarked
record TransactionCallback(Class<?> type, boolean hasEnteredTransaction) {
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /** Returns the innermost {@code afterCommit} callback; null if there is none, or it has certainly begun a new transaction. */
    static @Nullable TransactionCallback afterCommit() {
        TransactionCallback callback = STACK.walk(frames -> find(frames, "invokeAfterCommit"));
        if (callback == null) return null;
        // a new transaction has synchronizations of its own
        boolean isRegistered =
                TransactionSynchronizationManager.getSynchronizations().stream().anyMatch(callback.type::isInstance);
        return isRegistered ? callback : null;
    }

    /** Returns the innermost {@code afterCompletion} callback; null if there is none. */
    static @Nullable TransactionCallback afterCompletion() {
        return STACK.walk(frames -> find(frames, "invokeAfterCompletion"));
    }

    /** Returns the number of transactions whose {@code afterCommit} or {@code afterCompletion} callbacks the thread is in. */
    static long depth() {
        return STACK.walk(
                frames -> frames.filter(frame -> frame.getDeclaringClass() == TransactionSynchronizationUtils.class
                                && frame.getMethodName().startsWith("invokeAfter"))
                        .count());
    }

    private static @Nullable TransactionCallback find(Stream<StackFrame> stack, String invoker) {
        Class<?> callee = TransactionCallback.class;
        boolean hasEnteredTransaction = false;
        for (Iterator<StackFrame> frames = stack.iterator(); frames.hasNext(); ) {
            StackFrame frame = frames.next();
            Class<?> type = frame.getDeclaringClass();
            if (type == TransactionSynchronizationUtils.class
                    && frame.getMethodName().equals(invoker))
                return new TransactionCallback(callee, hasEnteredTransaction);
            hasEnteredTransaction |= demarcatesTransactions(type);
            callee = type;
        }
        return null;
    }

    private static boolean demarcatesTransactions(Class<?> type) {
        return TransactionOperations.class.isAssignableFrom(type)
                || TransactionAspectSupport.class.isAssignableFrom(type)
                || PlatformTransactionManager.class.isAssignableFrom(type);
    }
}
