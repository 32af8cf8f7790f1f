package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import jakarta.jms.TransactionRolledBackException;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.link.ProducerIdentity;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.receive.UnitOfWork;
import org.larchmq.jms.internal.send.TransactedSends;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;

/**
 * The local transaction of a session. Its messages and acknowledgements leave together, in one COMMIT, and take effect
 * together or not at all. There is always one: it begins with the session and after each commit and rollback. Belongs
 * to the session's thread.
 *
 * <p>A batch that is sent outside of any transaction is one of its own, without acknowledgements; see {@link BatchSender}.
 */
public final class Transaction implements TransactedSends {
    private final Binding binding;
    private final Link link;
    private final UnitOfWork received;
    private final TransactionMessages messages;
    private final ProducerIdentity producer;
    private final ClientOptions options;
    private final ByteWriter acknowledgements = new ByteWriter(256);
    private boolean rolledBackUntold; // after a failure whose exception did not say so

    public Transaction(
            Binding binding,
            UnitOfWork received,
            TransactionMessages messages,
            ProducerIdentity producer,
            ClientOptions options) {
        this.binding = binding;
        this.link = binding.link();
        this.received = received;
        this.messages = messages;
        this.producer = producer;
        this.options = options;
    }

    @Override
    public boolean takesSends() {
        return true;
    }

    @Override
    public void checkTakesSends() {
        // a local transaction ends only when its session commits or rolls back
    }

    @Override
    public void add(SendTarget destination, int handle, int epoch, ByteWriter message) throws JMSException {
        messages.add(destination, handle, epoch, message);
    }

    @Override
    public void refuseCommit() {
        messages.refuseCommit();
    }

    /**
     * Commits, and after a failure leaves nothing that a later commit could take along: a cache of sessions, such as
     * Spring's, does not roll back after a failed commit. An application that only repeats the call is told of the
     * rollback.
     *
     * @param rollback rolls the session back
     */
    public void commitOrRollBack(Link.Step rollback) throws JMSException {
        boolean isRepeated = rolledBackUntold && isEmpty(binding.route());
        rolledBackUntold = false;
        if (isRepeated) throw JmsErrors.rolledBack("its first commit() has failed");
        try {
            commit();
        } catch (TransactionRolledBackException e) {
            rollBackAfter(e, rollback);
            throw e;
        } catch (JMSException e) {
            endAfter(e, rollback);
            throw e;
        }
    }

    private void endAfter(JMSException failure, Link.Step rollback) {
        String code = failure.getErrorCode();
        if (link.end() != null || ClientError.OUTCOME_UNKNOWN.text().equals(code)) return; // nothing is left to commit
        if (ClientError.TIMEOUT.text().equals(code) && !link.isDown()) {
            messages.refuseCommit(); // a rollback would wait for the silent broker once more
            return;
        }
        rollBackAfter(failure, rollback);
        rolledBackUntold = true;
    }

    private static void rollBackAfter(JMSException failure, Link.Step rollback) {
        try {
            rollback.run();
        } catch (JMSException e) {
            if (e != failure) failure.addSuppressed(e);
        }
    }

    /** Whether nothing was sent, and nothing that was received on this route waits for the commit. */
    private boolean isEmpty(Binding.Route route) {
        acknowledgements.clear();
        return messages.isUnused() && !received.encodeUnit(route.epoch(), acknowledgements);
    }

    /**
     * Commits everything or nothing, in one round trip.
     *
     * @throws TransactionRolledBackException when the transaction was lost with its connection, a part of it was
     *     refused before, or the broker does not know it any more
     * @throws JMSException when the broker refused the transaction, which can only be rolled back then; or with the
     *     code OUTCOME_UNKNOWN when its answer was lost
     */
    public void commit() throws JMSException {
        // no IllegalStateException: Spring takes that for the sign of a distributed transaction, and ignores it
        if (messages.isRefused()) throw JmsErrors.rolledBack("a part of it was refused");
        if (endsWithoutBroker()) return;
        Binding.Route route = binding.usable();
        Transport on = route.transport();
        if (link.failsOver()) checkNotLost(route);
        messages.unsent().resolveHandles(route);
        acknowledgements.clear();
        boolean hasAcknowledgements = received.encodeUnit(route.epoch(), acknowledgements);
        if (link.failsOver()) checkNotLost(route); // half of a unit must not be committed
        if (messages.isEmpty() && !hasAcknowledgements) return;
        messages.awaitStaged(on);
        if (messages.hasStaged()) messages.unsent().renewTemporaries(on); // a refusal would take what is staged with it
        commit(route);
        messages.forget();
        received.clearUnit(route.epoch());
    }

