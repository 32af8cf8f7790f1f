package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.jms.QueueReceiver;
import jakarta.jms.Topic;
import jakarta.jms.TopicSubscriber;
import java.util.concurrent.TimeUnit;
import org.larchmq.jms.internal.closing.Closing;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.message.LarchMessage;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.receive.ConsumerInbox;
import org.larchmq.jms.internal.receive.Credits;
import org.larchmq.jms.internal.receive.Receiver;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.jms.spi.ContextConsumer;
import org.larchmq.jms.spi.EndpointListener;

/** A consumer as the API has it: receives the messages of one destination, on request or with a listener. */
public final class LarchConsumer implements QueueReceiver, TopicSubscriber, ContextConsumer {
    private final SessionCore session;
    private final ConsumerInbox consumer;
    private final ConsumerRequest request;
    private final Receiver receiver;
    private final Credits credits;
    private final Clock clock;
    private final Closing closing;
    private volatile boolean closed;

    private LarchConsumer(SessionCore session, ConsumerInbox consumer, ConsumerRequest request) {
        this.session = session;
        this.consumer = consumer;
        this.request = request;
        receiver = session.parts().receiver();
        credits = session.parts().credits();
        clock = session.connection().clock();
        closing = new Closing(clock);
    }

    /** Makes the consumer at the broker. */
    static LarchConsumer open(SessionCore session, ConsumerRequest request) throws JMSException {
        session.connection().destinations().checkMayConsume(request.from());
        boolean isAutomatic = session.parts().inbox().acknowledger().isAutomatic();
        boolean tracked = session.parts().branchWork() != null || !(request.isAlone() && isAutomatic);
        return open(session, request, tracked);
    }

    private static LarchConsumer open(SessionCore session, ConsumerRequest request, boolean tracked)
            throws JMSException {
        ConsumerInbox consumer = session.parts().consumers().open(request, tracked);
        LarchConsumer made = new LarchConsumer(session, consumer, request);
        session.parts().consumers().add(made);
        if (!tracked && consumer.isTrackingAdvised()) {
            made.close();
            return open(session, request, true);
        }
        session.parts().credits().grantIfRunning(consumer);
        return made;
    }

    ConsumerInbox inbox() {
        return consumer;
    }

    private void checkOpen() throws JMSException {
        session.checkOpen();
        if (closed) throw JmsErrors.closed("consumer");
    }

    @Override
    public Message receive() throws JMSException {
        return message(delivered(FOR_EVER, false));
    }

    @Override
    public Message receive(long timeoutMillis) throws JMSException {
        return message(delivered(checkTimeout(timeoutMillis), false));
    }

    @Override
    public Message receiveNoWait() throws JMSException {
        return message(delivered(NO_WAIT, false));
    }

    private static long checkTimeout(long timeoutMillis) throws JMSException {
        if (timeoutMillis >= 0) return timeoutMillis;
        throw JmsErrors.illegalArgument("a timeout must not be negative, is " + timeoutMillis + " ms");
    }

    @Override
    public <T> T receiveBody(Class<T> type, long timeoutMillis) throws JMSException {
        Delivered delivered = delivered(timeoutMillis, true);
        if (delivered == null) return null;
        boolean accepted = false;
        try {
            LarchMessage message = session.decode(consumer, delivered);
            T body = message.getBody(type);
            Object empty = body == null ? message.emptyBody() : null;
            if (type.isInstance(empty)) body = type.cast(empty);
            if (body == null) throw JmsErrors.messageFormat("the message has no body; use receive() to get it");
            accepted = true;
            return body;
        } finally {
            receiver.release(consumer, accepted);
        }
    }

    private Message message(Delivered delivered) {
        return delivered == null ? null : session.decode(consumer, delivered);
    }

