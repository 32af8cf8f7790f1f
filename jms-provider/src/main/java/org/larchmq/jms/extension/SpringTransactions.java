package org.larchmq.jms.extension;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.jms.internal.half.Knowledge;

/**
 * Has the transaction that Spring runs in this thread decide about half messages: they are delivered when it commits, and gone
 * when it rolls back. For methods that are {@code @Transactional}, and for {@code TransactionTemplate}:
 *
 * <pre>{@code
 * HalfMessage half = SpringTransactions.join(producer.prepare(List.of(new Outgoing(orders, message))));
 * outbox.enter(connection, half.id()); // in the same transaction, for LocalTransactionListener.check
 * }</pre>
 *
 * <p>A rollback to a savepoint (propagation {@code NESTED}) may undo the work that a message is about. The commit then does not
 * decide the messages that were joined before that rollback: the broker asks {@link LocalTransactionListener#check}. Spring tells
 * of savepoints from version 6.2 on; with an earlier one, do not join in a nested transaction.
 *
 * <p>A commit that fails decides nothing either, since the database may have committed without being able to say so.
 * Join before the commit begins: a callback such as {@code BEFORE_COMMIT} is too late to tell that from a rollback.
 *
 * <p>Looks for Spring's classes (spring-tx) when it is called: the client does not depend on them.
 */
public final class SpringTransactions {
    private static final String SUPPORT = "org.springframework.transaction.support.";
    /** STATUS_COMMITTED and STATUS_ROLLED_BACK of Spring's TransactionSynchronization. */
    private static final int COMMITTED = 0, ROLLED_BACK = 1;

    private SpringTransactions() {}

    /**
     * Leaves the decision to the current transaction, and returns the half message.
     *
     * @throws jakarta.jms.JMSRuntimeException when there is no transaction of Spring in this thread; nobody has decided then
     */
    public static HalfMessage join(HalfMessage half) {
        try {
            ClassLoader application = Thread.currentThread().getContextClassLoader();
            Class<?> manager = Class.forName(SUPPORT + "TransactionSynchronizationManager", true, application);
            Class<?> synchronization = Class.forName(SUPPORT + "TransactionSynchronization", true, application);
            if (!isTrue(manager, "isActualTransactionActive") || !isTrue(manager, "isSynchronizationActive")) {
                throw Unchecked.of(
                        JmsErrors.illegalState("Spring runs no transaction in this thread that could decide about "
                                + half + "; call this in a method that is @Transactional"));
            }
            Object end = Proxy.newProxyInstance(
                    synchronization.getClassLoader(), new Class<?>[] {synchronization}, new EndOfTransaction(half));
            manager.getMethod("registerSynchronization", synchronization).invoke(null, end);
            half.begins();
            return half;
        } catch (ReflectiveOperationException e) {
            throw Unchecked.of(JmsErrors.withCause(
                    JmsErrors.illegalState("Spring's transactions are not there: add org.springframework:spring-tx"),
                    e));
        }
    }

    private static boolean isTrue(Class<?> manager, String question) throws ReflectiveOperationException {
        return (Boolean) manager.getMethod(question).invoke(null);
    }

    /** Stands for a TransactionSynchronization. */
    private static final class EndOfTransaction implements InvocationHandler {
        private final HalfMessage half;
        private boolean mayBeUndone;
        /** Spring reports most commits that fail as rolled back, also when only the database's answer was lost. */
        private boolean mayBeCommitted;

        EndOfTransaction(HalfMessage half) {
            this.half = half;
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            return switch (method.getName()) {
                case "afterCompletion" -> {
                    ended((Integer) arguments[0]);
                    yield null;
                }
                case "beforeCommit" -> {
                    mayBeCommitted = true;
                    yield null;
                }
                case "savepointRollback" -> {
                    mayBeUndone = true;
                    yield null;
                }
                case "equals" -> proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                case "toString" -> "the end of the transaction of " + half;
                default -> InvocationHandler.invokeDefault(proxy, method, arguments);
            };
        }

        private void ended(int status) {
            half.ended();
            half.decide(knowledge(status));
        }

        private Knowledge knowledge(int status) {
            if (status == COMMITTED && !mayBeUndone) return Knowledge.COMMITTED;
            return status == ROLLED_BACK && !mayBeCommitted ? Knowledge.ROLLED_BACK : Knowledge.UNKNOWN;
        }
    }
}
