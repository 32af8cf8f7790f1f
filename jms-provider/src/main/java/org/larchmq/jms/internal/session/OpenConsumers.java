package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import jakarta.jms.MessageListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.options.Option;
import org.larchmq.jms.internal.receive.ConsumerCreation;
import org.larchmq.jms.internal.receive.ConsumerInbox;
import org.larchmq.jms.internal.receive.Credits;
import org.larchmq.jms.internal.receive.ListenerFeed;
import org.larchmq.jms.internal.receive.SessionInbox;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.Frames;
import org.larchmq.wire.Frames.CreateConsumer;

/** Makes a session's consumers at the broker, makes them again on each new transport, and closes them. */
final class OpenConsumers {
    private final ConnectionCore connection;
    private final Binding binding;
    private final Link link;
    private final SessionInbox inbox;
    private final Credits credits;
    private final ListenerFeed feed;
    private final int timeoutMillis;
    private final Set<LarchConsumer> handles = ConcurrentHashMap.newKeySet();
    private volatile int listeners;
    private volatile boolean lends;

    OpenConsumers(ConnectionCore connection, Binding binding, SessionInbox inbox, Credits credits, ListenerFeed feed) {
        this.connection = connection;
        this.binding = binding;
        this.inbox = inbox;
        this.credits = credits;
        this.feed = feed;
        link = binding.link();
        timeoutMillis = connection.options().requestTimeoutMillis();
    }

    /** Has consumers that are made from now on lend their messages to other sessions. */
    void lend() {
        lends = true;
    }

    /**
     * Makes a consumer.
     *
     * @param tracked whether the broker waits for acknowledgements
     */
    ConsumerInbox open(ConsumerRequest request, boolean tracked) throws JMSException {
        int id = connection.deliveries().nextId();
        ClientOptions options = connection.options();
        if (lends && options.prefetch() == 0) options = options.with(Option.PREFETCH, "1"); // no receiver would ask
        ConsumerInbox consumer = new ConsumerInbox(id, inbox, request.from(), tracked, options);
        LarchDestination from = request.from();
        consumer.setShared(!from.kind().isTopic() || (request.flags() & CreateConsumer.SHARED) != 0);
        String selector = request.selector() == null ? "" : request.selector();
        int handling = tracked ? 0 : CreateConsumer.UNTRACKED;
        int details = options.deliveryDetails() ? CreateConsumer.DETAILS : 0;
        int flags = request.flags() | details | (lends ? CreateConsumer.LENT : handling);
        var frame = new CreateConsumer(0, id, from.kind(), from.name(), selector, flags, request.subscription(), 0, 0);
        consumer.setCreation(new ConsumerCreation(frame, link.failsOver()));
        connection.deliveries().add(consumer);
        boolean opened = false;
        try {
            while (!opened) opened = link.repeat(on -> openOn(on, consumer));
        } finally {
            if (!opened) connection.deliveries().remove(consumer);
        }
        return consumer;
    }

    /** Returns false when the session has left the transport meanwhile, so that the consumer must be made again. */
    private boolean openOn(Transport on, ConsumerInbox consumer) throws JMSException {
        requireSupport(on, consumer);
        Frames.Reply reply = on.callOrThrow(timeoutMillis, consumer.creation().request(on));
        consumer.creation().answered(on, reply);
        consumer.setTrackingAdvised(reply.value() == CreateConsumer.TRACKING_ADVISED);
        if (inbox.add(consumer, on)) return true;
        if (!inbox.isClosed()) return false;
        inbox.close(consumer);
        int closeMillis = connection.options().closeTimeoutMillis();
        link.unlessLost(
                on,
                () -> on.call(closeMillis, (id, out) -> new Frames.CloseConsumer(id, consumer.id(), 0).encode(out)));
        throw JmsErrors.closed("session");
    }

    /** An older broker would take a pattern literally, and silently deliver nothing. */
    private static void requireSupport(Transport on, ConsumerInbox consumer) throws JMSException {
        if (ConsumerRequest.isPattern(consumer.destination())) on.require(5, "a wildcard subscription");
    }

    /** Keeps the application's handle, so that it is closed with the session. */
    void add(LarchConsumer handle) {
        handles.add(handle);
    }

    // Listeners.

    boolean haveListeners() {
        return listeners > 0;
    }

