package org.larchmq.protocol.amqp;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.session.EdgeTransaction;

/** A local transaction (specification, part 4), with the outcomes that take effect at its end. */
@NullMarked
final class AmqpTransaction {
    private final EdgeTransaction work;
    private final Object coordinator;
    private final List<Consumer<Boolean>> completions = new ArrayList<>();
    private int partialTransfers;

    AmqpTransaction(EdgeTransaction work, Object coordinator) {
        this.work = work;
        this.coordinator = coordinator;
    }

    EdgeTransaction work() {
        return work;
    }

    Object coordinator() {
        return coordinator;
    }

    void transferStarted() {
        partialTransfers++;
    }

    void transferEnded() {
        partialTransfers--;
    }

    /** @param completion told whether the transaction has committed */
    void onCompletion(Consumer<Boolean> completion) {
        completions.add(completion);
    }

    void discharge(boolean commit, Consumer<Answer> done) {
        if (partialTransfers > 0)
            work.setRollbackOnly(
                    new Answer.Refused(ErrorCode.ILLEGAL_STATE, "one of its messages was still being transferred"));
        Consumer<Answer> completed = answer -> {
            boolean isCommitted = commit && !(answer instanceof Answer.Refused);
            completions.forEach(completion -> completion.accept(isCommitted));
            done.accept(answer);
        };
        if (commit) work.commit(completed);
        else work.rollback(completed);
    }
}
