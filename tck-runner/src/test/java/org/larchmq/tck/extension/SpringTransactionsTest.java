package org.larchmq.tck.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outcome;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.SpringTransactions;
import org.larchmq.jms.extension.TransactionalProducer;
import org.larchmq.tck.conformance.AgainstBroker;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Half messages are decided by the transaction in which they are sent. */
@Tag("slow")
class SpringTransactionsTest extends AgainstBroker {
    /** Of a resource that takes everything, or fails at the commit. */
    private static final class Manager extends AbstractPlatformTransactionManager implements SavepointManager {
        private static final long serialVersionUID = 1;
        private RuntimeException failureOfCommit;

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            if (failureOfCommit != null) throw failureOfCommit;
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}

        @Override
        public Object createSavepoint() {
            return new Object();
        }

        @Override
        public void rollbackToSavepoint(Object savepoint) {}

        @Override
        public void releaseSavepoint(Object savepoint) {}
    }

    private static final LocalTransactionListener NOBODY_KNOWS = new LocalTransactionListener() {
        @Override
        public Decision execute(HalfMessage half, Object argument) {
            return Decision.UNKNOWN;
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.UNKNOWN;
        }
    };

    private final Manager manager = new Manager();
    private final TransactionTemplate transaction = new TransactionTemplate(manager);

    private HalfMessage prepare(Queue queue, String text) throws JMSException {
        Session session = session();
        TransactionalProducer producer = LarchExtensions.of(session).transactional(newName(), NOBODY_KNOWS);
        return producer.prepare(List.of(new Outgoing(queue, session.createTextMessage(text))));
    }

    @Test
    void aMessageIsDeliveredWhenTheTransactionCommitsAndNotBefore() throws JMSException {
        Queue queue = newQueue();
        HalfMessage committed = prepare(queue, "one");
        HalfMessage second = prepare(queue, "two");
        transaction.executeWithoutResult(status -> {
            SpringTransactions.join(committed);
            SpringTransactions.join(second);
            assertIsEmpty(queue);
        });
        assertHolds(queue, "one", "two");
    }

    private void assertIsEmpty(Queue queue) {
        try {
            assertHolds(queue);
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aMessageIsGoneWhenTheTransactionRollsBack() throws JMSException {
        Queue queue = newQueue();
        HalfMessage half = prepare(queue, "never");
        transaction.executeWithoutResult(status -> {
            SpringTransactions.join(half);
            status.setRollbackOnly();
        });
        assertHolds(queue);
        assertThat(half.commit().state()).isEqualTo(Outcome.State.ROLLED_BACK);
    }

    /** That is how a method with the propagation NESTED fails. */
    @Test
    @Tag("spring-savepoints")
    void aRollbackToASavepointLeavesTheMessagesBeforeItUndecided() throws JMSException {
        Queue queue = newQueue();
        HalfMessage undone = prepare(queue, "undone");
        HalfMessage later = prepare(queue, "later");
        transaction.executeWithoutResult(status -> {
            Object savepoint = status.createSavepoint();
            SpringTransactions.join(undone);
            status.rollbackToSavepoint(savepoint);
            SpringTransactions.join(later);
        });
        assertThat(undone.rollback().state()).isEqualTo(Outcome.State.ROLLED_BACK);
        assertHolds(queue, "later");
    }

    /** Spring reports the second as a rollback. JpaTransactionManager throws it when the answer to a commit is lost. */
    static List<RuntimeException> failuresOfACommit() {
        return List.of(
                new TransactionSystemException("thrown by the test"),
                new DataAccessResourceFailureException("thrown by the test"));
    }

    @ParameterizedTest
    @MethodSource("failuresOfACommit")
    void aCommitThatFailsLeavesTheMessageUndecided(RuntimeException failure) throws JMSException {
        manager.failureOfCommit = failure;
        Queue queue = newQueue();
        HalfMessage half = prepare(queue, "perhaps");
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> SpringTransactions.join(half)))
                .isSameAs(failure);
        assertHolds(queue);
        assertThat(half.commit().isCommitted()).isTrue();
    }

    @Test
    void withoutATransactionNothingCanDecide() throws JMSException {
        HalfMessage half = prepare(newQueue(), "one");
        assertThatThrownBy(() -> SpringTransactions.join(half))
                .isInstanceOf(IllegalStateRuntimeException.class)
                .hasMessageContaining("@Transactional");
        assertThat(half.rollback().isCommitted()).isFalse();
    }
}