    void setListener(ConsumerInbox consumer, MessageListener listener) {
        synchronized (this) {
            if (consumer.listener() == null && listener != null) listeners++;
            if (consumer.listener() != null && listener == null) listeners--;
        }
        inbox.setListener(consumer, listener);
    }

    // Closing.

    /** Closes one consumer, and waits until its listener has returned. */
    void close(LarchConsumer handle, ConsumerInbox consumer) throws JMSException {
        handles.remove(handle);
        if (!inbox.close(consumer)) return;
        CloseTime time = connection.closeTime();
        new Ending()
                .step(() -> awaitLastCall(consumer, time))
                .step(() -> endAtBroker(consumer, time))
                .step(() -> connection.deliveries().remove(consumer))
                .step(() -> inbox.forgetUnlessHolding(consumer))
                .end();
    }

    private void awaitLastCall(ConsumerInbox consumer, CloseTime time) {
        if (consumer.listener() == null) return;
        synchronized (this) {
            listeners--;
        }
        feed.awaitListener(consumer, time.forApplicationMillis());
    }

    /** Ends the consumer at the broker. With a transport that is lost it has ended already. */
    private void endAtBroker(ConsumerInbox consumer, CloseTime time) throws JMSException {
        Transport on = binding.transport();
        if (on.end() != null) return;
        long acknowledged = inbox.acknowledger().settledSoFar();
        boolean answered = link.unlessLost(on, () -> {
            inbox.acknowledger().flush();
            on.call(time.forBrokerMillis(), (id, out) -> encodeEnd(id, consumer, out));
        });
        if (answered) inbox.acknowledger().confirmed(acknowledged); // the broker answers after it has stored them
    }

    private static void encodeEnd(int requestId, ConsumerInbox consumer, ByteWriter out) {
        new Frames.CloseConsumer(requestId, consumer.id(), consumer.lastSeen()).encode(out);
    }

    /** Marks all consumers closed, so that they are not made again. */
    void markClosed() {
        for (LarchConsumer handle : handles) handle.markClosed();
        inbox.closeConsumers();
    }

    /** Ends all consumers at the broker, after {@link #markClosed}. */
    void endAll(Transport on, CloseTime time) throws JMSException {
        List<Transport.PendingRequest> requests = new ArrayList<>();
        for (ConsumerInbox consumer : inbox.consumers()) {
            if (!consumer.isLent()) requests.add(on.ask((id, out) -> encodeEnd(id, consumer, out)));
        }
        on.outbound().flush();
        for (Transport.PendingRequest request : requests) request.await(time.forBrokerMillis());
    }

    /** Forgets all consumers. */
    void forgetAll() {
        for (ConsumerInbox consumer : inbox.clearConsumers()) {
            if (!consumer.isLent()) connection.deliveries().remove(consumer);
        }
    }

    /** Closes all consumers of a session that stays open. */
    void closeAll() throws JMSException {
        Ending ending = new Ending();
        for (LarchConsumer handle : handles) ending.step(handle::close);
        ending.end();
    }

    // The connection.

    /** Grants all consumers their credit, after the connection was started. */
    void grantAll() throws JMSException {
        for (ConsumerInbox consumer : inbox.consumers()) credits.grantIfRunning(consumer);
    }

    /** Makes the consumers again on another transport, and returns them. They get no credit yet. */
    List<ConsumerInbox> makeAgain(Transport to) throws JMSException {
        List<ConsumerInbox> all = inbox.openConsumers();
        for (ConsumerInbox consumer : all) requireSupport(to, consumer);
        List<Transport.PendingRequest> requests = new ArrayList<>();
        for (ConsumerInbox consumer : all)
            requests.add(to.ask(consumer.creation().request(to)));
        to.outbound().flush();
        for (int i = 0; i < all.size(); i++) {
            Frames.Reply reply = requests.get(i).await(timeoutMillis);
            if (reply.code() != ErrorCode.OK) connection.consumerEnded(all.get(i), reply.code(), reply.text());
            else all.get(i).creation().answered(to, reply);
        }
        return all;
    }

    /** Grants the consumers that were made again their credit, and ends those that were closed meanwhile. */
    void grantAgain(Transport to, List<ConsumerInbox> all) throws JMSException {
        for (ConsumerInbox consumer : all) {
            if (consumer.isClosed()) {
                to.ask((id, out) -> new Frames.CloseConsumer(id, consumer.id(), 0).encode(out));
            } else if (consumer.failure() == null) {
                credits.grantIfRunning(consumer);
            }
        }
        to.outbound().flush();
    }
}
