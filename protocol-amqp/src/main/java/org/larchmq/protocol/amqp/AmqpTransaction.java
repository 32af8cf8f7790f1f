package org.larchmq.protocol.amqp;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.types.Binary;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.session.EdgeTransaction;

/** A local transaction (specification, part 4), with the outcomes that take effect at its end. */
@NullMarked
final class AmqpTransaction {
    private final EdgeTransaction work;
    private final Object coordinator;
    private final List<Consumer<Boolean>> completions = new ArrayList<>();
    private final List<Runnable> rollbacks = new ArrayList<>(0);
    /** The unfinished transactions that have earlier messages of this one's groups. */
    private final Set<AmqpTransaction> predecessors = new HashSet<>(0);

    private @Nullable Runnable deferredCommit;
    private int partialTransfers;
    private boolean isOpen = true;

    AmqpTransaction(EdgeTransaction work, Object coordinator) {
        this.work = work;
        this.coordinator = coordinator;
    }

    Binary id() {
        return new Binary(ByteBuffer.allocate(Long.BYTES).putLong(work.id()).array());
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Makes the commit fail. */
    void fail(String why) {
        work.setRollbackOnly(new Answer.Refused(ErrorCode.ILLEGAL_STATE, why));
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

    /** @param task runs after the completions */
    void onRollback(Runnable task) {
        rollbacks.add(task);
    }

    /** Lets this transaction commit only after an unfinished one has. */
    void follow(AmqpTransaction earlier) {
        if (earlier.equals(this) || !predecessors.add(earlier)) return;
        earlier.onCompletion(isCommitted -> {
            predecessors.remove(earlier);
            if (!isCommitted) fail("it would overtake a rolled-back message of a group; repeat the transaction");
            if (predecessors.isEmpty() && deferredCommit != null) deferredCommit.run();
        });
    }

    void discharge(boolean commit, Consumer<Answer> done) {
        isOpen = false;
        if (partialTransfers > 0) fail("one of its messages was still being transferred");
        Consumer<Answer> completed = answer -> {
            boolean isCommitted = commit && !(answer instanceof Answer.Refused);
            completions.forEach(completion -> completion.accept(isCommitted));
            if (!isCommitted) rollbacks.forEach(Runnable::run);
            if (isCommitted) work.confirm(() -> done.accept(answer));
            else done.accept(answer);
        };
        if (!commit) {
            work.rollback(completed);
        } else if (predecessors.isEmpty()) {
            work.commit(completed);
        } else if (predecessors.stream().anyMatch(AmqpTransaction::isOpen)) {
            // waiting could deadlock a client that ends the other transaction only after this one
            fail("it would overtake an earlier message of a group, which another open transaction has accepted;"
                    + " commit transactions in the order of their messages");
            work.commit(completed);
        } else {
            deferredCommit = () -> work.commit(completed);
        }
    }
}