    /**
     * Whether the connection is being restored and there is nothing to commit. Listener containers commit after each
     * receive without a message, and cannot stop while that call waits.
     */
    private boolean endsWithoutBroker() throws JMSException {
        if (!link.isRestoredAfter(link.transport())) return false;
        Binding.Route route = binding.route();
        if (!isEmpty(route)) return false;
        checkNotLost(route); // last: a loss empties the unit
        return true;
    }

    /** What was received or staged on a transport that is lost cannot be committed on another. */
    private void checkNotLost(Binding.Route route) throws JMSException {
        if (received.takeUnitLost() || messages.isStagedElsewhere(route)) {
            throw JmsErrors.rolledBack("its connection was lost before commit()");
        }
        messages.unsent().checkCompression(route.transport());
    }

    private void commit(Binding.Route route) throws JMSException {
        Transport on = route.transport();
        Frames.Reply reply;
        try {
            reply = ask(route);
            boolean mayBeRenewed = reply.code() == ErrorCode.INVALID_DESTINATION && !messages.hasStaged();
            if (mayBeRenewed && messages.unsent().renewHandles(on)) reply = ask(route); // nothing was committed
        } catch (JMSException e) {
            on.fail(e); // a late answer must not count: the outcome is not known now
            if (!link.isRestoredAfter(on)) throw unknown(e);
            awaitOutcome(on);
            return;
        }
        if (reply.code() == ErrorCode.OK) return;
        messages.refused(reply.code());
        throw JmsErrors.commitRefused(reply.code(), reply.text());
    }

    private Frames.Reply ask(Binding.Route route) throws JMSException {
        producer.declareOn(route);
        return route.transport().call(options.sendTimeoutMillis(), (requestId, out) -> {
            int mark = (link.failsOver() ? FrameType.COMMIT_NAMED : FrameType.COMMIT).begin(out);
            if (link.failsOver()) out.putLong(producer.id());
            out.putInt(requestId).putLong(messages.id());
            out.putBytes(acknowledgements.array(), 0, acknowledgements.size());
            messages.unsent().encode(out);
            FrameType.end(out, mark);
        });
    }

    private JMSException unknown(JMSException why) {
        messages.forget();
        return JmsErrors.failed(
                ClientError.OUTCOME_UNKNOWN,
                "the broker's answer to commit() was lost, so that the transaction may or may not be committed: "
                        + why.getMessage(),
                why);
    }

    /** Returns when the transaction turns out to be committed, although the answer to the commit was lost. */
    private void awaitOutcome(Transport lost) throws JMSException {
        Frames.Reply reply;
        try {
            reply = link.repeat(on -> askForOutcome(on, lost.welcome()));
        } catch (JMSException e) {
            received.takeUnitLost(); // the unit has ended, one way or the other
            throw unknown(e);
        }
        received.takeUnitLost();
        if (reply.value() == Frames.TransactionOutcome.COMMITTED) return;
        if (reply.value() == Frames.TransactionOutcome.NOT_COMMITTED) {
            throw JmsErrors.rolledBack("the connection was lost in commit(), and the broker has not committed it");
        }
        throw unknown(JmsErrors.refused(ErrorCode.OUTCOME_FORGOTTEN, "the broker has no record of the transaction"));
    }

    /** @param asked the broker that was asked to commit, whose store alone knows the outcome */
    private Frames.Reply askForOutcome(Transport on, Frames.Welcome asked) throws JMSException {
        if (!on.welcome().storeId().equals(asked.storeId())) {
            throw JmsErrors.failed(
                    ClientError.OUTCOME_UNKNOWN,
                    "the connection was restored with " + on.peer()
                            + ", which has another store and cannot know the outcome; check on the previous broker");
        }
        return on.callOrThrow(options.requestTimeoutMillis(), (requestId, out) -> {
            producer.encodeDeclaration(out);
            new Frames.TransactionOutcome(requestId, producer.id(), messages.id(), asked.position()).encode(out);
        });
    }

    /** Forgets the messages that were sent. What was received is given back by the session. */
    public void rollback(int timeoutMillis) throws JMSException {
        rolledBackUntold = false;
        messages.rollback(timeoutMillis);
    }
}
