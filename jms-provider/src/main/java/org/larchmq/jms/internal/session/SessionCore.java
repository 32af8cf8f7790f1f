package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.closing.Closing;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.message.Delivery;
import org.larchmq.jms.internal.message.LarchMessage;
import org.larchmq.jms.internal.message.MessageDecoder;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.receive.AckMode;
import org.larchmq.jms.internal.receive.Acknowledger;
import org.larchmq.jms.internal.receive.ConsumerInbox;
import org.larchmq.jms.internal.send.MessageSender;
import org.larchmq.jms.internal.transaction.BranchSession;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Trail;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One session: moves it with its connection from transport to transport, ends its units of work, and closes it. The
 * API's objects ({@link LarchSession}, consumers, producers, browsers) work through it.
 */
final class SessionCore implements BranchSession {
    private static final Logger LOG = LoggerFactory.getLogger(SessionCore.class);

    private final ConnectionCore connection;
    private final SessionParts parts;
    private final Binding binding;
    private final Link link;
    private final ClientOptions options;
    private final Acknowledger acknowledger;
    private final MessageDecoder decoder;
    private final ListenerDispatcher dispatcher;
    private final Closing closing;
    private final List<Runnable> onClose = new ArrayList<>();
    private Link.Step beforeEnd = () -> {};
    private boolean endsWithReset;
    private volatile boolean closed;

    SessionCore(ConnectionCore connection, SessionParts parts) {
        this.connection = connection;
        this.parts = parts;
        binding = parts.binding();
        link = binding.link();
        options = connection.options();
        acknowledger = parts.inbox().acknowledger();
        decoder = new MessageDecoder(connection.trust(), this::acknowledge);
        dispatcher = new ListenerDispatcher(this, parts.feed(), parts.name());
        closing = new Closing(connection.clock());
        watchAcknowledgements(binding.transport());
    }

    private void watchAcknowledgements(Transport on) {
        if (acknowledger.isAutomatic()) on.outbound().flusher().watch(acknowledger);
    }

    ConnectionCore connection() {
        return connection;
    }

    SessionParts parts() {
        return parts;
    }

    ListenerDispatcher dispatcher() {
        return dispatcher;
    }

