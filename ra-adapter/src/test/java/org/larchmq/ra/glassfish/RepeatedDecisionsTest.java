package org.larchmq.ra.glassfish;

import static javax.transaction.xa.XAException.XAER_NOTA;
import static javax.transaction.xa.XAException.XAER_RMFAIL;
import static javax.transaction.xa.XAException.XA_HEURRB;
import static javax.transaction.xa.XAResource.XA_OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class RepeatedDecisionsTest {
    private final Queue<Integer> answers = new ArrayDeque<>();
    private final XAResource broker = (XAResource) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {XAResource.class}, (self, method, arguments) -> {
                int code = answers.remove();
                if (code != XA_OK) throw new XAException(code);
                return null;
            });
    private final XAResource inGlassFish = new RepeatedDecisions(broker, () -> true);

    /** Returns the code that a call ends with. It must use up exactly these answers of the broker. */
    private int outcome(ThrowingCallable call, Integer... codes) {
        answers.addAll(List.of(codes));
        XAException thrown = (XAException) catchThrowable(call);
        assertThat(answers).isEmpty();
        return thrown == null ? XA_OK : thrown.errorCode;
    }

    private void commit() throws XAException {
        inGlassFish.commit(null, false);
    }

    @Test
    void aDecisionIsRepeatedUntilTheBrokerAnswers() {
        assertThat(outcome(this::commit, XAER_RMFAIL, XAER_RMFAIL, XA_OK)).isEqualTo(XA_OK);
        assertThat(outcome(() -> inGlassFish.rollback(null), XAER_RMFAIL, XA_OK))
                .isEqualTo(XA_OK);
    }

    @Test
    void anUnknownBranchIsDoneOnlyAfterALostAnswer() {
        assertThat(outcome(this::commit, XAER_RMFAIL, XAER_NOTA)).isEqualTo(XA_OK);
        assertThat(outcome(this::commit, XAER_NOTA)).isEqualTo(XAER_NOTA);
    }

    @Test
    void anAdministratorsDecisionIsPassedOn() {
        assertThat(outcome(this::commit, XAER_RMFAIL, XA_HEURRB)).isEqualTo(XA_HEURRB);
    }

    @Test
    void aCommitInOnePhaseIsNotRepeated() {
        assertThat(outcome(() -> inGlassFish.commit(null, true), XAER_RMFAIL)).isEqualTo(XAER_RMFAIL);
    }

    @Test
    void otherTransactionManagersDoNotWait() {
        assertThat(outcome(() -> new RepeatedDecisions(broker).commit(null, false), XAER_RMFAIL))
                .isEqualTo(XAER_RMFAIL);
    }

    @Test
    void anInterruptEndsTheWaitAndIsKept() {
        Thread.currentThread().interrupt();
        int code = outcome(this::commit, XAER_RMFAIL);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(code).isEqualTo(XAER_RMFAIL);
    }
}