    private Delivered delivered(long timeoutMillis, boolean hold) throws JMSException {
        checkMayReceive();
        session.parts().groups().claimFor(consumer);
        boolean asks = timeoutMillis == NO_WAIT && receiver.needsAsking(consumer);
        if (timeoutMillis != NO_WAIT || asks) credits.demand(consumer);
        if (asks) credits.drain(consumer);
        Delivered delivered = take(deadline(timeoutMillis), hold);
        if (delivered == null && timeoutMillis == NO_WAIT && receiver.awaitWindow(consumer, requestDeadline())) {
            return take(clock.nanoTime(), hold); // it was here already
        }
        boolean tooLate = timeoutMillis > 0 && consumer.isOnDemand();
        boolean allWentBack = timeoutMillis == NO_WAIT && !asks; // what was buffered had expired, or its key had failed
        if (delivered != null || !(tooLate || allWentBack) || !receiver.needsAsking(consumer)) return delivered;
        credits.drain(consumer); // takes the credit back; the message may have come just now
        return take(clock.nanoTime(), hold);
    }

    private long requestDeadline() {
        return deadline(session.connection().options().requestTimeoutMillis());
    }

    private long deadline(long timeoutMillis) {
        if (timeoutMillis == FOR_EVER) return Long.MAX_VALUE;
        long now = clock.nanoTime();
        if (timeoutMillis == NO_WAIT) return now;
        long nanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        return nanos > Long.MAX_VALUE / 2 ? Long.MAX_VALUE : now + nanos;
    }

    private Delivered take(long deadlineNanos, boolean hold) throws JMSException {
        while (true) {
            Delivered delivered = receiver.take(consumer, deadlineNanos, hold);
            boolean isHere = delivered != Delivered.GIVEN_BACK;
            if (delivered == null || isHere && !session.isExpired(delivered)) return delivered;
            if (hold && isHere) receiver.release(consumer, true); // an expired message counts as consumed
            credits.demand(consumer);
        }
    }

    private void checkMayReceive() throws JMSException {
        checkOpen();
        session.parts().inbox().checkNotAbandoned();
        if (session.parts().consumers().haveListeners()) {
            throw JmsErrors.illegalState("receive() cannot be used in a session that has a message listener");
        }
    }

    @Override
    public String getMessageSelector() throws JMSException {
        checkOpen();
        return request.selector();
    }

    @Override
    public MessageListener getMessageListener() throws JMSException {
        checkOpen();
        return consumer.listener();
    }

    /**
     * Sets the listener. Null ends asynchronous delivery; buffered messages then wait for receive or the next listener.
     */
    @Override
    public void setMessageListener(MessageListener listener) throws JMSException {
        checkOpen();
        if (listener instanceof EndpointListener) {
            throw JmsErrors.illegalArgument(
                    "an EndpointListener must be set on a server session of a connection consumer, not on a consumer");
        }
        session.parts().consumers().setListener(consumer, listener);
        if (listener == null) return;
        session.parts().groups().claimFor(consumer);
        session.dispatcher().ensureStarted();
        credits.grantIfRunning(consumer);
    }

    @Override
    public Queue getQueue() throws JMSException {
        checkOpen();
        return (Queue) consumer.destination();
    }

    @Override
    public Topic getTopic() throws JMSException {
        checkOpen();
        return (Topic) consumer.destination();
    }

    @Override
    public boolean getNoLocal() throws JMSException {
        checkOpen();
        return request.noLocal();
    }

    /**
     * Closes the consumer. Waits for a listener in progress, unless that is the caller; a receive in progress returns
     * null. Waits also when another thread is closing the consumer or its session.
     */
    @Override
    public void close() throws JMSException {
        if (closed || !closing.begin()) {
            awaitClosed();
            return;
        }
        closed = true;
        new Ending()
                .step(() -> session.parts().consumers().close(this, consumer))
                .step(closing::end)
                .end();
    }

    private void awaitClosed() {
        if (session.isInCallback()) return;
        if (closing.hasBegun()) closing.await(session.connection().options().closeTimeoutMillis());
        else session.awaitClosed();
    }

    void markClosed() {
        closed = true;
    }
}
