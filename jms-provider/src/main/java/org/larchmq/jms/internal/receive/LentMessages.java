package org.larchmq.jms.internal.receive;

import jakarta.jms.MessageListener;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.net.Transport;

/**
 * Messages that connection consumers have lent to a session for its {@code run()}. There is one inbox per consumer. It
 * has the consumer's number at the broker, so that acknowledgements and returns go there, but neither the consumer's
 * credit nor its end.
 */
public final class LentMessages {
    private final SessionInbox inbox;
    private final Binding binding;
    private final InboxLock lock;
    private final Gate gate;
    private final Consumers consumers;
    private final Map<Integer, ConsumerInbox> byConsumer = new HashMap<>();
    private volatile MessageListener listener;

    public LentMessages(SessionInbox inbox) {
        this.inbox = inbox;
        InboxState state = inbox.state();
        binding = state.binding();
        lock = state.lock();
        gate = state.gate();
        consumers = state.consumers();
    }

    /** Sets the listener for messages that wait and for those that come. */
    public void setListener(MessageListener changed) {
        lock.lock();
        try {
            listener = changed;
            for (ConsumerInbox lent : byConsumer.values()) inbox.setListener(lent, changed);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the inbox for messages of a consumer; null when it has lent none. */
    public ConsumerInbox of(ConsumerInbox origin) {
        lock.lock();
        try {
            return byConsumer.get(origin.id());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Adds messages, unless their transport was lost; then they come again. Any thread.
     *
     * @return false when the session is closed
     */
    public boolean add(ConsumerInbox origin, List<Delivered> messages, Transport cameOver) {
        lock.lock();
        try {
            if (gate.isClosed()) return false;
            if (!binding.isAttachedTo(cameOver)) return true;
            ConsumerInbox lent = byConsumer.computeIfAbsent(origin.id(), id -> origin.lentTo(inbox));
            consumers.add(lent);
            lock.receiveFrom(binding);
            for (Delivered message : messages) lent.addLent(message);
            inbox.setListener(lent, listener);
            return true;
        } finally {
            lock.unlock();
        }
    }
}
