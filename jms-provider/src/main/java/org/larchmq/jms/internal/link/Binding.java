package org.larchmq.jms.internal.link;

import jakarta.jms.JMSException;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.net.Transport;

/**
 * Binds a session to the transport that it works on. The epoch counts the losses: what is valid on one transport only,
 * such as handles, staged messages and credit, remembers the epoch and is void in the next one.
 *
 * <pre>
 * | state    | by                 | meaning                                                          |
 * | attached | {@link #attach}    | consumers exist on the transport, or are being made there        |
 * | detached | {@link #detach}    | the transport is lost, the epoch has changed; attach will follow |
 * </pre>
 *
 * <p>Written by the session's inbox, with its lock held; read by any thread.
 */
public final class Binding {
    private final Link link;
    private volatile Route route;

    /**
     * A transport and its place in the session's life.
     *
     * @param isAttached whether what the session had is on this transport, or is being made there
     */
    public record Route(Transport transport, int epoch, boolean isAttached) {}

    public Binding(Link link, Transport first) {
        this.link = link;
        route = new Route(first, 0, true);
    }

    public Link link() {
        return link;
    }

    public Route route() {
        return route;
    }

    /** The session's transport. It may have ended, or be one on which the connection is just being restored. */
    public Transport transport() {
        return route.transport;
    }

    public int epoch() {
        return route.epoch;
    }

    /** The epoch in which the known handles are valid at least: until {@link #attach}, they are those of the lost transport. */
    public int epochOfHandles() {
        Route now = route;
        return now.isAttached ? now.epoch : now.epoch - 1;
    }

    public boolean isAttached() {
        return route.isAttached;
    }

    /** A session stays attached to a transport that is lost while the connection is being restored on it. */
    public boolean isConnected() {
        Route now = route;
        return now.isAttached && now.transport.end() == null;
    }

    public boolean isAttachedTo(Transport transport) {
        Route now = route;
        return now.isAttached && now.transport == transport;
    }

    /** Makes void what the session had on its transport, which is lost. */
    public void detach() {
        route = new Route(route.transport, route.epoch + 1, false);
    }

    /** Continues on another transport, within the epoch that {@link #detach} has begun. */
    public void attach(Transport to) {
        route = new Route(to, route.epoch, true);
    }

    /**
     * Returns the session's route when its transport is usable, and waits while the connection is being restored.
     *
     * @throws JMSException when the link has ended, the connection was not restored in time, or the session is closed
     */
    public Route usable() throws JMSException {
        while (true) {
            Transport on = link.usable();
            Route now = route;
            if (now.transport == on && now.isAttached) return now;
            if (on.end() == null) throw JmsErrors.closed("session"); // only closed sessions are not moved to it
        }
    }
}