    Transport transport() {
        return binding.transport();
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    void checkOpen() throws JMSException {
        if (closed) throw JmsErrors.closed("session");
    }

    // Messages.

    /** Whether the application wants this machine's clock to decide that the message has expired. */
    boolean isExpired(Delivered delivered) {
        return parts.expiry().isOver(delivered);
    }

    LarchMessage decode(ConsumerInbox consumer, Delivered delivered) {
        LarchDestination from = consumer.destination();
        Trail trail = delivered.trail();
        // for a wildcard subscriber, the trail names the topic that the message was sent to
        if (trail != null && from.kind().isTopic()) from = LarchDestination.of(trail.originKind(), trail.originName());
        LarchMessage message = decode(from, delivered);
        message.deliveredAs(consumer, consumer.handedAfter(), delivered.sequence());
        return message;
    }

    LarchMessage decode(LarchDestination destination, Delivered raw) {
        return decoder.decode(
                destination,
                raw.frame(),
                raw.at(),
                raw.size(),
                binding.transport().welcome().maxMessageBytes(),
                Delivery.of(raw.redelivered(), raw.deliveryCount(), raw.trail(), raw.details()));
    }

    /** Acknowledges what the session has received, if its mode is CLIENT_ACKNOWLEDGE; otherwise does nothing. */
    void acknowledge() throws JMSException {
        checkOpen();
        if (!(parts.mode() instanceof AckMode.ByApplication)) return;
        checkUnitNotLost();
        Transport on = binding.transport();
        boolean confirmed =
                link.unlessLost(on, () -> acknowledger.acknowledgeDelivered(options.requestTimeoutMillis()));
        if (!confirmed) {
            throw JmsErrors.failed(
                    ClientError.OUTCOME_UNKNOWN,
                    "the connection was lost in acknowledge(); messages whose acknowledgement the broker has not"
                            + " received are redelivered, with JMSRedelivered",
                    on.end());
        }
        checkUnitNotLost(); // or else there was nothing left to acknowledge
    }

    private void checkUnitNotLost() throws JMSException {
        if (!parts.inbox().takeUnitLost()) return;
        parts.redelivery().returnAll(); // also what was received since, or the next call would acknowledge it
        throw JmsErrors.failed(
                ClientError.CONNECTION_LOST,
                "the connection was lost after these messages were received; they are not acknowledged, and"
                        + " are redelivered, with JMSRedelivered");
    }

    /** Gives back the message of a listener that has failed. It is delivered again if the mode is an automatic one. */
    void listenerFailed(ConsumerInbox consumer, Throwable thrown) throws JMSException {
        parts.feed().listenerFailed(consumer, thrown);
        if (!acknowledger.isAutomatic()) return;
        parts.feed().refuseCurrent(consumer);
        parts.redelivery().returnAll();
    }

    /** Deletes a durable subscription. The broker gets the session's acknowledgements first. */
    void unsubscribe(String subscription) throws JMSException {
        acknowledger.flush();
        boolean[] asked = new boolean[1];
        link.repeat(on -> {
            boolean wasAsked = asked[0];
            asked[0] = true;
            Frames.Reply reply = on.call(options.requestTimeoutMillis(), (id, out) -> {
                int mark = FrameType.UNSUBSCRIBE.begin(out);
                out.putInt(id).putShortString(subscription);
                FrameType.end(out, mark);
            });
            boolean isDone = wasAsked && reply.code() == ErrorCode.SUBSCRIPTION_UNKNOWN; // its answer was lost
            if (reply.code() != ErrorCode.OK && !isDone) throw JmsErrors.refused(reply.code(), reply.text());
            return null;
        });
    }

    // Units of work.

    void commit() throws JMSException {
        awaitCompletions();
        parts.transaction().commitOrRollBack(this::rollback);
    }

    void rollback() throws JMSException {
        awaitCompletions();
        parts.transaction().rollback(options.requestTimeoutMillis());
        parts.redelivery().returnAll();
    }

    @Override
    public void giveBack(Link.Step alsoGivesBack) throws JMSException {
        parts.redelivery().returnAll(alsoGivesBack);
    }

    @Override
    public <T> T exclusively(MessageSender.Exclusive<T> work) throws JMSException {
        return parts.sender().exclusively(work);
    }

    @Override
    public void awaitCompletions() {
        awaitCompletions(options.closeTimeoutMillis());
    }

    private void awaitCompletions(int timeoutMillis) {
        if (parts.completions().awaitAll(timeoutMillis)) return;
        LOG.warn("LMQ617 Completion listeners still run after {} ms (closeTimeout)", options.closeTimeoutMillis());
    }

    /** Makes {@link #reset} close the session, which the application does not know. */
    void endWithReset() {
        endsWithReset = true;
    }

    /** @throws jakarta.jms.IllegalStateException inside a listener, and while the session works for a branch */
    void checkMayReset() throws JMSException {
        checkMayClose("resetting the session");
        if (parts.branchWork() == null || !parts.branchWork().isWorking()) return;
        throw JmsErrors.illegalState(
                "a connection cannot be reset while one of its sessions is associated with an XA branch; end"
                        + " the branch first");
    }

    /** Returns the session to the state of a new one: without consumers, browsers, listeners and unfinished work. */
    void reset() throws JMSException {
        if (endsWithReset) {
            close(connection.closeTime());
            return;
        }
        checkOpen();
        Ending ending = new Ending()
                .step(this::awaitCompletions)
                .step(beforeEnd::run)
                .step(parts.consumers()::closeAll)
                .step(() -> parts.inbox().setAbandoned(false))
                .step(() -> parts.browsers().closeOpen(connection.closeTime()))
                .step(() -> parts.lent().setListener(null))
                .step(() -> dispatcher.rest(options.closeTimeoutMillis()))
                .step(parts.completions()::rest);
        if (parts.transaction() != null) ending.step(this::rollback);
        else ending.step(parts.redelivery()::returnAll);
        ending.end();
    }

    // Callbacks of the application.

    /** @throws jakarta.jms.IllegalStateException in a thread that calls completion listeners (specification 7.3.9) */
    void checkNotInCompletionListener(String what) throws JMSException {
        if (parts.completions().isCallbackThread())
            throw JmsErrors.illegalState(what + " must not be called from a completion listener of this session");
    }

    /** Whether the calling thread is inside a listener of this session, for which closing would wait. */
    boolean isInCallback() {
        return parts.completions().isCallbackThread() || parts.feed().isInListener();
    }

    /** @throws jakarta.jms.IllegalStateException inside a listener of this session (specification 6.1.7, 8.7) */
    void checkMayClose(String what) throws JMSException {
        if (isInCallback()) {
            throw JmsErrors.illegalState(
                    what + " is not possible from one of the session's listeners, because it waits for that listener");
        }
    }

    // The connection.

    /** Starts the hand-over of messages. */
    void start() throws JMSException {
        parts.inbox().setRunning(true);
        parts.consumers().grantAll();
    }

    /** Waits, after a stop, until no listener runs. */
    void awaitListener() {
        awaitListener(options.closeTimeoutMillis());
    }

    private void awaitListener(int timeoutMillis) {
        if (parts.feed().awaitListener(null, timeoutMillis)) return;
        LOG.warn("LMQ616 A message listener has not returned after {} ms (closeTimeout)", options.closeTimeoutMillis());
    }

    /** Makes everything under way void if the session's transport is lost; the connection will be restored. */
    void detach() {
        parts.inbox().detachIfLost();
    }

    /**
     * Continues over a new transport: makes the consumers again, and sends again what was not answered.
     *
     * @throws JMSException when that transport is lost, too
     */
    void restore(Transport to) throws JMSException {
        parts.inbox().detach();
        parts.inbox().attach(to);
        watchAcknowledgements(to);
        List<ConsumerInbox> consumers = parts.consumers().makeAgain(to);
        parts.sender().restore();
        parts.consumers().grantAgain(to, consumers);
    }

    /**
     * Ends the session's work with its connection. Receivers get no message if that is being closed, else an exception.
     */
    void over(JMSException why, boolean isClosing) {
        if (isClosing) parts.inbox().close();
        else parts.inbox().fail(why);
        parts.sender().over();
    }

    // Closing.

    /** Adds an action that runs when the session has been closed. */
    void onClose(Runnable action) {
        synchronized (onClose) {
            onClose.add(action);
        }
    }

    /** Sets what to do before the session ends at the broker, or is reset, while it can still hand work over. */
    void beforeEnd(Link.Step step) {
        beforeEnd = step;
    }

    void close() throws JMSException {
        if (closing.isDone() || closed && isInCallback()) return;
        checkMayClose("closing the session");
        close(connection.closeTime());
    }

    /** Waits for another thread that closes the session, unless called from a listener. */
    void awaitClosed() {
        if (closing.hasBegun() && !isInCallback()) closing.await(options.closeTimeoutMillis());
    }

    /** Closes the session completely, whatever fails on the way. Waits if another thread does so already. */
    void close(CloseTime time) throws JMSException {
        if (!closing.begin()) {
            closing.await(time.forBrokerMillis());
            return;
        }
        Ending ending = new Ending()
                .step(() -> awaitCompletions(time.forApplicationMillis()))
                .step(parts.inbox()::close)
                .step(() -> awaitListener(time.forApplicationMillis()))
                .step(this::markClosed)
                .step(() -> endAtBroker(time))
                .step(parts.consumers()::forgetAll)
                .step(() -> binding.transport().outbound().flusher().unwatch(acknowledger))
                .step(parts.sender()::over)
                .step(parts.completions()::close)
                .step(parts.sender()::close);
        for (Runnable action : closeActions()) ending.step(action::run);
        ending.step(closing::end).end();
    }

    private List<Runnable> closeActions() {
        synchronized (onClose) {
            return List.copyOf(onClose);
        }
    }

    /** From here on, a connection that is being restored makes nothing again for the session. */
    private void markClosed() {
        closed = true;
        parts.consumers().markClosed();
    }

    private void endAtBroker(CloseTime time) throws JMSException {
        Transport on =
                binding.transport(); // read after markClosed: a new transport has the consumers, or will not get them
        if (on.end() == null && link.unlessLost(on, () -> endOn(on, time))) return;
        parts.browsers().close(time);
        checkNothingInDoubt();
    }

    private void endOn(Transport on, CloseTime time) throws JMSException {
        Ending ending =
                new Ending().step(beforeEnd::run).step(() -> parts.browsers().close(time));
        if (parts.transaction() != null) ending.step(() -> parts.transaction().rollback(time.forBrokerMillis()));
        ending.step(acknowledger::flush)
                .step(parts.redelivery()::returnDelivered)
                .step(() -> parts.consumers().endAll(on, time))
                .end();
    }

    /** @throws JMSException when messages that were consumed automatically may be delivered again */
    private void checkNothingInDoubt() throws JMSException {
        long inDoubt = acknowledger.unconfirmed();
        if (inDoubt == 0) return;
        throw JmsErrors.failed(
                ClientError.OUTCOME_UNKNOWN,
                "the session is closed, but its connection was lost before the broker had confirmed the"
                        + " acknowledgement of the last " + inDoubt
                        + " messages; those whose acknowledgement it has not received are redelivered, with JMSRedelivered");
    }
}
